using Coterie.Model.Threading;

[assembly: AssemblyFixture(typeof(Coterie.LockViolations))]

namespace Coterie;

/// <summary>Fails the run if code could have deadlocked, even if the product caught the exception that said so.</summary>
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
