using Amazon.DynamoDBv2.DataModel;
using Amazon.DynamoDBv2.DocumentModel;
using Amazon.DynamoDBv2.Model;

namespace Coterie.Processes.DynamoDb;

/// <summary>Tests PartiQL through an unmodified AWSSDK.DynamoDBv2, with its document model and object mapper on the results.</summary>
public sealed class SdkPartiQLTests(SdkCluster cluster) : IClassFixture<SdkCluster>
{
    private const string Insert = "INSERT INTO \"Orders\" VALUE {'Customer': ?, 'Number': ?, 'State': 'open', 'Total': 1.5, 'Labels': <<'gift'>>}";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_client_runs_statements_and_the_mapper_reads_their_results()
    {
        var client = cluster.Client;
        await cluster.CreateOrdersAsync("Orders");
        await client.ExecuteTransactionAsync(new() { TransactStatements = [InsertOf("ann", "1"), InsertOf("ann", "2"), InsertOf("bob", "1")] }, Cancel);

        await Assert.ThrowsAsync<DuplicateItemException>(() => client.ExecuteStatementAsync(new() { Statement = Insert, Parameters = Key("ann", "1") }, Cancel));
        var cancelled = await Assert.ThrowsAsync<TransactionCanceledException>(
            () => client.ExecuteTransactionAsync(new() { TransactStatements = [InsertOf("cy", "1"), InsertOf("bob", "1")] }, Cancel));
        Assert.Equal(["None", "DuplicateItem"], cancelled.CancellationReasons.Select(static reason => reason.Code));

        const string Pay = """UPDATE "Orders" SET "State" = 'paid', "Total" = "Total" + 1 WHERE "Customer" = ? AND "Number" = ? RETURNING ALL NEW *""";
        var batch = await client.BatchExecuteStatementAsync(
            new() { Statements = [new() { Statement = Pay, Parameters = Key("ann", "2") }, new() { Statement = Pay, Parameters = Key("cy", "1") }] }, Cancel);
        Assert.Equal("paid", Document.FromAttributeMap(batch.Responses[0].Item)["State"].AsString());
        Assert.Equal(Amazon.DynamoDBv2.BatchStatementErrorCodeEnum.ConditionalCheckFailed, batch.Responses[1].Error.Code);

        using var context = new DynamoDBContextBuilder().WithDynamoDBClient(() => client).Build();
        var select = new ExecuteStatementRequest
        {
            Statement = """SELECT * FROM "Orders" WHERE "Customer" IN [?, ?] ORDER BY "Customer" ASC, "Number" DESC""",
            Parameters = [new("bob"), new("ann")],
            Limit = 2,
            ConsistentRead = true,
        };
        List<SdkTests.Order> orders = [];
        do
        {
            var page = await client.ExecuteStatementAsync(select, Cancel);
            orders.AddRange(page.Items.Select(item => context.FromDocument<SdkTests.Order>(Document.FromAttributeMap(item))));
            select.NextToken = page.NextToken;
        }
        while (select.NextToken is not null);
        Assert.Equal([("ann", 2, 2.5m), ("ann", 1, 1.5m), ("bob", 1, 1.5m)], orders.Select(static order => (order.Customer, order.Number, order.Total)));
        Assert.Equal("gift", Assert.Single(orders[0].Labels!));
    }

    private static List<AttributeValue> Key(string customer, string number) => [new(customer), new() { N = number }];

    private static ParameterizedStatement InsertOf(string customer, string number) => new() { Statement = Insert, Parameters = Key(customer, number) };
}
