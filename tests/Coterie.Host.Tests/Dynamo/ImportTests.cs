using System.Text.Json.Nodes;
using Coterie.Backups.Context;
using Coterie.Backups.Exports;
using Coterie.Backups.Stores;
using Coterie.Host.ObjectStores;
using Coterie.Processes.Fixtures;
using static Coterie.Host.Tests.Dynamo.SampleExport;

namespace Coterie.Host.Tests.Dynamo;

[Collection(nameof(StoreCluster))]
public sealed class ImportTests(StoreCluster cluster)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_exported_table_is_imported_with_every_type_and_its_index()
    {
        var deep = string.Concat(Enumerable.Repeat("{'L':[", 31)) + "{'NULL':true}" + string.Concat(Enumerable.Repeat("]}", 31));
        await cluster.CreateAsync("there", items: 5, "agreed");
        await cluster.AskAsync("PutItem", $$"""
            'TableName': 'there', 'Item': {'p': {'S': 'é\n😀'}, 'c': {'N': '-1.5E-30'}, 'b': {'B': 'AP8='}, 'ss': {'SS': ['', 'a']},
            'ns': {'NS': ['1']}, 'bs': {'BS': ['AA==']}, 'm': {'M': {'t': {'BOOL': true} } }, 'deep': {{deep}} }
            """);

        // One partition of more than a page.
        for (var i = 0; i < 4; i++)
        {
            await cluster.AskAsync("PutItem", $$"""
                'TableName': 'there', 'Item': {'p': {'S': 'large'}, 'c': {'N': '{{i}}'}, 'v': {'S': '{{new string('x', 380_000)}}'} }
                """);
        }

        var export = new ExportRun(new(cluster.NewDirectory(), "there"), cluster[1].Backups!.Context);
        await export.RunAsync(Cancel);
        var described = await cluster.AskAsync("DescribeTable", "'TableName': 'there'");
        var import = await ImportAsync(new(export.Progress.Export, "and.back", described.ToJsonString()));

        Assert.Equal((null, null, 10), (export.Progress.Failure, import.Failure, import.Items));
        Assert.Equal(5, await cluster.CountAsync("and.back"));
        const string Key = @"'ConsistentRead': true, 'Key': {'p': {'S': 'é\n😀'}, 'c': {'N': '-1.5E-30'}}";
        var original = await cluster.AskAsync("GetItem", $"'TableName': 'there', {Key}");
        Assert.NotNull(original["Item"]);
        Assert.True(JsonNode.DeepEquals(original, await cluster.AskAsync("GetItem", $"'TableName': 'and.back', {Key}")));
    }

    [Fact]
    public async Task Items_that_do_not_fit_a_global_index_are_imported_and_stay_out_of_it()
    {
        var definition = StoreCluster.Json("""
            {'BillingMode': 'PAY_PER_REQUEST', 'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}],
             'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}, {'AttributeName': 'g', 'AttributeType': 'S'}],
             'GlobalSecondaryIndexes': [{'IndexName': 'by-g', 'Projection': {'ProjectionType': 'ALL'},
                 'KeySchema': [{'AttributeName': 'g', 'KeyType': 'HASH'}]}]}
            """);
        string[] values = ["{'S':'fits'}", "{'S':''}", "{'NULL':true}"];
        var lines = values.Select(static (value, p) => StoreCluster.Json($"{{'Item':{{'p':{{'S':'{p}'}},'g':{value}}}}}"));

        var import = await ImportAsync(new(Write(cluster.NewDirectory(), DataFile(lines)), "misfits", definition));

        Assert.Equal((null, 3), (import.Failure, import.Items));
        await Until.TrueAsync(
            "the index has one item",
            async () => (int)(await cluster.AskAsync("Scan", "'TableName': 'misfits', 'IndexName': 'by-g'"))["Count"]! == 1);
    }

    [Fact]
    public async Task Another_node_resumes_an_interrupted_import_within_a_file()
    {
        await cluster.CreateAsync("resumed", kind: "eventual");
        var folder = Write(cluster.NewDirectory(), DataFile(0, 100), DataFile(100, 700));
        using var stop = new CancellationTokenSource();
        var time = new HastyTime(() =>
        {
            if (cluster[0].Metadata.Table("dynamodb_leaderless", "resumed")!.Options.Comment.EndsWith(" 256", StringComparison.Ordinal))
            {
                stop.Cancel();
            }
        });
        await new ImportRun(new(folder, "resumed"), ContextOf(0, Open, time)).RunAsync(stop.Token);
        await cluster[1].ConfirmMetadataAsync("");
        File.Delete(Path.Combine(folder, "data", "f0.json.gz"));

        await RefusesAsync(new(Write(cluster.NewDirectory(), DataFile(0, 1)), "resumed"), "has items");
        var resumed = await ImportAsync(new(folder, "resumed"), node: 1);

        Assert.Equal((null, "resuming an interrupted import after 256 items"), (resumed.Failure, Assert.Single(resumed.Notes)));
        Assert.Equal(800, await cluster.CountAsync("resumed"));
    }

    [Fact]
    public async Task A_finished_import_is_repeated_only_with_overwrite()
    {
        await cluster.CreateAsync("twice");
        var request = new ImportRequest(Write(cluster.NewDirectory(), DataFile(0, 3)), "twice");
        Assert.Null((await ImportAsync(request)).Failure);

        await RefusesAsync(request, "--overwrite");
        var repeated = await ImportAsync(request with { Overwrite = true });
        Assert.Null(repeated.Failure);
        Assert.Contains("includes earlier items", Assert.Single(repeated.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_export_writes_nothing_and_a_bad_item_is_named()
    {
        await cluster.CreateAsync("refusing");
        var folder = Write(cluster.NewDirectory(), DataFile(0, 300), DataFile(300, 1));
        await File.AppendAllTextAsync(Path.Combine(folder, "data", "f1.json.gz"), " ", Cancel);

        await RefusesAsync(new(folder, "refusing"), "does not match its checksum");
        Assert.Equal(0, await cluster.CountAsync("refusing"));
        foreach (var line in new[] { "{", "[]", """{"Item":{"id":{"S":"other key"}}}""" })
        {
            var export = Write(cluster.NewDirectory(), DataFile(Line(0), line));
            await RefusesAsync(new(export, "refusing", Overwrite: true), "line 2 of data/f0");
        }
    }

    [Fact]
    public async Task A_missing_table_and_a_missing_range_key_are_reported()
    {
        var folder = Write(cluster.NewDirectory(), DataFile(0, 10));
        var definition = StoreCluster.Json("""
            {'BillingMode': 'PAY_PER_REQUEST', 'KeySchema': [{'AttributeName': 'p', 'KeyType': 'HASH'}],
             'AttributeDefinitions': [{'AttributeName': 'p', 'AttributeType': 'S'}]}
            """);

        await RefusesAsync(new(folder, "narrow"), "--definition");
        await RefusesAsync(new(folder, "narrow", "[]"), "the definition is not");
        await RefusesAsync(new(folder, "narrow", definition), "all 10 items were written, but narrow has only 7");
    }

    private static DirectoryStore Open(string address) => new(address);

    private async Task RefusesAsync(ImportRequest request, string reason) =>
        Assert.Contains(reason, (await ImportAsync(request)).Failure, StringComparison.Ordinal);

    private async Task<TransferProgress> ImportAsync(ImportRequest request, int node = 0)
    {
        var run = new ImportRun(request, ContextOf(node, Open, TimeProvider.System));
        await run.RunAsync(Cancel);
        return run.Progress;
    }

    /// <summary>
    /// A clock that advances by the import's interval at each reading, so that the import records its position after every batch.
    /// </summary>
    private sealed class HastyTime(Action read) : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp()
        {
            read();
            return _now += ImportMark.Interval.Ticks;
        }
    }

    private BackupContext ContextOf(int node, Func<string, IObjectStore> open, TimeProvider time)
    {
        var own = cluster[node].Backups!.Context;
        return own with { Storage = new BackupStorage(open, own.Storage.Disk), Cluster = own.Cluster with { Time = time } };
    }
}
