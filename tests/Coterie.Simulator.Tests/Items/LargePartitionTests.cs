using Coterie.Coordinator.Routing;
using Coterie.Coordinator.Writes;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;

namespace Coterie.Simulator.Tests.Items;

/// <summary>Compare-and-sets on one partition run serially, at 0.1 s each on these disks. One per item would take minutes.</summary>
public sealed class LargePartitionTests
{
    private const int Items = 1_000;

    private const string AddIndex = """
        'AttributeDefinitions': [{'AttributeName': 'c', 'AttributeType': 'N'}],
        'GlobalSecondaryIndexUpdates': [{'Create': {'IndexName': 'by-c', 'KeySchema': [{'AttributeName': 'c', 'KeyType': 'HASH'}], 'Projection': {'ProjectionType': 'ALL'}}}]
        """;

    private const string Expire = "'TimeToLiveSpecification': {'AttributeName': 'e', 'Enabled': true}";
    private const string CountIndex = "'IndexName': 'by-c', 'Select': 'COUNT'";
    private const string CountTable = "'ConsistentRead': true, 'Select': 'COUNT'";

    [Fact]
    public void An_index_is_filled_within_seconds()
    {
        var table = Filled(TableMode.Global, new());

        table.Do("UpdateTable", AddIndex);
        table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(Items, (int)table.Do("Scan", CountIndex)["Count"]!);
    }

    [Theory]
    [InlineData(TableMode.Global)]
    [InlineData(TableMode.Agreed)]
    [InlineData(TableMode.Eventual)]
    public void Items_that_are_due_at_once_are_gone_within_a_minute(TableMode mode)
    {
        var table = Filled(mode, new());

        table.Do("UpdateTimeToLive", Expire);
        table.Cluster.Simulation.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal(0, (int)table.Do("Scan", CountTable)["Count"]!);
    }

    [Fact]
    public void An_item_that_is_written_all_the_time_does_not_hold_back_its_neighbours()
    {
        var table = Filled(TableMode.Global, new() { ItemCoordinators = static (node, own) => new BusyItem(node, own).All });

        table.Do("UpdateTable", AddIndex);
        table.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(40));

        Assert.Equal(Items, (int)table.Do("Scan", CountIndex)["Count"]!);
    }

    private static OneTable Filled(TableMode mode, SimulatedClusterOptions options)
    {
        var table = new OneTable(mode, options);
        var past = table.Cluster.Nodes[0].Machine.Process!.Time.GetUtcNow().ToUnixTimeSeconds() - 1;
        for (var item = 0; item < Items; item++)
        {
            table.Do("PutItem", $$"""'Item': {'p': {'S': 'one'}, 'c': {'N': '{{item}}'}, 'e': {'N': '{{past}}'} }""");
        }

        foreach (var node in table.Cluster.Nodes)
        {
            node.SyncLatencyMax = TimeSpan.FromMilliseconds(150);
        }

        return table;
    }

    /// <summary>Updates the table's first item during every multi-item compare-and-set, after the condition is evaluated and before the write.</summary>
    private sealed class BusyItem(SimulatedNode node, Coordinators own) : WrappedCoordinators(node, own)
    {
        private const string Update = "'Key': {'p': {'S': 'one'}, 'c': {'N': '0'} }, 'UpdateExpression': 'ADD n :one', 'ExpressionAttributeValues': {':one': {'N': '1'} }";

        private readonly SimulatedNode _node = node;

        public override ValueTask<ConditionalOutcome> WriteAsync(ConditionalRequest request) => base.WriteAsync(request.Read.Slices.Count == 1 ? request : request with
        {
            BeforeWrite = () => Task.WhenAll(request.BeforeWrite!(), OneTable.AskAsync(_node, "UpdateItem", Update)),
        });
    }
}
