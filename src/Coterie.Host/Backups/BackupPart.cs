using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Storage.Files;

namespace Coterie.Host.Backups;

/// <summary>A node's progress in writing its part of a backup.</summary>
/// <param name="Problem">Why the part could not be written, or null if nothing has failed.</param>
/// <param name="Lacks">The ranges that the part may be missing data for. Known only when it is done.</param>
public sealed record PartProgress(bool Done, string? Problem, long BytesLinked, long BytesCopied, IReadOnlyList<LackingRange> Lacks);

/// <summary>A token range (After, End] for which a node's part may be missing data, although the node is a replica.</summary>
/// <param name="Table">The table, or null for all tables of the keyspace.</param>
public sealed record LackingRange(string Keyspace, string? Table, long After, long End)
{
    public bool Has(string keyspace, string table, Token token) =>
        Keyspace == keyspace && (Table is null || Table == table) && token.Value > After && token.Value <= End;
}

/// <summary>The content of <c>backup.json</c>, which is stored next to a part's store.</summary>
/// <param name="Version">The version of this file format.</param>
/// <param name="Backup">The backup's name.</param>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Node">The id of the node that wrote the part.</param>
/// <param name="Taken">When the store was copied, by the node's clock.</param>
/// <param name="FirstVersion">The first released version that can read the part, or null if the writer did not know it.</param>
/// <param name="Nodes">The CQL addresses of the cluster's members, keyed by node id.</param>
/// <param name="Restoring">The ids of tables still being restored when the part was started. The saved metadata is slightly newer.</param>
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
    IReadOnlyList<Guid>? Restoring = null);

/// <summary>One node's part of a backup: a closed copy of its store, with its description and metadata.</summary>
/// <param name="Path">The part's directory.</param>
/// <param name="Metadata">The cluster metadata that the node had at the time.</param>
internal sealed record BackupPart(string Path, NodeId Node, PartDescription Description, ClusterMetadata Metadata)
{
    public const string DescriptionName = "backup.json";

    private const string MetadataName = "metadata";
    private const string StoreName = "store";
    private const int Version = 1;

    /// <summary>The replica placement when the part was written.</summary>
    public BackupPlacement Kept { get; } = new(Metadata);

    public string StorePath => StoreIn(Path);

    public static string StoreIn(string path) => System.IO.Path.Combine(path, StoreName);

    /// <summary>Whether this part has the table's complete data at the token: its node was a replica of the token, and did not list the range as lacking. Rows
    /// that the part has at other tokens may be stale, or deleted long ago.</summary>
    public bool IsWhole(string keyspace, string table, Token token) =>
        Kept.Has(Node, keyspace, token) && !Description.Lacks.Any(lacking => lacking.Has(keyspace, table, token));

    /// <summary>Whether the part may be missing rows that an unfinished restore had yet to write to the table.</summary>
    public bool IsBeforeRestored(TableSchema table) => Description.Restoring?.Contains(table.Id) == true || RestoreMark.WasUnfinished(table, Metadata);

    /// <summary>Durably writes the description and metadata. Roles are omitted: tables are restored without their permissions.</summary>
    /// <param name="before">The metadata before the store was copied.</param>
    /// <exception cref="IOException">The files cannot be written.</exception>
    public static void Describe(string path, string backup, NodeId node, ClusterMetadata before, ClusterMetadata metadata, DateTimeOffset taken, IReadOnlyList<LackingRange> lacks)
    {
        var description = new PartDescription(
            Version,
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
        DurableFile.Write(System.IO.Path.Combine(path, MetadataName), MetadataCodec.Encode(metadata with { Roles = metadata.Roles.Clear() }));
        DurableFile.Write(System.IO.Path.Combine(path, DescriptionName), JsonSerializer.SerializeToUtf8Bytes(description, PartJson.Default.PartDescription));
    }

    /// <exception cref="BackupException">The part is damaged, or was written by a later version.</exception>
    public static BackupPart Read(string path)
    {
        var description = DescriptionOf(path);
        if (description.Version > Version || description.FormatLevel > Model.Formats.FormatLevel.Newest.Number)
        {
            throw new BackupException($"{path} was written by a later version of Coterie: reading it needs {description.FirstVersion ?? "a newer version"}");
        }

        try
        {
            var metadata = MetadataCodec.DecodeMetadata(File.ReadAllBytes(System.IO.Path.Combine(path, MetadataName)));
            return new BackupPart(path, new NodeId(Guid.Parse(description.Node)), description, metadata);
        }
        catch (Exception exception) when (exception is MalformedDataException or FormatException or IOException or UnauthorizedAccessException)
        {
            throw new BackupException($"{path} cannot be read: {exception.Message}");
        }
    }

    /// <exception cref="BackupException">The description is damaged.</exception>
    public static PartDescription DescriptionOf(string path)
    {
        var file = System.IO.Path.Combine(path, DescriptionName);
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(file), PartJson.Default.PartDescription) ?? throw new JsonException("it is empty");
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new BackupException($"{file} cannot be read: {exception.Message}");
        }
    }
}

/// <summary>A backup or restore failed. The message is meant for the operator.</summary>
internal sealed class BackupException(string message) : Exception(message);

/// <summary>The JSON context for <c>backup.json</c>. Unknown members are ignored, because later versions may add some.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PartDescription))]
internal sealed partial class PartJson : JsonSerializerContext;
