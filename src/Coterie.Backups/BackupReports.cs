using System.Text.Json.Serialization;

// These types were released in this namespace, so they keep it. Coterie.Host forwards them.
namespace Coterie.Host.Backups;

/// <summary>A request to back up the cluster.</summary>
/// <param name="To"><c>s3://bucket/prefix</c>, or a directory, which each node resolves on its own machine. Empty for <c>Backup:To</c>.</param>
/// <param name="Keep">How many complete manual backups remain if this one is complete. Null keeps all.</param>
public sealed record BackupRequest(string To, string Name, int? Keep = null);

/// <summary>The id with which to poll a backup or restore that has started.</summary>
public sealed record RunBegun(string Id);

/// <param name="Gaps">The ranges for which the backup includes too few replicas. Known only when the backup has ended.</param>
public sealed record BackupProgress(string Name, bool Done, IReadOnlyList<NodeBackup> Nodes, IReadOnlyList<RangeGap> Gaps)
{
    /// <summary>The data centres whose writes at LOCAL_QUORUM a complete backup may lack; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? MissingDatacenters { get; init; }

    /// <summary>The only data centre that takes part; null if all do. A complete backup then has its writes at LOCAL_QUORUM.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Datacenter { get; init; }
}

/// <param name="Node">The node's CQL address.</param>
/// <param name="Done">True once the node's part is written or has failed.</param>
/// <param name="Problem">Why the part failed or older parts could not be removed. Null if nothing failed.</param>
/// <param name="BytesLinked">The size of the linked or reused files, which take no extra space.</param>
/// <param name="BytesCopied">The size of the copied files.</param>
public sealed record NodeBackup(string Node, bool Done, string? Problem, long BytesLinked, long BytesCopied)
{
    /// <summary>The size of the whole part. Reported only for buckets, because commands before 0.11.0 refuse unknown members.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Bytes { get; init; }
}

/// <summary>A token range (After, End] for which the backup may be missing data.</summary>
/// <param name="Table">The table, or null for all tables of the keyspace.</param>
/// <param name="Missing">The CQL addresses of the replicas whose rows for this range are missing.</param>
public sealed record RangeGap(string Keyspace, string? Table, long After, long End, IReadOnlyList<string> Missing);

/// <summary>A node's progress in writing its part of a backup.</summary>
/// <param name="Problem">Why the part could not be written, or null if nothing has failed.</param>
/// <param name="Lacks">The ranges that the part may be missing data for. Known only when it is done.</param>
public sealed record PartProgress(bool Done, string? Problem, long BytesLinked, long BytesCopied, IReadOnlyList<LackingRange> Lacks)
{
    /// <summary>See <see cref="NodeBackup.Bytes"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Bytes { get; init; }
}

/// <summary>A token range (After, End] for which a node's part may be missing data, although the node is a replica.</summary>
/// <param name="Table">The table, or null for all tables of the keyspace.</param>
public sealed record LackingRange(string Keyspace, string? Table, long After, long End)
{
    /// <summary>
    /// The index of the last Raft entry that the part has for this range. It is set only in the backup of a data centre that is cut off
    /// from the Raft group's majority. Only later writes are missing then, so the range counts as present.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? LastEntry { get; init; }

    /// <summary>Whether this range includes the table's token, and so makes the part unusable for that token.</summary>
    public bool Has(string keyspace, string table, Token token) => LastEntry is null && Covers(keyspace, table, token);

    internal bool Covers(string keyspace, string table, Token token) =>
        Keyspace == keyspace && (Table is null || Table == table) && token.Value > After && token.Value <= End;
}

/// <summary>A request to restore tables from a backup.</summary>
/// <param name="From">The address of a backup, or of several, of which the latest is used.</param>
/// <param name="Tables">The tables to restore, each as <c>keyspace.table</c>, or as a keyspace for all of its. Empty for all.</param>
/// <param name="As">A new name, if a single table is restored. Null keeps its name.</param>
/// <param name="Replace">True to replace existing tables of the same names.</param>
/// <param name="Incomplete">True to restore the available data even if some is missing.</param>
public sealed record RestoreRequest(string From, IReadOnlyList<string> Tables, string? As = null, bool Replace = false, bool Incomplete = false)
{
    /// <summary>Chooses the last complete backup that ended before this time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? At { get; init; }

    /// <summary>True to restore roles, their permissions and their access keys after the tables.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Roles { get; init; }

    /// <summary>With <see cref="Roles"/>, leaves out the tables.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WithoutTables { get; init; }

    /// <summary>With <see cref="Roles"/>, leaves out the access keys.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WithoutKeys { get; init; }
}

/// <param name="Backup">The backup's name.</param>
/// <param name="Failure">Why the restore failed, or null if it has not.</param>
/// <param name="Tables">The progress of the tables that still had to be restored.</param>
/// <param name="Notes">Notes on results that the operator may not expect.</param>
public sealed record RestoreProgress(string Backup, bool Done, string? Failure, IReadOnlyList<TableProgress> Tables, IReadOnlyList<string> Notes);

/// <param name="Table">The target table, as <c>keyspace.table</c>.</param>
/// <param name="Fraction">The fraction of the table's token range that has been restored.</param>
public sealed record TableProgress(string Table, long Rows, double Fraction, bool Done);

/// <summary>The JSON context for backups. Parsing is strict, so that no option is silently ignored.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(BackupRequest))]
[JsonSerializable(typeof(BackupProgress))]
[JsonSerializable(typeof(RestoreRequest))]
[JsonSerializable(typeof(RestoreProgress))]
[JsonSerializable(typeof(RunBegun))]
[JsonSerializable(typeof(PartProgress))]
public sealed partial class BackupJson : JsonSerializerContext;
