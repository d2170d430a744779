using System.Text;
using Coterie.Server.Dynamo;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Items;

public sealed class DeletedTableTests
{
    [Theory]
    [InlineData("global")]
    [InlineData("agreed")]
    [InlineData("eventual")]
    public void A_write_that_races_with_DeleteTable_finds_no_table(string kind) => Script.Run(new(), script =>
    {
        var (writer, deleter) = (script.Cluster.Nodes[0], script.Cluster.Nodes[1]);
        for (var round = 0; round < 5; round++)
        {
            Assert.Contains("ACTIVE", script.Cluster.Simulation.Run(writer.Machine.Process!, () => AskAsync(writer, "CreateTable", $$"""
                , "BillingMode": "PAY_PER_REQUEST", "Tags": [{"Key": "coterie:consistency", "Value": "{{kind}}"}],
                "KeySchema": [{"AttributeName": "p", "KeyType": "HASH"}], "AttributeDefinitions": [{"AttributeName": "p", "AttributeType": "S"}]
                """), Script.Limit), StringComparison.Ordinal);
            script.Wait(3);
            var errors = new List<string>();
            for (var client = 0; client < 4; client++)
            {
                var item = $$$""", "Item": {"p": {"S": "{{{client}}}"}}, "ReturnValues": "{{{(kind == "eventual" ? "NONE" : "ALL_OLD")}}}" """;
                writer.Machine.Process!.Post(() => _ = WriteAsync(item, errors));
            }

            script.Wait(0.1);
            script.Cluster.Simulation.Run(deleter.Machine.Process!, () => AskAsync(deleter, "DeleteTable", ""), Script.Limit);
            Assert.True(script.Cluster.Simulation.RunUntil(() => errors.Count == 4, Script.Limit));
            Assert.All(errors, static error => Assert.Contains("ResourceNotFoundException", error, StringComparison.Ordinal));
        }

        async Task WriteAsync(string item, List<string> errors)
        {
            string answer;
            do
            {
                answer = await AskAsync(writer, "PutItem", item);
            }
            while (!answer.Contains("__type", StringComparison.Ordinal));
            errors.Add(answer);
        }
    });

    private static async Task<string> AskAsync(SimulatedNode node, string operation, string members) => Encoding.UTF8.GetString(
        (await node.Node!.Dynamo!.AnswerAsync(new DynamoRequest(operation, Encoding.UTF8.GetBytes($"{{\"TableName\": \"things\"{members}}}"), null, node.Cql, ""))).Body.Span);
}
