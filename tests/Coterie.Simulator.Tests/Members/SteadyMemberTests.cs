using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Nodes join and leave, and nothing else is done to the cluster: no kind of request has a reason to fail.</summary>
public sealed class SteadyMemberTests
{
    [Fact]
    public void No_increment_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Counters, nameof(No_increment_fails_because_ranges_move), seeds: 2);

    [Fact]
    public void No_scan_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Rows, nameof(No_scan_fails_because_ranges_move), seeds: 2);

    [Fact]
    public void No_search_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Searches, nameof(No_search_fails_because_ranges_move));

    [Fact]
    public void No_logged_batch_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Batches, nameof(No_logged_batch_fails_because_ranges_move));

    [Fact]
    public void No_unlogged_batch_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.UnloggedBatches, nameof(No_unlogged_batch_fails_because_ranges_move));

    [Fact]
    public void No_change_of_a_collection_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Collections, nameof(No_change_of_a_collection_fails_because_ranges_move));

    [Fact]
    public void No_conditional_write_fails_because_ranges_move() => MustSucceed(SteadyMemberRuns.Agreements, nameof(No_conditional_write_fails_because_ranges_move));

    /// <summary>Shorter than in a campaign.</summary>
    private static void MustSucceed(ClusterRun run, string test, int seeds = 1) => (run with { Span = TimeSpan.FromSeconds(25) }).MustSucceed(test, seeds, 200);
}
