using Coterie.Cluster.Membership;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.SickNodes;

public sealed class SickNodeMistakeTests
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly TimeSpan Never = TimeSpan.FromDays(1_000);

    [Fact]
    public void A_node_that_follows_a_clock_that_is_ahead_is_found() => MustBeFound(
        new SickNodeRun { Kind = SicknessKind.ClockAhead, Size = Month },
        new() { ClockTolerance = Never },
        "leaderless.at_quorum: wrong at the end",
        "raft.at_quorum: lost",
        "leaderless.indexed: lost",
        "_items: lost",
        "rejected as invalid: read of raft.events_feed",
        "the dropped table is gone for good");

    [Fact]
    public void A_node_that_follows_a_clock_that_is_behind_is_found() => MustBeFound(
        new SickNodeRun { Kind = SicknessKind.ClockBehind, Size = Month },
        new() { ClockTolerance = Never },
        "raft.conditional: lost",
        "neither answered nor refused by the sick node: write of leaderless.at_quorum");

    [Fact]
    public void A_slow_disk_that_goes_unnoticed_is_found() => MustBeFound(
        new SickNodeRun { Kind = SicknessKind.SlowSyncs, Size = TimeSpan.FromSeconds(3) },
        new() { SlowAfter = Never },
        "not reported and logged by the node and its peers: slow disk",
        "failed through a healthy node: write of global_items",
        "failed through a healthy node: increment with an id",
        "slow through a healthy node: schema change",
        "neither answered nor refused by the sick node");

    [Fact]
    public void A_read_repair_that_only_the_slow_replica_can_complete_is_found()
    {
        var run = new SickNodeRun { Kind = SicknessKind.HungSyncs };
        var cluster = run.Cluster with
        {
            Tampering = static node => FrameMistakes.ReadRepairsDoNotCount(() => node.SlowDisk.SyncDelay == TimeSpan.Zero),
        };
        (run with { Cluster = cluster }).MustBeFound(run, 4, "failed through a healthy node: read of leaderless.at_quorum");
    }

    /// <summary>Asserts that one seed shows all the harms with the mistaken options, and passes without them.</summary>
    private static void MustBeFound(SickNodeRun run, FailureDetectionOptions mistake, params string[] harms)
    {
        var cluster = run.Cluster with { Configure = options => run.Cluster.Configure(options) with { FailureDetection = mistake } };
        var missed = new List<string>();
        var found = KnownSeeds.Find(12, seed =>
        {
            var wrong = (run with { Cluster = cluster }).Run(seed).Wrong ?? "";
            var absent = Array.FindAll(harms, harm => !wrong.Contains(harm, StringComparison.Ordinal));
            missed.AddRange(absent.Select(harm => $"seed {seed} does not show: {harm}"));
            return absent.Length == 0;
        });
        Assert.True(found is not null, string.Join('\n', missed));
        var clean = run.Run(found.Value).Wrong;
        Assert.True(clean is null, $"seed {found} without the mistake: {clean}");
    }
}
