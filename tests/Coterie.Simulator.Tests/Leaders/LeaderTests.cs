using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Checks the guarantees of docs/consistency.md for leader-based keyspaces, in clusters under faults.</summary>
public sealed class LeaderTests
{
    private static readonly string[] Situations =
    [
        "crash lost unsynced batches",
        "fault: killed",
        "fault: vanished",
        "fault: paused",
        "fault: cut",
        "fault: stepped",
        "fault: filled",
        "log OwnPause",
        "leader of a group",
        "write ended: Timeout",
        "write ended: Unavailable",
    ];

    [Fact]
    public void Without_faults_every_request_succeeds()
    {
        var run = new LeaderRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(10) };
        run.MustSucceed(5, 500);
    }

    [Fact]
    [Quick]
    public void Under_faults_and_with_clocks_an_hour_apart_cells_are_linearizable() =>
        new LeaderRun().MustHold(20, Situations);

    [Fact]
    public void Members_that_are_behind_the_log_fetch_the_state() =>
        LeaderRun.ShortLogs.MustHold(12, "log Fetched", "crash lost unsynced batches");

    [Fact]
    public void Members_that_lost_their_disks_come_back_without_a_promise_broken() =>
        LeaderRun.LostDisks.MustHold(8, "fault: emptied", "log Counts");

    [Fact]
    public void Members_that_lost_their_disks_fetch_data_compacted_out_of_the_logs() =>
        LeaderRun.LostDisksShortLogs.MustHold(8, "fault: emptied", "log Fetched", "log Counts");

    [Fact]
    public void Five_nodes_with_many_groups_are_linearizable() =>
        LeaderRun.FiveNodes.MustHold(10);
}
