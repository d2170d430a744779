using System.Text;
using System.Text.Json.Nodes;
using Coterie.Dynamo;
using Coterie.Dynamo.Tables;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;

namespace Coterie.Server.Tests.Dynamo;

/// <summary>DynamoDB's streams on one node: what leaves a record, how shards are read, and how streams end.</summary>
public sealed class StreamTests : StreamNode
{
    [Theory]
    [InlineData("KEYS_ONLY", "INSERT 1", "MODIFY 1", "REMOVE 1")]
    [InlineData("NEW_IMAGE", "INSERT 1 new a", "MODIFY 1 new b", "REMOVE 1")]
    [InlineData("OLD_IMAGE", "INSERT 1", "MODIFY 1 old a", "REMOVE 1 old b")]
    [InlineData("NEW_AND_OLD_IMAGES", "INSERT 1 new a", "MODIFY 1 old a new b", "REMOVE 1 old b")]
    public async Task A_record_has_the_images_of_its_view_and_a_write_that_changes_nothing_has_none(string view, params string[] expected)
    {
        await StartAsync(view);
        await PutAsync(1, "a");
        await PutAsync(1, "a");
        await OkAsync("UpdateItem", $"{Named},'Key':{{{Key(1)}}},'UpdateExpression':'REMOVE absent'");
        await PutAsync(1, "b");
        await OkAsync("DeleteItem", $"{Named},'Key':{{{Key(1)}}}");
        await OkAsync("DeleteItem", $"{Named},'Key':{{{Key(1)}}}");

        var records = await CloseAndReadAsync();
        Assert.Equal(expected, records.Select(Summary));
        Assert.All(records, record => Assert.Equal(view, (string?)record["dynamodb"]!["StreamViewType"]));
        Assert.Equal(3, records.DistinctBy(static record => (string?)record["eventID"]).Count());
    }

    [Fact]
    public async Task Cancelled_transactions_and_the_filling_of_an_index_leave_no_record()
    {
        await StartAsync();
        var check = $"{{'ConditionCheck':{{{Named},'Key':{{{Key(9)}}},'ConditionExpression':'attribute_exists(v)'}}}}";
        await OkAsync("TransactWriteItems", $"'ClientRequestToken':'one','TransactItems':[{{'Put':{{{Item(1, "a")}}}}},{{'Put':{{{Item(2, "b")}}}}}]");
        Assert.Equal("TransactionCanceledException", await ErrorAsync("TransactWriteItems", $"'ClientRequestToken':'two','TransactItems':[{{'Put':{{{Item(1, "c")}}}}},{check}]"));
        await OkAsync("UpdateTable", $"{Named},'AttributeDefinitions':[{{'AttributeName':'v','AttributeType':'S'}}],'GlobalSecondaryIndexUpdates':[{{'Create':"
            + "{'IndexName':'by_v','KeySchema':[{'AttributeName':'v','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}}]");
        await UntilAsync(async () => (string?)(await OkAsync("DescribeTable", Named))["Table"]!["GlobalSecondaryIndexes"]![0]!["IndexStatus"] == "ACTIVE");

        Assert.Equal(["INSERT 1 new a", "INSERT 2 new b"], (await CloseAndReadAsync()).Select(Summary));
    }

    [Fact]
    public async Task Changes_whose_records_are_too_large_for_one_write_all_appear()
    {
        await StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 20).Select(static i => $"{i}".PadRight(300_000, 'x')).Select(value => PutAsync(0, value)));
        var puts = Enumerable.Range(1, 12).Select(static i => $"{{'Put':{{{Item(i, new string('y', 300_000))}}}}}");
        await OkAsync("TransactWriteItems", $"'TransactItems':[{string.Join(',', puts)}]");

        var changes = (await CloseAndReadAsync()).ConvertAll(static record => record["dynamodb"]!);
        Assert.Equal(32, changes.Count);
        Assert.All(changes.Take(20).Zip(changes.Take(20).Skip(1)), static pair => Assert.True(JsonNode.DeepEquals(pair.First["NewImage"], pair.Second["OldImage"])));
    }

    [Fact]
    public async Task A_page_ends_before_the_record_that_would_take_it_beyond_a_megabyte()
    {
        await StartAsync("NEW_IMAGE");
        var shard = await ShardWithAsync("a");
        await Task.WhenAll(Enumerable.Range(2, 3).Select(c => PutAsync(c, new string('x', 400_000))));
        Assert.Equal(4, (await CloseAndReadAsync()).Count);
        Assert.Equal(3, (await RecordsAsync(await IteratorAsync(shard, "TRIM_HORIZON"))).Count);
    }

    [Fact]
    public async Task A_batch_whose_items_all_meet_transactions_reports_them_as_unprocessed() =>
        Assert.False(Assert.Single(await Server.Dynamo.Execution.ItemBatch.RunAsync([1], static _ => throw DynamoException.Conflict())).IsProcessed);

    [Fact]
    public async Task Each_type_of_iterator_begins_at_its_place()
    {
        await StartAsync();
        var shard = await ShardWithAsync("a", "b", "c");
        var second = (string?)(await RecordsAsync(await IteratorAsync(shard, "TRIM_HORIZON")))[1]["dynamodb"]!["SequenceNumber"];
        var latest = await IteratorAsync(shard, "LATEST");
        Assert.Empty(await RecordsAsync(latest));
        await PutAsync(1, "d");
        await UntilAsync(async () => (await RecordsAsync(latest)).Count > 0);

        Assert.Equal("d", await ValuesAsync(latest));
        Assert.Equal("abcd", await ValuesAsync(await IteratorAsync(shard, "TRIM_HORIZON")));
        Assert.Equal("bcd", await ValuesAsync(await IteratorAsync(shard, "AT_SEQUENCE_NUMBER", second)));
        Assert.Equal("cd", await ValuesAsync(await IteratorAsync(shard, "AFTER_SEQUENCE_NUMBER", second)));
        Assert.Equal("ValidationException", await ErrorAsync("GetShardIterator", Place(shard, "AT_SEQUENCE_NUMBER", "100000000000000000099")));
    }

    [Fact]
    public async Task Records_are_kept_for_a_day_and_an_iterator_before_the_oldest_is_an_error()
    {
        await StartAsync();
        var shard = await ShardWithAsync("a");
        var horizon = await IteratorAsync(shard, "TRIM_HORIZON");
        var first = (string?)(await RecordsAsync(horizon))[0]["dynamodb"]!["SequenceNumber"];
        var atFirst = await IteratorAsync(shard, "AT_SEQUENCE_NUMBER", first);
        Expiry.Advance(TimeSpan.FromHours(23));
        await PutAsync(1, "b");
        await UntilAsync(async () => await ValuesAsync(horizon) == "ab");
        Expiry.Advance(TimeSpan.FromHours(2));

        Assert.Equal("b", await ValuesAsync(horizon));
        Assert.Equal("TrimmedDataAccessException", await ErrorAsync("GetRecords", $"'ShardIterator':'{atFirst}'"));
        Assert.Equal("TrimmedDataAccessException", await ErrorAsync("GetShardIterator", Place(shard, "AT_SEQUENCE_NUMBER", first)));
    }

    [Fact]
    public async Task A_closed_stream_stays_beside_the_next_one_for_a_day()
    {
        await StartAsync();
        await PutAsync(1, "a");
        await CloseAndReadAsync();
        await PutAsync(1, "b");
        var closed = Arn;
        await OpenAsync("OLD_IMAGE");
        await PutAsync(1, "c");

        Assert.Equal([closed, Arn], await ListAsync());
        Assert.Equal(["INSERT 1 new a"], (await ReadAsync(closed)).Select(Summary));
        Expiry.Advance(TimeSpan.FromHours(23));
        Assert.Equal(["MODIFY 1 old b"], (await CloseAndReadAsync()).Select(Summary));
        Expiry.Advance(TimeSpan.FromHours(2));
        await UntilAsync(async () => (await ListAsync()).SequenceEqual([Arn]));
        Assert.Equal("ResourceNotFoundException", await ErrorAsync("DescribeStream", $"'StreamArn':'{closed}'"));
    }

    [Fact]
    public async Task A_stream_returns_with_its_undropped_table()
    {
        await StartAsync();
        await PutAsync(1, "a");
        await OkAsync("DeleteTable", Named);
        Assert.Equal("ResourceNotFoundException", await ErrorAsync("DescribeStream", $"'StreamArn':'{Arn}'"));
        var undrop = new UndropTable(DroppedThing.Find(Cluster.Nodes[0].Metadata, "dynamodb.orders")!.Name, "dynamodb", "orders", Guid.NewGuid());
        await Cluster.Nodes[0].MetadataChanger!.ChangeAsync(undrop, TestContext.Current.CancellationToken);
        await PutAsync(1, "b");

        Assert.Equal(["INSERT 1 new a", "MODIFY 1 old a new b"], (await CloseAndReadAsync()).Select(Summary));
    }

    [Fact]
    public async Task Reading_a_shard_needs_SELECT_on_its_table()
    {
        await StartAsync();
        var shard = (await ShardsAsync(Arn))[0];
        var scope = new DynamoScope(new DynamoCatalog(Cluster.Nodes[0].Metadata), default, null!, default, null!, "");
        foreach (var (operation, members) in new[] { ("GetShardIterator", Place(shard, "LATEST", null)), ("GetRecords", $"'ShardIterator':'{await IteratorAsync(shard, "LATEST")}'") })
        {
            var plan = DynamoCompiler.Compile(operation, Encoding.UTF8.GetBytes($"{{{members.Replace('\'', '"')}}}"), scope);
            Assert.Equal([(Permissions.Select, Resource.OfTable("dynamodb", "orders"))], plan.Needs);
        }
    }

    [Theory]
    [InlineData("eventual")]
    [InlineData("agreed")]
    public async Task A_leaderless_table_refuses_a_stream_by_name(string kind)
    {
        await Cluster.CreateTableAsync("orders", kind);
        var refusal = await AskAsync("UpdateTable", $"{Named},'StreamSpecification':{{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}}");
        Assert.Contains($"StreamSpecification on an {kind} table", (string?)refusal["message"], StringComparison.Ordinal);
    }
}
