using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads;
using Coterie.Model.Consistency;
using static Coterie.Coordinator.Tests.TestRows;

namespace Coterie.Coordinator.Tests;

/// <summary>Tests reads of several partitions with one message for each replica.</summary>
public sealed class ManyReadsTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 40).Select(static key => $"key {key}")];

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 6)]
    public async Task Partitions_with_the_same_replicas_share_messages(bool distinctRanges, int messages)
    {
        var cluster = await FillAsync(new TestCluster(distinctRanges: distinctRanges));
        AssertAll(await ReadAsync(cluster));
        Assert.Equal(Enumerable.Repeat(Verb.ReadMany, messages), cluster.Sent.Select(static sent => sent.Verb));
    }

    [Fact]
    public async Task A_partition_on_which_any_replica_differs_is_left_to_a_single_read()
    {
        var cluster = await FillAsync(new TestCluster());
        cluster.Plant(0, Keys[3], (RowKey(1), Value(20, "newer")));
        cluster.Plant(1, Keys[4], (RowKey(1), Deletion(20)));
        cluster.Plant(2, Keys[5], (RowKey(2), Deletion(20)));
        var outcomes = await ReadAsync(cluster, ConsistencyLevel.All);
        Assert.Equal([3, 4, 5], Enumerable.Range(0, Keys.Length).Where(i => outcomes[i] is null));
    }

    [Fact]
    public async Task A_failing_replica_is_replaced_but_a_minority_answers_nothing()
    {
        var cluster = await FillAsync(new TestCluster());
        cluster.Troubles[0] = Trouble.Failing;
        AssertAll(await ReadAsync(cluster));
        cluster.Troubles[1] = Trouble.Failing;
        Assert.Equal(new ReadOutcome?[Keys.Length], await ReadAsync(cluster));
    }

    private static void AssertAll(ReadOutcome?[] outcomes) => Assert.Equal(
        Keys.Select(static key => Value(10, key)), outcomes.Select(static read => read?.Partitions[0].Rows[0].Row.ToArray() ?? []));

    private static async Task<TestCluster> FillAsync(TestCluster cluster)
    {
        foreach (var key in Keys)
        {
            await cluster.WriteAsync(ConsistencyLevel.All, key, (RowKey(1), Value(10, key)));
        }

        cluster.Sent.Clear();
        return cluster;
    }

    private static ValueTask<ReadOutcome?[]> ReadAsync(TestCluster cluster, ConsistencyLevel level = ConsistencyLevel.Quorum)
    {
        var commands = Array.ConvertAll(Keys, static key => TestCluster.Command(key));
        var request = new ReadRequest(
            cluster.Keyspace, cluster.Table, commands[0], cluster.Requirement(level), TimeSpan.FromSeconds(2), WantReport: false);
        return cluster.Reads.TryReadManyAsync(request, commands);
    }
}
