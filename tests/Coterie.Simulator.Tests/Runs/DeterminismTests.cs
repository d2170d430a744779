using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Runs;

/// <summary>The long tier checks determinism by running seed 1 of every test twice. These tests check it in the other tiers.</summary>
public sealed class DeterminismTests
{
    [Theory]
    [Quick]
    [InlineData("registers")]
    [InlineData("leaders")]
    public void A_seed_leaves_the_same_trace_twice(string workload) => Seeds.Run(1, seed => RunCatalog.Find(workload).Run(seed).Simulation, twice: true);

    [Theory]
    [InlineData("agreements")]
    [InlineData("schema")]
    [InlineData("item-indexes")]
    [InlineData("members-rows")]
    public void A_seed_of_a_longer_workload_leaves_the_same_trace_twice(string workload) => A_seed_leaves_the_same_trace_twice(workload);
}
