using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Host.Backups;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Storage.Rocks;

namespace Coterie.Backups.Catalog;

/// <summary>The content of <c>backup.json</c>, which is written after all other objects of a part.</summary>
/// <param name="Version">The version of this file format.</param>
/// <param name="Backup">The backup's name.</param>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Node">The id of the node that wrote the part.</param>
/// <param name="Taken">When the store was copied, by the node's clock.</param>
/// <param name="FirstVersion">The first released version that can read the part, or null if the writer did not know it.</param>
/// <param name="Nodes">The CQL addresses of the cluster's members, keyed by node id.</param>
/// <param name="Restoring">The ids of tables still being restored when the part was started. The saved metadata is slightly newer.</param>
/// <param name="Files">The files of the store. Null before version 0.11.0, whose parts have neither checksums nor roles.</param>
/// <param name="Pooled">Whether the table files are in the node's pool instead of the part's own folder.</param>
/// <param name="StampCeilings">The timestamp ceilings of leaderless tables by storage id, in microseconds. Null below level 11.</param>
internal sealed record PartDescription(
    int Version,
    string Backup,
    string Cluster,
    string ClusterName,
    string Node,
    DateTimeOffset Taken,
    long Epoch,
    int FormatLevel,
    string? FirstVersion,
    IReadOnlyDictionary<string, string> Nodes,
    IReadOnlyList<LackingRange> Lacks,
    IReadOnlyList<Guid>? Restoring = null,
    IReadOnlyList<PartFile>? Files = null,
    bool Pooled = false,
    string? MetadataSha256 = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyDictionary<uint, long>? StampCeilings = null)
{
    public const int NewestVersion = 1;

    /// <summary>The checksum of the object that this was read from.</summary>
    internal string Checksum { get; private init; } = "";

    /// <param name="before">The metadata before the store was copied.</param>
    public static PartDescription Of(
        string backup, NodeId node, ClusterMetadata before, ClusterMetadata metadata, DateTimeOffset taken,
        List<LackingRange> lacks) => new(
        NewestVersion,
        backup,
        metadata.ClusterId.ToString(),
        metadata.ClusterName,
        node.ToString(),
        taken,
        metadata.Epoch.Value,
        metadata.FormatLevel.Number,
        metadata.FormatLevel.FirstVersion,
        metadata.Nodes.Values.ToDictionary(static one => one.Id.ToString(), static one => one.CqlAddress.ToString()),
        lacks,
        [.. RestoreMark.TablesOf(metadata).Where(table => RestoreMark.WasUnfinished(table, before)).Select(static table => table.Id)]);

    /// <exception cref="JsonException">The content is damaged.</exception>
    public static PartDescription Decode(byte[] content)
    {
        var description = JsonSerializer.Deserialize(content, PartJson.Default.PartDescription) ?? throw new JsonException("it is empty");
        if (description is not { Files: null, MetadataSha256: null } && !CheckedJson.IsIntact(content))
        {
            throw new JsonException("its checksum is wrong");
        }

        // A restore creates files with these names.
        return description.Files?.All(static file => SnapshotName.IsValid(file.Name)) == false
            ? throw new JsonException("it has an invalid file name")
            : description with { Checksum = CheckedJson.ChecksumOf(content) };
    }

    /// <param name="part">The part's folder.</param>
    public string KeyOf(string part, PartFile file) =>
        Pooled && file.Id is not null ? BackupLayout.Pooled(Node, file) : $"{BackupLayout.Store(part)}/{file.Name}";

    public byte[] Encode() => CheckedJson.Encode(this, PartJson.Default.PartDescription);
}

/// <summary>A file of a part's store.</summary>
/// <param name="Id">Identifies a table file without reading all of it. Null for other files, which can change.</param>
/// <param name="Rows">Null unless this is a table file with rows.</param>
internal sealed record PartFile(string Name, long Length, string Sha256, string? Id = null, FileRows? Rows = null);

/// <summary>A table file's level, and the storage ids and tokens of its first and last keys. Partition keys are left out.</summary>
internal sealed record FileRows(int Level, uint FirstTable, long FirstToken, uint LastTable, long LastToken)
{
    public static FileRows Of(RowFileBounds file)
    {
        // Pad the bounds with zeros, because the bound of a range deletion can be shorter than a key.
        byte[] first = [.. file.First.Span, .. new byte[DataKey.TokenStartBytes]];
        byte[] last = [.. file.Last.Span, .. new byte[DataKey.TokenStartBytes]];
        return new FileRows(
            file.Level, DataKey.TableOf(first).Value, DataKey.TokenOf(first).Value, DataKey.TableOf(last).Value,
            DataKey.TokenOf(last).Value);
    }
}
