using Coterie.Dynamo.Tables;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Items;

/// <summary>Many clients add to one item through all nodes.</summary>
public sealed class HotItemTests
{
    private static readonly HotItemRun Agreed = new() { Mode = TableMode.Agreed };

    [Theory]
    [Quick]
    [InlineData(TableMode.Global)]
    [InlineData(TableMode.Agreed)]
    public void No_contending_write_times_out_on_slow_machines(TableMode mode) =>
        new HotItemRun { Mode = mode, DelayMax = TimeSpan.FromMilliseconds(25) }.MustSucceed(3, 250);

    /// <summary>Without the wait queue, a write that loses a race backs off while others keep committing, until the replicas forget its outcome.</summary>
    [Fact]
    public void Contending_writes_without_a_wait_queue_are_found() =>
        (Agreed with { Cluster = new() { Configure = PaxosRun.WithoutWaitQueues } }).MustBeFound(Agreed, 5, "requests failed");
}
