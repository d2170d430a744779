using System.Globalization;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coterie.Backups.Stores;
using static Coterie.Backups.Exports.ExportFormat;

namespace Coterie.Backups.Exports;

/// <summary>Writes one export. Only the current data file is in memory.</summary>
/// <param name="fileBytes">The compressed size at which the first data files end. A file of that size is uploaded in one request.</param>
internal sealed class ExportWriter(IObjectStore store, DateTimeOffset began, Guid id, int fileBytes = 7 * 1024 * 1024) : IDisposable
{
    /// <summary>
    /// The number of data files after which their size doubles, so that 3 TB stay within the 50,000 objects that Amazon imports.
    /// </summary>
    private const int FilesOfOneSize = 8_192;

    private const int FileBytesMax = 512 * 1024 * 1024;

    private readonly string _id = $"{began.ToUnixTimeMilliseconds():D14}-{id.ToString("N")[..8]}";
    private readonly List<ExportFile> _files = [];
    private readonly MemoryStream _file = new();
    private GZipStream? _lines;
    private long _itemsInFile;

    public string Address => Join(store.Address, Root, _id);

    public long Items { get; private set; }

    /// <summary>The bucket and the prefix. Both are null in a directory.</summary>
    private (string? Bucket, string? Prefix) Place =>
        BucketAddress.IsBucket(store.Address) && store.Address[BucketAddress.Scheme.Length..].Split('/', 2) is var parts
            ? (parts[0], parts.ElementAtOrDefault(1))
            : default;

    /// <summary>The size at which a data file ends, by the number of files before it.</summary>
    public long FileBytesAfter(int files) => Math.Min(FileBytesMax, (long)fileBytes << Math.Min(files / FilesOfOneSize, 30));

    public Task BeginAsync(CancellationToken cancellationToken) => store.WriteAsync(Join(Root, _id, "_started"), [], cancellationToken);

    /// <param name="item">An item in DynamoDB's JSON, on one line.</param>
    public Task AddAsync(JsonElement item, CancellationToken cancellationToken)
    {
        _lines ??= new GZipStream(_file, CompressionLevel.Optimal, leaveOpen: true);
        _lines.Write("{\"Item\":"u8);
        _lines.Write(JsonMarshal.GetRawUtf8Value(item));
        _lines.Write("}\n"u8);
        _itemsInFile++;
        Items++;
        return _file.Length < FileBytesAfter(_files.Count) ? Task.CompletedTask : EndFileAsync(cancellationToken);
    }

    public async Task FinishAsync(string tableArn, Guid tableId, DateTimeOffset ended, CancellationToken cancellationToken)
    {
        await EndFileAsync(cancellationToken);
        var files = _files.Select(static file => JsonSerializer.Serialize(file, ExportJson.Default.ExportFile) + "\n");
        await WriteManifestAsync(Files, string.Concat(files), cancellationToken);
        var summary = new JsonObject
        {
            ["version"] = "2020-06-30",
            ["exportArn"] = $"{tableArn}/export/{_id}",
            ["startTime"] = TextOf(began),
            ["endTime"] = TextOf(ended),
            ["tableArn"] = tableArn,
            ["tableId"] = tableId.ToString(),
            ["exportTime"] = TextOf(began),
            ["s3Bucket"] = Place.Bucket,
            ["s3Prefix"] = Place.Prefix,
            ["s3SseAlgorithm"] = null,
            ["s3SseKmsKeyId"] = null,
            ["manifestFilesS3Key"] = Join(Place.Prefix, Root, _id, Files),
            ["billedSizeBytes"] = 0,
            ["itemCount"] = Items,
            ["outputFormat"] = Json,
            ["exportType"] = Full,
        };
        await WriteManifestAsync(Summary, summary.ToJsonString(), cancellationToken);
    }

    public void Dispose()
    {
        _lines?.Dispose();
        _file.Dispose();
    }

    private static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private async Task EndFileAsync(CancellationToken cancellationToken)
    {
        if (_lines is null)
        {
            return;
        }

        await _lines.DisposeAsync();
        var key = Join(Root, _id, Data, $"{_files.Count:D6}.json.gz");
        var checksum = Checksum(_file.GetBuffer().AsSpan(0, (int)_file.Length));
        _file.Position = 0;
        await store.PutAsync(key, _file, sent: null, cancellationToken);

        // Give an ETag only for the first, small files. The ETag of a file that was uploaded in several requests is not its MD5.
        var tag = _files.Count < FilesOfOneSize ? Convert.ToHexStringLower(checksum) : null;
        _files.Add(new(_itemsInFile, Convert.ToBase64String(checksum), Join(Place.Prefix, key), tag));
        _file.SetLength(0);
        (_lines, _itemsInFile) = (null, 0);
    }

    private async Task WriteManifestAsync(string name, string text, CancellationToken cancellationToken)
    {
        var (key, content) = (Join(Root, _id, name), Encoding.UTF8.GetBytes(text));
        var checksum = Encoding.UTF8.GetBytes(Convert.ToBase64String(Checksum(content)));
        await store.WriteAsync(Path.ChangeExtension(key, ".md5"), checksum, cancellationToken);
        await store.WriteAsync(key, content, cancellationToken);
    }
}
