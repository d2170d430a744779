using System.Text.Json.Nodes;
using Coterie.Dynamo.Tables;
using Coterie.Simulator.Checkers;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using static Coterie.Simulator.Workloads.ItemRequests;

namespace Coterie.Simulator.Workloads.Mixed;

/// <summary>Registers that are items of a DynamoDB table with expiry. A write of two keys is a transaction with a token.</summary>
internal sealed class ItemActivity(RecordingClient client, string table, TableMode mode) : RegisterActivity(client, table)
{
    /// <summary>Whether items are read by queries of a global index.</summary>
    public bool IsIndexed { get; init; }

    private string TableName => $"'TableName':'{Name}'";

    public static string Definition(string table, TableMode mode, bool hasIndexes = false, bool hasStream = false) =>
        CreateTable(mode, hasIndexes, hasStream).Replace(Named, $"'TableName':'{table}'", StringComparison.Ordinal);

    public static string KeyOf(int key) => $"'p':{Number(key)},'s':{Number(0)}";

    public override async Task PrepareAsync()
    {
        await Client.PrepareAsync("CreateTable", Definition(Name, mode, IsIndexed));
        await Client.PrepareAsync("UpdateTimeToLive", $"{{{TableName},'TimeToLiveSpecification':{{'AttributeName':'e','Enabled':true}}}}");
    }

    protected override async Task<CqlOutcome> WriteAsync(int key, int value)
    {
        var action = value == Deletion ? "Delete" : value == 1 || mode == TableMode.Eventual ? "Put" : "Update";
        var both = $"{{'{action}':{Change(action, key, value)}}},{{'{action}':{Change(action, -key, value)}}}";
        var (operation, json) = WritesTwoKeys
            ? ("TransactWriteItems", $"{{'ClientRequestToken':'{key}-{value}','TransactItems':[{both}]}}")
            : ($"{action}Item", Change(action, key, value));
        var reply = await Client.AskAsync(new RequestClass($"write of {Name}"), operation, json, Client.AnyNode());
        return reply.IsOk ? CqlOutcome.Ok : reply.IsUnknown ? CqlOutcome.Unknown : CqlOutcome.Unavailable;
    }

    protected override async Task<Dictionary<int, int>?> ReadAsync(int key)
    {
        if (IsIndexed)
        {
            return await ReadAllAsync(Client.AnyNode(), isConsistent: false);
        }

        var json = $"{{{TableName},'Key':{{{KeyOf(key)}}},'ConsistentRead':true}}";
        var reply = await Client.AskAsync(new RequestClass($"read of {Name}"), "GetItem", json, Client.AnyNode());
        return reply.IsOk ? ValuesOf([reply.Body["Item"]]) : null;
    }

    protected override async Task<Dictionary<int, int>?> ReadAllAsync(SimulatedNode node, bool isConsistent)
    {
        var (operation, json) = IsIndexed && !isConsistent
            ? ("Query", Query(Global, "g", 1, isConsistent, isForward: true).Replace(Named, TableName, StringComparison.Ordinal))
            : ("Scan", $"{{{TableName},'ConsistentRead':{Flag(isConsistent)}}}");
        var reply = await Client.AskAsync(new RequestClass($"read of {Name}"), operation, json, node);
        return reply.IsOk ? ValuesOf(reply.Body["Items"]!.AsArray()) : null;
    }

    private static Dictionary<int, int> ValuesOf(IEnumerable<JsonNode?> items) =>
        items.OfType<JsonNode>().ToDictionary(static item => NumberOf(item, "p"), static item => NumberOf(item, "v"));

    private string Change(string action, int key, int value)
    {
        var expiry = Number((Client.Process.Time.GetUtcNow() + Life).ToUnixTimeSeconds());
        return action switch
        {
            "Put" => $"{{{TableName},'Item':{{{KeyOf(key)},'v':{Number(value)},'g':{Number(1)},'r':{Number(1)},'e':{expiry}}}}}",
            "Delete" => $"{{{TableName},'Key':{{{KeyOf(key)}}}}}",
            _ => $"{{{TableName},'Key':{{{KeyOf(key)}}},'UpdateExpression':'ADD v :one, r :one SET e = :e',"
                + $"'ExpressionAttributeValues':{{':one':{Number(1)},':e':{expiry}}}}}",
        };
    }
}
