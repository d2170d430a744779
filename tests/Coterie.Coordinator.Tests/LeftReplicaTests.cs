using Coterie.Model.Consistency;
using static Coterie.Coordinator.Tests.TestRows;

namespace Coterie.Coordinator.Tests;

/// <summary>A node that has left the cluster counts as down. A request that had already chosen it chooses its replicas again.</summary>
public sealed class LeftReplicaTests
{
    private static readonly (byte[] Key, byte[] Row) Entry = (RowKey(1), Elements(0, 1));

    private readonly TestCluster _cluster = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_read_succeeds_if_a_replica_leaves_between_its_rounds(bool isScan)
    {
        _cluster.Plant(1, "a", Entry);
        _cluster.Troubles[1] = Trouble.Slow;
        var reading = _cluster.ReadAsync(ConsistencyLevel.All, isScan ? TestCluster.Range() : TestCluster.Command("a"));

        _cluster.Leave(2);
        _cluster.Troubles.Remove(1);
        _cluster.Release();

        var read = await reading;
        Assert.Equal(RequestResult.Success, read.Outcome.Result);
        Assert.Single(read.Partitions);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_read_succeeds_if_a_chosen_replica_leaves_before_it_is_queried(bool isScan)
    {
        _cluster.LeavesWhenAskedFor = 2;

        var read = await _cluster.ReadAsync(ConsistencyLevel.All, isScan ? TestCluster.Range() : TestCluster.Command("a"));

        Assert.Equal(RequestResult.Success, read.Outcome.Result);
    }

    [Fact]
    public async Task A_write_succeeds_if_a_replica_leaves_as_it_is_chosen()
    {
        _cluster.LeavesWhenAskedFor = 2;

        Assert.Equal(RequestResult.Success, (await _cluster.WriteAsync(ConsistencyLevel.All, "a", Entry)).Outcome.Result);
    }

    [Fact]
    public async Task A_logged_batch_succeeds_if_a_replica_leaves_as_it_is_chosen()
    {
        _cluster.LeavesWhenAskedFor = 2;

        var batch = await _cluster.CreateBatches(new TestIds()).WriteAsync([_cluster.Request(ConsistencyLevel.All, "a", Entry)], TimeSpan.FromSeconds(2));

        Assert.Equal(RequestResult.Success, Assert.Single(batch.Outcomes).Outcome.Result);
    }

    /// <summary>The node that coordinates the increment gave up the token range after it read the counter's current value.</summary>
    [Fact]
    public async Task A_counter_write_skips_the_local_store_if_it_no_longer_replicates_the_row()
    {
        _cluster.Leave(0);

        var written = await _cluster.Writes.WriteAsync(_cluster.Request(ConsistencyLevel.Quorum, "a", Entry) with { NeedsOwn = true });

        Assert.Equal(RequestResult.Success, written.Outcome.Result);
    }
}
