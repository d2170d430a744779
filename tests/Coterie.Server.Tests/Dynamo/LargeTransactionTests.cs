using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Dynamo;

/// <summary>Transactions whose items in one partition exceed the size of a single replica read.</summary>
public sealed class LargeTransactionTests
{
    [Theory]
    [InlineData("global")]
    [InlineData("agreed")]
    public async Task A_transaction_completes_although_its_write_intents_double_the_size_of_its_items(string kind)
    {
        await using var cluster = await StartAsync(kind, items: 13);
        var request = $$"""{"ClientRequestToken": "once", "TransactItems": [{{Adds(13)}}]}""";

        Assert.Equal("{}", (await cluster.AskAsync("TransactWriteItems", request)).ToJsonString());
        Assert.Equal("{}", (await cluster.AskAsync("TransactWriteItems", request)).ToJsonString());

        var last = await cluster.AskAsync("GetItem", $$"""{"TableName": "large", "Key": { {{Key(12)}} }, "ProjectionExpression": "n"}""");
        Assert.Equal("1", (string?)last["Item"]!["n"]?["N"]);
    }

    [Theory]
    [InlineData("global")]
    [InlineData("agreed")]
    public async Task Items_that_are_too_large_together_are_refused_with_an_error_that_is_not_retried(string kind)
    {
        await using var cluster = await StartAsync(kind, items: 24);
        var gets = string.Join(", ", Enumerable.Range(0, 24).Select(static i => $$"""{"Get": {"TableName": "large", "Key": { {{Key(i)}} } } }"""));

        foreach (var (operation, items) in new[] { ("TransactGetItems", gets), ("TransactWriteItems", Adds(24)) })
        {
            Assert.EndsWith("#ValidationException", (string?)(await cluster.AskAsync(operation, $$"""{"TransactItems": [{{items}}]}"""))["__type"], StringComparison.Ordinal);
        }
    }

    private static string Key(int item) => $$""" "p": {"S": "one"}, "c": {"N": "{{item}}"} """;

    private static string Adds(int count) => string.Join(", ", Enumerable.Range(0, count).Select(static i =>
        $$"""{"Update": {"TableName": "large", "Key": { {{Key(i)}} }, "UpdateExpression": "ADD n :one", "ExpressionAttributeValues": {":one": {"N": "1"} } } }"""));

    private static async Task<TestCluster> StartAsync(string kind, int items)
    {
        var cluster = await TestCluster.StartAsync(1);
        await cluster.CreateTableAsync("large", kind);
        for (var i = 0; i < items; i++)
        {
            Assert.Equal("{}", (await cluster.AskAsync("PutItem", $$"""{"TableName": "large", "Item": { {{Key(i)}}, "v": {"S": "{{new string('x', 390_000)}}"} } }""")).ToJsonString());
        }

        return cluster;
    }
}
