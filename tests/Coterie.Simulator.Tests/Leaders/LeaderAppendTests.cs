using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Appends to a list in a leader-based keyspace take effect in one order, that of the Raft log.</summary>
public sealed class LeaderAppendTests
{
    [Fact]
    [Quick]
    public void Every_read_of_a_list_is_a_prefix_of_the_final_list() =>
        new LeaderAppendRun().MustHold(16, "crash lost unsynced batches", "leader of a group", "fault: stepped");

    [Fact]
    public void Stale_reads_from_any_replica_are_found()
    {
        var asItShouldBe = new LeaderAppendRun();
        (asItShouldBe with { ReadConsistency = RegisterWorkloadOptions.One }).MustBeFound(asItShouldBe, 10, "missed", "after another had seen");
    }

    [Fact]
    public void Elements_that_keep_the_place_that_a_coordinator_gave_them_are_found()
    {
        var asItShouldBe = new LeaderAppendRun();
        (asItShouldBe with { Cluster = asItShouldBe.Cluster with { Tampering = static _ => ListMistakes.CoordinatorsPlaces() } }).MustBeFound(asItShouldBe, 10, "no prefix", "stands behind");
    }

    [Fact]
    public void A_write_reapplied_by_the_next_leader_is_found()
    {
        var asItShouldBe = new LeaderAppendRun();
        (asItShouldBe with { Cluster = asItShouldBe.Cluster with { Tampering = static _ => FrameMistakes.RetriesLookLikeNewWrites() } }).MustBeFound(asItShouldBe, 40, "twice");
    }
}
