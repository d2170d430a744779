using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coterie.Backups.Stores;
using static Coterie.Backups.Exports.ExportFormat;

namespace Coterie.Backups.Exports;

/// <summary>Finds an export, checks it against its manifests, and reads its lines. Refusals are <see cref="BackupException"/>s.</summary>
internal sealed class ExportReader
{
    /// <summary>The length limit for a line. It exceeds the JSON of any item: 400 KB of empty strings in a list take 3.7 MB.</summary>
    public const int LineBytesMax = 8 * 1024 * 1024;

    /// <summary>
    /// The size limit for the files manifest. It allows over 50,000 lines with long keys; Amazon imports at most that many files.
    /// </summary>
    public const int FilesManifestBytesMax = 24 * 1024 * 1024;

    private const int SummaryBytesMax = 64 * 1024;
    private const int PieceBytes = 64 * 1024;
    private const int NamedMax = 5;

    /// <summary>
    /// The extensions of a manifest's checksum file. Amazon's exports use the first, and its documentation names the second.
    /// </summary>
    private static readonly string[] ChecksumExtensions = [".md5", ".checksum"];

    private readonly IObjectStore _store;
    private readonly string _folder;

    private ExportReader(IObjectStore store, string folder) => (_store, _folder) = (store, folder);

    public string Address => Join(_store.Address, _folder);

    /// <summary>Identifies the export's content, wherever it has been copied to.</summary>
    public string Digest { get; private set; } = "";

    public long Items { get; private set; }

    public IReadOnlyList<ExportFile> DataFiles { get; private set; } = [];

    public static async Task<ExportReader> OpenAsync(Func<string, IObjectStore> open, string from, CancellationToken cancellationToken)
    {
        var store = open(Path.GetFileName(from) == Summary ? from[..^Summary.Length] : from);
        var export = new ExportReader(store, await FindAsync(store, cancellationToken));
        await export.ReadManifestsAsync(cancellationToken);
        return export;
    }

    /// <summary>
    /// Returns a data file's path within the export. The rest of its key is ignored, because the export may have been copied.
    /// </summary>
    public static string NameOf(ExportFile file) => $"{Data}/{file.DataFileS3Key.Split('/')[^1]}";

    /// <summary>
    /// Compares a data file with its checksum. Also reads all its lines, because the file may have been damaged before the checksum was
    /// computed.
    /// </summary>
    public async Task CheckAsync(ExportFile file, CancellationToken cancellationToken)
    {
        await using var content = await OpenAsync(file, cancellationToken);
        if (Convert.ToBase64String(await ChecksumAsync(content, cancellationToken)) != file.Md5Checksum)
        {
            throw Damaged($"{NameOf(file)} does not match its checksum");
        }

        await ReadAsync(file, cancellationToken).CountAsync(cancellationToken);
    }

    /// <summary>Reads a data file's lines. Throws unless it has exactly as many as the manifest says.</summary>
    public async IAsyncEnumerable<ExportLine> ReadAsync(ExportFile file, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var inflated = new GZipStream(await OpenAsync(file, cancellationToken), CompressionMode.Decompress);
        var reader = PipeReader.Create(inflated, new StreamPipeReaderOptions(bufferSize: PieceBytes));
        try
        {
            var (name, count) = (NameOf(file), 0L);
            while (await ReadLineAsync(reader, name, cancellationToken) is { } line && ++count <= file.ItemCount)
            {
                yield return new ExportLine(name, count, line);
            }

            if (count != file.ItemCount)
            {
                throw Damaged($"{name} has {(count < file.ItemCount ? "fewer" : "more")} items than the {file.ItemCount} in {Files}");
            }
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }

    /// <summary>
    /// Returns the folder of the only finished export at an address. An export is finished if it has a summary, which is written last.
    /// </summary>
    private static async Task<string> FindAsync(IObjectStore store, CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(Summary, SummaryBytesMax, cancellationToken) is not null)
        {
            return "";
        }

        var parent = Path.GetFileName(store.Address) == Root ? "" : Root;
        List<string> found = [];
        string? incremental = null;
        foreach (var id in (await store.ListFoldersAsync(parent, cancellationToken)).OrderDescending(StringComparer.Ordinal))
        {
            var (folder, key) = (Join(parent, id), Join(parent, id, Summary));
            if (found.Count == NamedMax || await store.ReadAsync(key, SummaryBytesMax, cancellationToken) is not { } summary)
            {
                continue;
            }

            if (summary.AsSpan().IndexOf("\"INCREMENTAL_EXPORT\""u8) < 0)
            {
                found.Add(folder);
            }
            else
            {
                incremental = folder;
            }
        }

        // If there is only an incremental export, choose it, so that reading its manifest fails with a message that says why.
        found = found is [] && incremental is not null ? [incremental] : found;
        return found is [var only] ? only : throw new BackupException(found.Count == 0
            ? $"there is no finished export at {store.Address}: expected {Summary} there, or in {Root}/ID below it"
            : $"there are several exports at {store.Address}: add one to the address, such as {string.Join(", ", found)}");
    }

    private async Task ReadManifestsAsync(CancellationToken cancellationToken)
    {
        var text = await ReadManifestAsync(Summary, SummaryBytesMax, cancellationToken);
        var summary = Parse(Summary, text, ExportJson.Default.ExportSummary);
        if (summary.OutputFormat != Json)
        {
            throw new BackupException($"the export at {Address} has the format {summary.OutputFormat}: export the table again as {Json}");
        }

        if (summary.ExportType is not (null or Full))
        {
            throw new BackupException($"the export at {Address} has the type {summary.ExportType}: only a {Full} can be imported");
        }

        var listed = await ReadManifestAsync(Files, FilesManifestBytesMax, cancellationToken);
        var lines = listed.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        DataFiles = [.. lines.Select(line => Parse(Files, line, ExportJson.Default.ExportFile))];
        (Items, Digest) = (summary.ItemCount, Convert.ToHexStringLower(Checksum(Encoding.UTF8.GetBytes(listed))));
        if (DataFiles.Any(static file => file.ItemCount < 0) || DataFiles.Sum(static file => (decimal)file.ItemCount) != Items)
        {
            throw Damaged($"the items in {Files} do not add up to the {Items} in {Summary}");
        }
    }

    private async Task<string> ReadManifestAsync(string name, int bytesMax, CancellationToken cancellationToken)
    {
        var content = await _store.ReadAsync(Join(_folder, name), bytesMax, cancellationToken) ?? throw Damaged($"{name} is missing");
        foreach (var checksum in ChecksumExtensions.Select(extension => Path.ChangeExtension(name, extension)))
        {
            if (await _store.ReadAsync(Join(_folder, checksum), SummaryBytesMax, cancellationToken) is { } expected
                && Encoding.UTF8.GetString(expected).Trim() != Convert.ToBase64String(Checksum(content)))
            {
                throw Damaged($"{name} does not match {checksum}");
            }
        }

        return Encoding.UTF8.GetString(content);
    }

    private T Parse<T>(string name, string json, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw Damaged($"{name} is empty");
        }
        catch (JsonException exception)
        {
            throw Damaged($"{name} cannot be read: {exception.Message}");
        }
    }

    private async Task<Stream> OpenAsync(ExportFile file, CancellationToken cancellationToken) =>
        await _store.OpenAsync(Join(_folder, NameOf(file)), cancellationToken) ?? throw Damaged($"{NameOf(file)} is missing");

    /// <returns>Null at the end of the file.</returns>
    private async ValueTask<byte[]?> ReadLineAsync(PipeReader reader, string name, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var read = await reader.ReadAsync(cancellationToken);
                var (buffer, end) = (read.Buffer, read.Buffer.PositionOf((byte)'\n'));
                var line = buffer.Slice(0, end ?? buffer.End);
                if (line.Length > LineBytesMax)
                {
                    throw Damaged($"{name} has a line of more than {LineBytesMax} bytes");
                }

                if (end is not null || read.IsCompleted)
                {
                    var copy = buffer.IsEmpty ? null : line.ToArray();
                    reader.AdvanceTo(end is null ? buffer.End : buffer.GetPosition(1, end.Value));
                    return copy;
                }

                reader.AdvanceTo(buffer.Start, buffer.End);
            }
        }
        catch (InvalidDataException)
        {
            throw Damaged($"{name} is not valid gzip");
        }
    }

    private BackupException Damaged(string reason) => new($"the export at {Address} is damaged: {reason}");
}

/// <param name="Number">Counted from 1 in its file.</param>
internal sealed record ExportLine(string File, long Number, byte[] Json);
