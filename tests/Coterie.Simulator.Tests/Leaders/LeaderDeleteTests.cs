using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>Each Raft member sweeps tombstones of leader-based tables independently, and no deleted data comes back.</summary>
public sealed class LeaderDeleteTests
{
    [Fact]
    [Quick]
    public void Tombstones_are_swept_and_deleted_rows_never_come_back() =>
        new LeaderDeleteRun().MustHold(6, "deleted rows", "entry swept", "log Fetched", "log Counts", "fault: emptied");

    [Fact]
    public void A_restore_that_leaves_the_old_rows_is_found()
    {
        var asItShouldBe = new LeaderDeleteRun();
        (asItShouldBe with { Cluster = asItShouldBe.Cluster with { Engine = static engine => new KeptRows(engine) } }).MustBeFound(asItShouldBe, 10, "comes back", "replicas differ");
    }
}
