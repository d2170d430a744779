using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata.Drops;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>
/// Creates tables and uses them at once through every node, and repeats the creation of an old table, as a starting application does.
/// A table that was dropped before the run must be restorable after it.
/// </summary>
internal sealed class SchemaActivity(RecordingClient client) : IActivity
{
    private const string Keyspace = MixedWorkload.Leaderless;
    private const string CreateOld = $"CREATE TABLE IF NOT EXISTS {Keyspace}.old (k int PRIMARY KEY)";

    private static readonly RequestClass Change = new("schema change");
    private static readonly RequestClass Repetition = new("creation of a table that exists");

    private int _lastTable;

    public string Name => "schema";

    public TimeSpan Interval => TimeSpan.FromSeconds(2.5);

    public async Task PrepareAsync()
    {
        await client.PrepareAsync(CreateOld);
        await client.PrepareAsync($"CREATE TABLE {Keyspace}.dropped (k int PRIMARY KEY)");
        await client.PrepareAsync($"INSERT INTO {Keyspace}.dropped (k) VALUES (1)");
        await client.PrepareAsync($"DROP TABLE {Keyspace}.dropped");
    }

    public async Task ActAsync()
    {
        var table = $"new{++_lastTable}";
        await (_lastTable % 2 == 0 ? CreateItemsAsync(table) : CreateRowsAsync($"{Keyspace}.{table}"));
        await Task.WhenAll(client.Cluster.Nodes.Select(node => client.QueryAsync(Repetition, CreateOld, node)));
    }

    public async Task<IEnumerable<string>> CheckAsync()
    {
        var node = client.Cluster.Nodes[0];
        if (DroppedThing.AllOf(node.Node!.Metadata) is not [var dropped])
        {
            return ["the dropped table is gone for good"];
        }

        SimulatedCluster.TryChange(node, new UndropTable(dropped.Name, Keyspace, "restored", Guid.Empty));
        await client.PauseAsync(TimeSpan.FromSeconds(1));
        var answer = await client.QueryAsync(new RequestClass("read of a restored table"), $"SELECT k FROM {Keyspace}.restored", node);
        return answer.Rows.Count == 1 ? [] : ["the row of the dropped table was not restored"];
    }

    private async Task CreateRowsAsync(string table)
    {
        if ((await client.QueryAsync(Change, $"CREATE TABLE {table} (k int PRIMARY KEY)", client.AnyNode())).Outcome == CqlOutcome.Ok)
        {
            var kind = new RequestClass("INSERT into a new table");
            await Task.WhenAll(client.Cluster.Nodes.Select(node => client.QueryAsync(kind, $"INSERT INTO {table} (k) VALUES (1)", node)));
        }
    }

    private async Task CreateItemsAsync(string table)
    {
        if ((await client.AskAsync(Change, "CreateTable", ItemActivity.Definition(table, TableMode.Global), client.AnyNode())).IsOk)
        {
            var kind = new RequestClass("GetItem from a new table");
            var json = $"{{'TableName':'{table}','Key':{{{ItemActivity.KeyOf(1)}}}}}";
            await Task.WhenAll(client.Cluster.Nodes.Select(node => client.AskAsync(kind, "GetItem", json, node)));
        }
    }
}
