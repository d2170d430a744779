using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.DataModel;
using Amazon.DynamoDBv2.DocumentModel;
using Amazon.DynamoDBv2.Model;

namespace Coterie.Processes.DynamoDb;

/// <summary>Tests the three layers of an unmodified AWSSDK.DynamoDBv2: the client, the document model and the object mapper.</summary>
public sealed class SdkTests(SdkCluster cluster) : IClassFixture<SdkCluster>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private AmazonDynamoDBClient Client => cluster.Client;

    [Fact]
    public async Task The_client_pages_through_a_query_and_throws_its_own_exceptions()
    {
        await cluster.CreateOrdersAsync("Client");
        await Client.BatchWriteItemAsync(new BatchWriteItemRequest(new() { ["Client"] = [.. Enumerable.Range(1, 12).Select(static number => new WriteRequest(new PutRequest(Key(number))))] }), Cancel);

        var query = new QueryRequest("Client") { KeyConditionExpression = "Customer = :c", ExpressionAttributeValues = new() { [":c"] = new("ann") }, Limit = 5, ConsistentRead = true };
        Assert.Equal([5, 5, 2], await Client.Paginators.Query(query).Responses.Select(static page => page.Items.Count).ToListAsync(Cancel));

        var again = new PutItemRequest("Client", Key(3)) { ConditionExpression = "attribute_not_exists(Customer)", ReturnValuesOnConditionCheckFailure = "ALL_OLD" };
        Assert.Equal("3", (await Assert.ThrowsAsync<ConditionalCheckFailedException>(() => Client.PutItemAsync(again, Cancel))).Item["Number"].N);
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => Client.GetItemAsync("Missing", Key(1), Cancel));
        await Assert.ThrowsAsync<ResourceInUseException>(() => cluster.CreateOrdersAsync("Client"));

        var transaction = new TransactWriteItemsRequest
        {
            TransactItems =
            [
                new() { Delete = new() { TableName = "Client", Key = Key(1) } },
                new() { ConditionCheck = new() { TableName = "Client", Key = Key(99), ConditionExpression = "attribute_exists(Customer)" } },
            ],
        };
        var cancelled = await Assert.ThrowsAsync<TransactionCanceledException>(() => Client.TransactWriteItemsAsync(transaction, Cancel));
        Assert.Equal(["None", "ConditionalCheckFailed"], cancelled.CancellationReasons.Select(static reason => reason.Code));
        Assert.True((await Client.GetItemAsync("Client", Key(1), consistentRead: true, Cancel)).IsItemSet);
    }

    [Fact]
    public async Task The_document_model_updates_expects_and_filters()
    {
        await cluster.CreateOrdersAsync("Documents");
        var table = new TableBuilder(Client, "Documents").AddHashKey("Customer", DynamoDBEntryType.String).AddRangeKey("Number", DynamoDBEntryType.Numeric).Build();
        for (var number = 1; number <= 4; number++)
        {
            await table.PutItemAsync(Document.FromJson($$$"""{"Customer": "ann", "Number": {{{number}}}, "Total": {{{number * 10}}}, "Note": "x", "To": {"Lines": ["a", 1, true]}}"""), Cancel);
        }

        var change = new Document { ["Customer"] = "ann", ["Number"] = 2, ["Total"] = 99, ["Note"] = null };
        var ifUnchanged = new UpdateItemOperationConfig { Expected = new Document { ["Total"] = 20 }, ReturnValues = ReturnValues.AllNewAttributes };
        var updated = await table.UpdateItemAsync(change, ifUnchanged, Cancel);
        Assert.Equal((99, false, 3), (updated["Total"].AsInt(), updated.Contains("Note"), updated["To"].AsDocument()["Lines"].AsDynamoDBList().Entries.Count));
        await Assert.ThrowsAsync<ConditionalCheckFailedException>(() => table.UpdateItemAsync(change, ifUnchanged, Cancel));

        var filter = new QueryFilter("Customer", QueryOperator.Equal, "ann");
        filter.AddCondition("Number", QueryOperator.Between, 1, 3);
        filter.AddCondition("Total", QueryOperator.GreaterThan, 10);
        var found = await table.Query(new QueryOperationConfig { Filter = filter, BackwardSearch = true, Limit = 1, ConsistentRead = true }).GetRemainingAsync(Cancel);
        Assert.Equal([3, 2], found.Select(static order => order["Number"].AsInt()));

        var withoutNote = new ScanFilter();
        withoutNote.AddCondition("Note", ScanOperator.IsNull);
        Assert.Equal(2, Assert.Single(await table.Scan(withoutNote).GetRemainingAsync(Cancel))["Number"].AsInt());
    }

    [Fact]
    public async Task The_mapper_saves_versions_queries_an_index_and_runs_transactions()
    {
        await cluster.CreateOrdersAsync("Orders");
        using var context = new DynamoDBContextBuilder().WithDynamoDBClient(() => Client).ConfigureContext(static config => config.ConsistentRead = true).Build();
        var order = new Order { Customer = "ann", Number = 1, State = "open", Total = 12.34m, Labels = ["gift", "größe"], Receipt = [0, 255] };
        await context.SaveAsync(order, Cancel);

        var loaded = await context.LoadAsync<Order>("ann", 1, Cancel);
        Assert.Equivalent(order, loaded, strict: true);
        loaded.State = "paid";
        await context.SaveAsync(loaded, Cancel);
        await Assert.ThrowsAsync<ConditionalCheckFailedException>(() => context.SaveAsync(order, Cancel));

        var write = context.CreateTransactWrite<Order>();
        write.AddSaveItems([new Order { Customer = "bob", Number = 1, State = "paid" }, new Order { Customer = "cy", Number = 1, State = "open" }]);
        await write.ExecuteAsync(Cancel);
        var paid = await context.QueryAsync<Order>("paid", new QueryConfig { IndexName = "ByState", ConsistentRead = false }).GetRemainingAsync(Cancel);
        Assert.Equal(["ann", "bob"], paid.Select(static one => one.Customer).Order(StringComparer.Ordinal));

        await context.DeleteAsync(loaded, Cancel);
        var batch = context.CreateBatchGet<Order>();
        batch.AddKey("ann", 1);
        batch.AddKey("cy", 1);
        await batch.ExecuteAsync(Cancel);
        Assert.Equal("cy", Assert.Single(batch.Results).Customer);
    }

    private static Dictionary<string, AttributeValue> Key(int number) => new() { ["Customer"] = new("ann"), ["Number"] = new() { N = number.ToString(CultureInfo.InvariantCulture) } };

    [DynamoDBTable("Orders")]
    public sealed class Order
    {
        [DynamoDBHashKey]
        public string Customer { get; set; } = "";

        [DynamoDBRangeKey]
        public int Number { get; set; }

        [DynamoDBGlobalSecondaryIndexHashKey("ByState")]
        public string State { get; set; } = "";

        public decimal Total { get; set; }

        public HashSet<string>? Labels { get; set; }

        public byte[]? Receipt { get; set; }

        [DynamoDBVersion]
        public int? Version { get; set; }
    }
}
