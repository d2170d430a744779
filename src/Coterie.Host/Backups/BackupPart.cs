using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Storage.Files;

namespace Coterie.Host.Backups;

/// <summary>How far a node is with its part.</summary>
/// <param name="Problem">Why there is none; null: nothing is in the way.</param>
/// <param name="Lacks">Known in the end.</param>
public sealed record PartProgress(bool Done, string? Problem, long BytesLinked, long BytesCopied, IReadOnlyList<LackingRange> Lacks);

/// <summary>The tokens above one and up to another of which a node's part may lack something, although the node is a replica.</summary>
/// <param name="Table">Null: all tables of the keyspace.</param>
public sealed record LackingRange(string Keyspace, string? Table, long After, long End)
{
    public bool Has(string keyspace, string table, Token token) =>
        Keyspace == keyspace && (Table is null || Table == table) && token.Value > After && token.Value <= End;
}

/// <summary>What stands beside the store of a part, as <c>backup.json</c>.</summary>
/// <param name="Version">Of this form.</param>
/// <param name="Backup">Its name.</param>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Node">Whose part it is.</param>
/// <param name="Taken">When the store was as it is here, by the node's clock.</param>
/// <param name="Epoch">Of the metadata.</param>
/// <param name="FormatLevel">Of the cluster.</param>
/// <param name="FirstVersion">The first released version that reads it; null: not known to the one that wrote it.</param>
/// <param name="Nodes">The members of the cluster: CQL addresses by id.</param>
/// <param name="Restoring">The ids of tables that a restore had not finished when the part was begun. The metadata is from a moment later.</param>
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

/// <summary>What one node has put into a backup: its store as it was, closed, with what there is to know of it.</summary>
/// <param name="Path">The part's directory.</param>
/// <param name="Metadata">As the node had it.</param>
internal sealed record BackupPart(string Path, NodeId Node, PartDescription Description, ClusterMetadata Metadata)
{
    public const string DescriptionName = "backup.json";

    private const string MetadataName = "metadata";
    private const string StoreName = "store";
    private const int Version = 1;

    /// <summary>By whom ranges were kept when it was made.</summary>
    public KeptRanges Kept { get; } = new(Metadata);

    public string StorePath => StoreIn(Path);

    public static string StoreIn(string path) => System.IO.Path.Combine(path, StoreName);

    /// <summary>Whether the node's rows of the token are those of a replica, with all that it was told is written. What it has beside them may be long deleted.</summary>
    public bool IsWhole(string keyspace, string table, Token token) =>
        Kept.Has(Node, keyspace, token) && !Description.Lacks.Any(lacking => lacking.Has(keyspace, table, token));

    /// <summary>Whether it may lack rows that a restore was yet to write into the table.</summary>
    public bool IsBeforeRestored(TableSchema table) => Description.Restoring?.Contains(table.Id) == true || RestoreMark.WasUnfinished(table, Metadata);

    /// <summary>Everything beside the store, durably. Roles stay out of it: a table is restored without those who may read it.</summary>
    /// <param name="before">The metadata before the store was copied.</param>
    /// <exception cref="IOException">It cannot be written.</exception>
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

    /// <exception cref="BackupException">It is damaged, or of a later version.</exception>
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

    /// <exception cref="BackupException">It is damaged.</exception>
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

/// <summary>Something about a backup is not as it must be; the message is for who asked.</summary>
internal sealed class BackupException(string message) : Exception(message);

/// <summary>Later versions may say more.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PartDescription))]
internal sealed partial class PartJson : JsonSerializerContext;
