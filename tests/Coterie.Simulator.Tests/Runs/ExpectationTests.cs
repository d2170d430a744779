using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Xunit.Sdk;

namespace Coterie.Simulator.Tests.Runs;

public sealed class ExpectationTests
{
    private static readonly RegisterRun Brief = new() { Span = TimeSpan.FromSeconds(2), Workload = new() { Clients = 1 } };

    [Fact]
    public void A_run_whose_stressed_fault_never_happens_fails()
    {
        // None of three nodes may leave.
        var run = Brief with { Faults = FaultOptions.None with { Leave = 1 } };
        Assert.Equal("not in 10 seeds: Leave", Assert.Throws<TrueException>(() => run.MustHold(2)).Message);
    }

    [Fact]
    public void A_run_whose_listed_fault_never_happens_fails() =>
        Assert.Equal("not in 2 seeds: fault: joined", Assert.Throws<TrueException>(() => Brief.MustHold(2, "fault: joined")).Message);

    [Fact]
    public void Each_planted_mistake_is_in_exactly_one_share() => Assert.All(
        Enumerable.Range(0, 100),
        static test => Assert.Single(Enumerable.Range(7, Rotation.Shares), turn => Rotation.IsDue($"test {test}", turn)));
}
