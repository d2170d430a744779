using System.Buffers;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Storage;

namespace Coterie.Simulator.Tests.Items;

/// <summary>
/// Tests that reads that time out are answered as throttled, like those that a node refuses, since they have had no effect. A node
/// that is short of memory and CPU time pauses for seconds to collect garbage, and all its queued reads then time out together.
/// </summary>
public sealed class LateReadTests
{
    private const string Key = "{'p': {'S': 'one'}, 'c': {'N': '1'} }";
    private const string Batch = $"'RequestItems': {{'items': {{'Keys': [{Key}] }} }}";
    private const string Statement = "'SELECT * FROM items WHERE p = ? AND c = 1', 'Parameters': [{'S': 'one'}]";

    [Theory]
    [Quick]
    [InlineData("BatchGetItem", Batch)]
    [InlineData("GetItem", $"'Key': {Key}")]
    [InlineData("Scan", "'Limit': 10")]
    [InlineData("TransactGetItems", $"'TransactItems': [{{'Get': {{'TableName': 'items', 'Key': {Key} }} }}]")]
    public void A_read_that_times_out_is_throttled(string operation, string members) =>
        Assert.Equal(DynamoException.ThrottlingType, AskDuringPause(operation, members).Error);

    [Fact]
    public void A_reading_statement_of_a_batch_that_times_out_is_throttled()
    {
        var reply = AskDuringPause("BatchExecuteStatement", $"'Statements': [{{'Statement': {Statement} }}]");

        Assert.Equal("ThrottlingError", (string?)reply.Body["Responses"]![0]!["Error"]!["Code"]);
    }

    [Fact]
    public void A_write_that_times_out_has_an_unknown_outcome()
    {
        var table = new OneTable(TableMode.Global, new() { Nodes = 1 });
        table.Cluster.Nodes[0].SlowDisk.SyncDelay = TimeSpan.FromSeconds(20);

        Assert.Equal(500, table.Ask("PutItem", $"'Item': {Key}").Status);
    }

    [Fact]
    public void A_read_that_runs_out_of_memory_in_the_store_is_throttled()
    {
        var table = new OneTable(TableMode.Eventual, new() { Nodes = 1, Engine = static engine => new FullHeap(engine) });

        Assert.Equal(DynamoException.ThrottlingType, table.Ask("BatchGetItem", Batch).Error);
    }

    /// <summary>Sends a read that waits in the read pool's queue until its deadline has passed.</summary>
    private static DynamoReply AskDuringPause(string operation, string members)
    {
        var table = new OneTable(TableMode.Global, new() { Nodes = 1 });
        var node = table.Cluster.Nodes[0];
        (node.Disk.IsCold, node.SlowDisk.ReadDelay) = (static () => true, TimeSpan.FromSeconds(20));
        return table.Ask(operation, members);
    }

    private sealed class FullHeap(IStorageEngine inner) : WrappedEngine(inner)
    {
        public override GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
            area == StorageArea.Data ? throw new InsufficientMemoryException() : base.Get(area, key, destination, cachedOnly);
    }
}
