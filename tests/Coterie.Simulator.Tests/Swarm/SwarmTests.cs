using Coterie.Simulator.Swarm;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Swarm;

public sealed class SwarmTests
{
    [Fact]
    [Quick]
    public void The_workloads_that_a_seed_chooses_keep_their_guarantees_on_one_cluster() =>
        new SwarmRun().MustHold(60, "fault: reverted", "old store set aside", "fault: joined", "fault: asked", "fault: isolated");

    [Fact]
    public void Old_disks_and_rollbacks_keep_their_rules_amid_faults() => new SwarmRun { IsPastOnly = true }.MustHold(
        100, "store: Old", "store: OldUnnoticed", "store: Abandoned", "store: AbandonedBranch", "fault: moved", "fault: truncated",
        "fault: declared", "restart on another timeline");
}
