using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;
using Coterie.Backups.Stores;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Backups.Catalog;

/// <summary>One node's part of a backup: a closed copy of its store, with its description and metadata.</summary>
/// <param name="Folder">The part's folder in <paramref name="Store"/>.</param>
/// <param name="Metadata">The cluster metadata that the node had at the time.</param>
internal sealed record BackupPart(IObjectStore Store, string Folder, NodeId Node, PartDescription Description, ClusterMetadata Metadata)
{
    private const int PieceBytes = 256 * 1024;

    /// <summary>The replica placement when the part was written.</summary>
    public BackupPlacement Kept => field ??= new(Metadata, Manifest?.Datacenter);

    /// <summary>The manifest of the part's backup, if it has one.</summary>
    public BackupManifest? Manifest { get; init; }

    /// <summary>The folder of the part's backup.</summary>
    public string BackupFolder => Folder[..Folder.LastIndexOf('/')];

    /// <summary>The directory in which the store can be opened, or null if its files must be fetched.</summary>
    public string? LocalStorePath => Store is ILocalStore local && !Description.Pooled ? local.PathOf(BackupLayout.Store(Folder)) : null;

    /// <summary>Whether this part has the table's complete data at the token: its node was a replica of the token, and did not list the range as lacking. Rows
    /// that the part has at other tokens may be stale, or deleted long ago.</summary>
    /// <remarks>A keyspace that the node did not know yet was created during the backup, and so had no rows when that began.</remarks>
    public bool IsWhole(string keyspace, string table, Token token) =>
        (Kept.Has(Node, keyspace, token) || !Metadata.Keyspaces.ContainsKey(keyspace))
        && !Description.Lacks.Any(lacking => lacking.Has(keyspace, table, token));

    /// <summary>
    /// Returns the index of the part's last Raft entry for a token, or <c>long.MaxValue</c> if the part has all committed entries.
    /// </summary>
    public long LastEntryAt(TableSchema table, Token token) =>
        Description.Lacks.FirstOrDefault(lacking => lacking.Covers(table.Keyspace, table.Name, token))?.LastEntry ?? long.MaxValue;

    /// <summary>Whether the part may be missing rows that an unfinished restore had yet to write to the table.</summary>
    public bool IsBeforeRestored(TableSchema table) => Description.Restoring?.Contains(table.Id) == true || RestoreMark.WasUnfinished(table, Metadata);

    public string KeyOf(PartFile file) => Description.KeyOf(Folder, file);

    /// <summary>
    /// Returns a string that is equal for the same stored file in different backups. In a directory, backups share files as hard links,
    /// which are recognized by their checksum and modification time.
    /// </summary>
    public string IdentityOf(PartFile file) => Store is ILocalStore local && file.Id is not null
        ? $"{Node} {file.Sha256} {File.GetLastWriteTimeUtc(local.PathOf(KeyOf(file))).Ticks}"
        : KeyOf(file);

    /// <summary>Copies one of the part's files, and checks it.</summary>
    /// <exception cref="DamagedBackupException">The object is missing or damaged. The destination may have some of it.</exception>
    /// <exception cref="IOException">The store or the destination failed.</exception>
    public async Task CopyAsync(PartFile file, Stream destination, Action<long>? copied, CancellationToken cancellationToken)
    {
        var name = $"{Store.Address}/{KeyOf(file)}";
        await using var source = await Store.OpenAsync(KeyOf(file), cancellationToken)
            ?? throw new DamagedBackupException($"{name} is missing");
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var piece = MemoryPool<byte>.Shared.Rent(PieceBytes);
        var left = file.Length;
        while (left >= 0 && await source.ReadAsync(piece.Memory, cancellationToken) is > 0 and var length)
        {
            left -= length;
            hash.AppendData(piece.Memory.Span[..length]);
            await destination.WriteAsync(piece.Memory[..length], cancellationToken);
            copied?.Invoke(length);
        }

        if (left != 0 || Convert.ToHexStringLower(hash.GetCurrentHash()) != file.Sha256)
        {
            throw new DamagedBackupException($"{name} is damaged: its {(left != 0 ? "length" : "checksum")} is wrong");
        }
    }

    /// <returns>Null if the folder has no finished part.</returns>
    /// <exception cref="BackupException">The part is damaged, or was written by a later version.</exception>
    public static async Task<BackupPart?> ReadAsync(IObjectStore store, string folder, CancellationToken cancellationToken)
    {
        if (await ReadDescriptionAsync(store, folder, cancellationToken) is not { } description)
        {
            return null;
        }

        if (description.Version > PartDescription.NewestVersion || description.FormatLevel > FormatLevel.Newest.Number)
        {
            throw new BackupException($"{store.Address}/{folder} was written by a later version of Coterie: "
                + $"reading it needs {description.FirstVersion ?? "a newer version"}");
        }

        var name = $"{store.Address}/{BackupLayout.Metadata(folder)}";
        var metadata = await store.ReadAsync(BackupLayout.Metadata(folder), cancellationToken)
            ?? throw new DamagedBackupException($"{name} is missing");
        if (description.MetadataSha256 is { } checksum && checksum != CheckedJson.ChecksumOf(metadata))
        {
            throw new DamagedBackupException($"{name} is damaged: its checksum is wrong");
        }

        try
        {
            var node = new NodeId(Guid.Parse(description.Node));
            return new BackupPart(store, folder, node, description, MetadataCodec.DecodeMetadata(metadata));
        }
        catch (Exception exception) when (exception is MalformedDataException or FormatException)
        {
            throw new DamagedBackupException($"{store.Address}/{folder} cannot be read: {exception.Message}");
        }
    }

    /// <returns>Null if the folder has no finished part.</returns>
    /// <exception cref="DamagedBackupException">The description is damaged.</exception>
    public static async Task<PartDescription?> ReadDescriptionAsync(IObjectStore store, string folder, CancellationToken cancellationToken)
    {
        var key = BackupLayout.Description(folder);
        try
        {
            return await store.ReadAsync(key, cancellationToken) is { } content ? PartDescription.Decode(content) : null;
        }
        catch (JsonException exception)
        {
            throw new DamagedBackupException($"{store.Address}/{key} cannot be read: {exception.Message}");
        }
    }
}
