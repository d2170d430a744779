using Coterie.Model.Threading;

[assembly: AssemblyFixture(typeof(Coterie.LockViolations))]

namespace Coterie;

/// <summary>Fails the test run on a lock order violation (a possible deadlock), even if the product caught the exception.</summary>
public sealed class LockViolations : IDisposable
{
    public void Dispose()
    {
        foreach (var (violation, stack) in LockOrder.Violations)
        {
            Assert.Fail($"{violation.Message}\n{stack}");
        }
    }
}
