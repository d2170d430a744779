using System.Text;
using System.Text.Json.Nodes;
using Coterie.Server.Dynamo;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Dynamo;

/// <summary>Sends DynamoDB API requests to a node, by default the first, bypassing HTTP.</summary>
internal static class ItemRequests
{
    /// <summary>Creates a table with the string hash key <c>p</c> and the numeric range key <c>c</c>.</summary>
    public static Task<JsonNode> CreateTableAsync(this TestCluster cluster, string name, string kind) => cluster.AskAsync("CreateTable", $$"""
        {"TableName": "{{name}}", "BillingMode": "PAY_PER_REQUEST", "Tags": [{"Key": "coterie:consistency", "Value": "{{kind}}"}],
         "KeySchema": [{"AttributeName": "p", "KeyType": "HASH"}, {"AttributeName": "c", "KeyType": "RANGE"}],
         "AttributeDefinitions": [{"AttributeName": "p", "AttributeType": "S"}, {"AttributeName": "c", "AttributeType": "N"}]}
        """);

    public static async Task<JsonNode> AskAsync(this TestCluster cluster, string operation, string json, int node = 0) =>
        JsonNode.Parse((await cluster.Nodes[node].Dynamo!.AnswerAsync(new DynamoRequest(operation, Encoding.UTF8.GetBytes(json), null, TestCluster.CqlAddress(0), "localhost"))).Body.Span)!;
}
