using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Batches;

/// <summary>Batches over several partitions in whole clusters under faults.</summary>
public sealed class UnloggedBatchTests
{
    private static readonly UnloggedBatchRun Unlogged = new();

    [Fact]
    [Quick]
    public void An_unlogged_batch_is_atomic_per_partition_and_whole_once_acknowledged() =>
        Unlogged.MustHold(15, "batch with unknown outcome");

    [Fact]
    public void A_commit_that_is_torn_is_found() =>
        (Unlogged with { Cluster = new() { Engine = static engine => new TornCommit(engine) } })
            .MustBeFound(Unlogged, 200, "of its 2 rows");
}
