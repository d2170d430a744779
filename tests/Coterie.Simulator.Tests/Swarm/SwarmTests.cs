using Coterie.Simulator.Swarm;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Swarm;

public sealed class SwarmTests
{
    [Fact]
    [Quick]
    public void The_workloads_that_a_seed_chooses_keep_their_guarantees_on_one_cluster() =>
        new SwarmRun().MustHold(60, "fault: reverted", "old store set aside", "fault: joined", "fault: asked", "fault: isolated");
}
