using System.Text;
using Coterie.Server.Dynamo;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Tests.Leaders;

/// <summary>The compare-and-sets of a partition take turns. Where each takes a tenth of a second, a page of them that begins at once does not end within the write timeout.</summary>
public sealed class SlowDiskItemTests
{
    private const int Items = 200;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly SimulatedCluster _cluster = new(seed: 1, new SimulatedClusterOptions());

    [Fact]
    public void An_index_is_filled_from_one_large_partition()
    {
        FillAndSlowDown();

        Ask("UpdateTable", """
            'AttributeDefinitions': [{'AttributeName': 'c', 'AttributeType': 'N'}],
            'GlobalSecondaryIndexUpdates': [{'Create': {'IndexName': 'by-c', 'KeySchema': [{'AttributeName': 'c', 'KeyType': 'HASH'}], 'Projection': {'ProjectionType': 'ALL'}}}]
            """);
        _cluster.Simulation.RunFor(TimeSpan.FromSeconds(90));

        Assert.Contains($"\"Count\":{Items},", Ask("Scan", "'IndexName': 'by-c', 'Select': 'COUNT'"), StringComparison.Ordinal);
    }

    private void FillAndSlowDown()
    {
        _cluster.Start(Limit);
        Ask("CreateTable", """
            'BillingMode': 'PAY_PER_REQUEST', 'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}, {'AttributeName': 'c', 'KeyType': 'RANGE'}],
            'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}, {'AttributeName': 'c', 'AttributeType': 'N'}]
            """);
        _cluster.Simulation.RunFor(TimeSpan.FromSeconds(3));
        for (var item = 0; item < Items; item++)
        {
            Ask("PutItem", $$"""'Item': {'p': {'S': 'one'}, 'c': {'N': '{{item}}'} }""");
        }

        foreach (var node in _cluster.Nodes)
        {
            node.SyncLatencyMax = TimeSpan.FromMilliseconds(150);
        }
    }

    /// <param name="members">Of the request, with single quotes in the place of double ones.</param>
    private string Ask(string operation, string members)
    {
        var node = _cluster.Nodes[0];
        var request = new DynamoRequest(operation, Encoding.UTF8.GetBytes($"{{'TableName': 'slow', {members}}}".Replace('\'', '"')), null, node.Cql, "");
        var answer = _cluster.Simulation.Run(node.Machine.Process!, () => node.Node!.Dynamo!.AnswerAsync(request), Limit);
        var text = Encoding.UTF8.GetString(answer.Body.Span);
        Assert.True(answer.IsSuccess, text);
        return text;
    }
}
