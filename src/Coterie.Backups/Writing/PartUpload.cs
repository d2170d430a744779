using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Coterie.Backups.Catalog;
using Coterie.Backups.Stores;
using Coterie.Host.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;

namespace Coterie.Backups.Writing;

/// <summary>Copies a checkpoint to an object store as one node's part of a backup. Each instance runs once.</summary>
/// <remarks>Invariant: a part with a description is whole, because the description is written last.</remarks>
internal sealed class PartUpload(BackupCatalog catalog, IBackupDisk disk, string backup, string node)
{
    /// <summary>
    /// How many bytes at the end of a table file are hashed for its id. RocksDB stores its database id, session and file number there.
    /// </summary>
    private const int EndBytes = 16 * 1024;

    private const int IdDigits = 32;
    private const int PieceBytes = 256 * 1024;

    private readonly string _folder = BackupLayout.Part(backup, node);
    private long _bytes;
    private long _bytesReused;
    private long _bytesCopied;

    public string Backup => backup;

    public BackupCatalog Catalog => catalog;

    /// <summary>The part's files, once it is written.</summary>
    public IReadOnlyList<PartFile>? Files { get; private set; }

    public PartProgress Progress =>
        new(false, null, Volatile.Read(ref _bytesReused), Volatile.Read(ref _bytesCopied), []) { Bytes = Volatile.Read(ref _bytes) };

    private IObjectStore Store => catalog.Store;

    public static string IdOf(string name, Stream tableFile)
    {
        var end = new byte[Math.Min(EndBytes, tableFile.Length)];
        tableFile.Position = tableFile.Length - end.Length;
        tableFile.ReadExactly(end);
        return CheckedJson.ChecksumOf([.. Encoding.UTF8.GetBytes($"{name} {tableFile.Length}"), .. end])[..IdDigits];
    }

    /// <param name="checkpoint">A closed store's files. Each is deleted once it is no longer needed, to free the disk early.</param>
    public async Task RunAsync(
        IReadOnlyList<CheckpointFile> checkpoint, PartDescription description, ClusterMetadata metadata,
        CancellationToken cancellationToken)
    {
        if (await Store.ReadAsync(BackupLayout.Description(_folder), cancellationToken) is not null)
        {
            throw new BackupException(catalog.Taken(backup));
        }

        await catalog.DeletePartAsync(_folder, cancellationToken);
        ITableFiles tables = Store is ILocalStore directory
            ? await LinkedFiles.OpenAsync(catalog, directory, backup, node, cancellationToken)
            : await FilePool.OpenAsync(Store, node, cancellationToken);
        try
        {
            var files = await CopyAsync(checkpoint, tables, cancellationToken);
            var encoded = MetadataCodec.Encode(metadata);
            var checksum = CheckedJson.ChecksumOf(encoded);
            await WriteAsync(BackupLayout.Metadata(_folder), encoded, cancellationToken);
            description = description with { Files = files, Pooled = tables is FilePool, MetadataSha256 = checksum };
            await CheckStoredAsync(description, cancellationToken);
            await WriteAsync(BackupLayout.Description(_folder), description.Encode(), cancellationToken);
            Files = files;
        }
        catch (Exception) when (tables is LinkedFiles)
        {
            // Delete the unfinished part from a directory, because the disk may be full. In a bucket, the pool keeps the uploaded files,
            // and the next backup reuses them.
            await Tasks.EndOf(catalog.DeletePartAsync(_folder, CancellationToken.None));
            throw;
        }
    }

    private static bool IsTableFile(CheckpointFile file) => file.Name.EndsWith(BackupLayout.TableFile, StringComparison.Ordinal);

    private string IdOf(CheckpointFile file)
    {
        using var content = disk.OpenFile(file.Path);
        return IdOf(file.Name, content);
    }

    private void Release(CheckpointFile file)
    {
        // Do not delete the file early on Windows. It keeps a deleted link while the store has the file open, and then cannot remove the
        // checkpoint's directory.
        if (!OperatingSystem.IsWindows())
        {
            disk.DeleteFile(file.Path);
        }
    }

    private async Task<List<PartFile>> CopyAsync(
        IReadOnlyList<CheckpointFile> checkpoint, ITableFiles tables, CancellationToken cancellationToken)
    {
        // Table files come first, so that the writes of the other files make the links in their folder durable.
        var sources = checkpoint.OrderByDescending(IsTableFile).ToList();
        if (tables is FilePool)
        {
            // Leave out the table files without rows, because a restore reads only rows. Those files hold hints, logs, Merkle trees and
            // indexes, which change even while no data does.
            sources.FindAll(HasNoRows).ForEach(Release);
            sources.RemoveAll(HasNoRows);
            Volatile.Write(ref _bytes, sources.Sum(static source => source.Length));
        }

        var files = new List<PartFile>();
        var identified = sources.Select(source => (Source: source, Id: IsTableFile(source) ? IdOf(source) : null));

        // In a directory, copy CURRENT first. Hard links keep their files' old times, so without a new file another cluster's purge would
        // take this part for abandoned. Reused files come next, and are released before the long uploads begin.
        var ordered = identified.OrderByDescending(one => tables is LinkedFiles && one.Source.Name == "CURRENT")
            .ThenBy(one => one.Id is null || tables.ChecksumOf(one.Id) is null);
        foreach (var (source, id) in ordered)
        {
            var rows = source.Rows is null ? null : FileRows.Of(source.Rows);
            files.Add(await CopyAsync(source, id, tables, cancellationToken) with { Rows = rows });
            Release(source);
        }

        return files;

        static bool HasNoRows(CheckpointFile file) => IsTableFile(file) && file.Rows is null;
    }

    private async Task<PartFile> CopyAsync(CheckpointFile source, string? id, ITableFiles tables, CancellationToken cancellationToken)
    {
        await using var content = disk.OpenFile(source.Path);
        var checksum = (id is null ? null : tables.ChecksumOf(id)) ?? await ChecksumAsync(content, cancellationToken);
        var file = new PartFile(source.Name, source.Length, checksum, id);
        if (id is not null && await tables.TryReuseAsync(file, source.Path, cancellationToken))
        {
            Interlocked.Add(ref _bytesReused, file.Length);
            return file;
        }

        content.Position = 0;
        await (id is null
            ? Store.PutAsync($"{BackupLayout.Store(_folder)}/{file.Name}", content, Sent, cancellationToken)
            : tables.AddAsync(file, content, Sent, cancellationToken));
        return file;
    }

    private static async Task<string> ChecksumAsync(Stream content, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var piece = MemoryPool<byte>.Shared.Rent(PieceBytes);
        while (await content.ReadAsync(piece.Memory, cancellationToken) is > 0 and var length)
        {
            hash.AppendData(piece.Memory.Span[..length]);
        }

        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    /// <summary>
    /// Checks that all the part's files are still stored. An upload can take hours, during which a script or a lifecycle rule may delete
    /// its first files.
    /// </summary>
    private async Task CheckStoredAsync(PartDescription description, CancellationToken cancellationToken)
    {
        var own = await Store.ListAsync(_folder, cancellationToken);
        var pooled = description.Pooled ? await Store.ListAsync(BackupLayout.Pool(node), cancellationToken) : [];
        var needed = description.Files!.Select(file => description.KeyOf(_folder, file));
        if (needed.Except(own.Concat(pooled).Select(static one => one.Key)).FirstOrDefault() is { } missing)
        {
            throw new BackupException($"{Store.Address}/{missing} was deleted during the backup");
        }
    }

    private async Task WriteAsync(string key, byte[] content, CancellationToken cancellationToken)
    {
        await Store.WriteAsync(key, content, cancellationToken);
        Sent(content.Length);
    }

    private void Sent(long bytes) => Interlocked.Add(ref _bytesCopied, bytes);
}
