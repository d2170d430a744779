using System.Text;
using System.Text.Json.Nodes;
using Coterie.Dynamo.Tables;
using Coterie.Server.Dynamo;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Tests.Items;

/// <summary>A fault-free cluster with one table keyed by string <c>p</c> and number <c>c</c>. Request JSON uses single quotes.</summary>
internal sealed class OneTable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public OneTable(TableMode mode, SimulatedClusterOptions options)
    {
        Cluster = new SimulatedCluster(seed: 1, options);
        Cluster.Start(Limit);
        Do("CreateTable", $$"""
            'BillingMode': 'PAY_PER_REQUEST', 'Tags': [{'Key': 'coterie:consistency', 'Value': '{{mode.ToString().ToLowerInvariant()}}'}],
            'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'c', 'KeyType': 'RANGE'}],
            'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}, {'AttributeName': 'c', 'AttributeType': 'N'}]
            """);
        Cluster.Simulation.RunFor(TimeSpan.FromSeconds(3));
    }

    public SimulatedCluster Cluster { get; }

    /// <param name="members">The JSON members of the request, except the table name.</param>
    public static async Task<DynamoReply> AskAsync(SimulatedNode node, string operation, string members)
    {
        var json = $"{{'TableName': 'items', {members}}}".Replace('\'', '"');
        var answer = await node.Node!.Dynamo!.AnswerAsync(new DynamoRequest(operation, Encoding.UTF8.GetBytes(json), null, node.Cql, ""));
        return new DynamoReply(answer.Status, JsonNode.Parse(answer.Body.Span)!);
    }

    /// <summary>Sends a request through the first node, from outside the simulation.</summary>
    public DynamoReply Ask(string operation, string members) => Cluster.Simulation.Run(Cluster.Nodes[0].Machine.Process!, () => AskAsync(Cluster.Nodes[0], operation, members), Limit);

    /// <summary>Like <see cref="Ask"/>, but asserts success and returns the body.</summary>
    public JsonNode Do(string operation, string members)
    {
        var reply = Ask(operation, members);
        Assert.True(reply.IsOk, reply.ToString());
        return reply.Body;
    }
}
