using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary>No kind of request may fail while nodes join and leave in an otherwise healthy cluster.</summary>
public sealed class SteadyMemberTests
{
    [Fact]
    public void No_increment_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Counters, seeds: 2);

    [Fact]
    public void No_scan_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Rows, seeds: 2);

    [Fact]
    [Quick]
    public void No_search_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Searches);

    [Fact]
    public void No_logged_batch_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Batches);

    [Fact]
    public void No_unlogged_batch_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.UnloggedBatches);

    [Fact]
    public void No_change_of_a_collection_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Collections);

    [Fact]
    public void No_conditional_write_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Paxos);

    /// <summary>Runs for a shorter time than a campaign does.</summary>
    private static void MustSucceed(ClusterRun run, int seeds = 1) => (run with { Span = TimeSpan.FromSeconds(25) }).MustSucceed(seeds, 200);
}
