using System.Text;
using System.Text.Json;
using Coterie.Backups;
using Coterie.Backups.Exports;
using Coterie.Host.ObjectStores;
using static Coterie.Host.Tests.Dynamo.SampleExport;

namespace Coterie.Host.Tests.Dynamo;

public sealed class ExportFormatTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("coterie-export-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task An_export_is_found_by_its_prefix_its_folder_or_its_summary()
    {
        await RefusesAsync(_root, "no finished export");
        var folder = Write(_root, DataFile(0, 2), DataFile(), DataFile(2, 1));
        File.Delete(Path.Combine(Write(_root, DataFile(9, 1)), "manifest-summary.json"));

        foreach (var from in new[] { _root, Path.Combine(_root, "AWSDynamoDB"), folder, Path.Combine(folder, "manifest-summary.json") })
        {
            Assert.Equal([Line(0), Line(1), Line(2)], await ReadAsync(from));
        }

        Write(_root, DataFile(9, 1));
        await RefusesAsync(_root, "several exports");
    }

    [Theory]
    [InlineData("summary", "{'itemCount':1,'outputFormat':'ION'}", "has the format ION")]
    [InlineData("summary", "{'itemCount':1,'outputFormat':'DYNAMODB_JSON','exportType':'INCREMENTAL_EXPORT'}", "only a FULL_EXPORT")]
    [InlineData("summary", "{'itemCount':2,'outputFormat':'DYNAMODB_JSON'}", "do not add up")]
    [InlineData("summary", "[", "manifest-summary.json cannot be read")]
    [InlineData("files", "{'itemCount':1,'dataFileS3Key':'f0.json.gz'}", "manifest-files.json cannot be read")]
    [InlineData("files", "{'itemCount':1,'md5Checksum':'','dataFileS3Key':'other/f1.json.gz'}", "data/f1.json.gz is missing")]
    public async Task An_unusable_manifest_is_refused(string name, string text, string reason)
    {
        WriteManifest(Write(_root, DataFile(0, 1)), name, text);

        await RefusesAsync(_root, reason);
    }

    [Theory]
    [InlineData("manifest-summary.json")]
    [InlineData("manifest-files.json")]
    [InlineData("data/f0.json.gz")]
    public async Task A_changed_file_is_refused(string name)
    {
        await File.AppendAllTextAsync(Path.Combine(Write(_root, DataFile(0, 1)), name), " ", Cancel);

        await RefusesAsync(_root, $"{name} does not match");
    }

    [Fact]
    public async Task Bad_data_with_a_right_checksum_is_refused()
    {
        await RefusesAsync(Write(_root, (1, "plain text"u8.ToArray())), "not valid gzip");
        await RefusesAsync(Write(_root, DataFile(0, 2) with { Count = 3 }), "fewer items");
        await RefusesAsync(Write(_root, DataFile(0, 2) with { Count = 1 }), "more items");
        await RefusesAsync(Write(_root, DataFile(new string('x', ExportReader.LineBytesMax + 1))), "has a line of more than");
    }

    [Fact]
    public async Task A_file_that_was_cut_before_its_checksum_was_computed_fails_its_check()
    {
        var (count, content) = DataFile(0, 500);
        var folder = Write(_root, (count, content[..(content.Length / 2)]));
        var export = await ExportReader.OpenAsync(static address => new DirectoryStore(address), folder, Cancel);

        await Assert.ThrowsAsync<BackupException>(() => export.CheckAsync(export.DataFiles[0], Cancel));
    }

    [Fact]
    public async Task The_full_export_is_found_among_incremental_ones()
    {
        const string Incremental = "{'itemCount':1,'outputFormat':'DYNAMODB_JSON','exportType':'INCREMENTAL_EXPORT'}";
        WriteManifest(Write(_root, DataFile(1, 1)), "summary", Incremental);
        Write(_root, DataFile(0, 1));
        WriteManifest(Write(_root, DataFile(2, 1)), "summary", Incremental);

        Assert.Equal([Line(0)], await ReadAsync(_root));
    }

    [Fact]
    public async Task An_oversized_manifest_is_refused()
    {
        var folder = Write(_root, DataFile(0, 1));
        using (var manifest = File.OpenWrite(Path.Combine(folder, "manifest-files.json")))
        {
            manifest.SetLength(ExportReader.FilesManifestBytesMax + 1);
        }

        var refusal = await Assert.ThrowsAnyAsync<BackupException>(() => ReadAsync(folder));
        Assert.Contains("is larger than", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{'Table': {'TableStatus': 'ACTIVE', 'KeySchema': [1]}}")]
    [InlineData("{'TableDescription': {'TableStatus': 'CREATING', 'KeySchema': [1]}}")]
    [InlineData("{'TableStatus': 'ACTIVE', 'KeySchema': [1]}")]
    public void A_description_is_read_in_each_form_that_the_AWS_CLI_prints(string json) => Assert.Equal(
        StoreCluster.Json("{'AttributeDefinitions':null,'KeySchema':[1],'BillingMode':'PAY_PER_REQUEST','TableName':'t'}"),
        TableDefinition.RequestOf(StoreCluster.Json(json), "t").ToJsonString());

    [Fact]
    public void Three_terabytes_take_fewer_files_than_Amazon_imports()
    {
        using var writer = new ExportWriter(new DirectoryStore(_root), DateTimeOffset.UnixEpoch, Guid.NewGuid());

        Assert.True(Enumerable.Range(0, 49_000).Sum(writer.FileBytesAfter) > 3L << 40);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task A_written_export_has_files_of_limited_size_and_is_invisible_until_it_ends(int items)
    {
        using var writer = new ExportWriter(new DirectoryStore(_root), DateTimeOffset.UnixEpoch, Guid.NewGuid(), fileBytes: 0);
        await writer.BeginAsync(Cancel);
        for (var i = 0; i < items; i++)
        {
            await writer.AddAsync(JsonElement.Parse(StoreCluster.ItemOf(i)), Cancel);
        }

        Assert.Equal(items, Directory.GetFiles(_root, "*.json.gz", SearchOption.AllDirectories).Length);
        await RefusesAsync(_root, "no finished export");
        await writer.FinishAsync("arn", Guid.Empty, DateTimeOffset.UnixEpoch, Cancel);
        Assert.Equal(Enumerable.Range(0, items).Select(Line), await ReadAsync(_root));
    }

    private static async Task RefusesAsync(string from, string reason) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<BackupException>(() => ReadAsync(from))).Message, StringComparison.Ordinal);

    private static async Task<List<string>> ReadAsync(string from)
    {
        var export = await ExportReader.OpenAsync(static address => new DirectoryStore(address), from, Cancel);
        List<string> lines = [];
        foreach (var file in export.DataFiles)
        {
            await export.CheckAsync(file, Cancel);
            var read = await export.ReadAsync(file, Cancel).ToListAsync(Cancel);
            lines.AddRange(read.Select(static line => Encoding.UTF8.GetString(line.Json)));
        }

        return lines;
    }
}
