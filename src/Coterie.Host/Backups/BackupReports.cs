using System.Text.Json.Serialization;

namespace Coterie.Host.Backups;

/// <summary>Asks for a backup of the cluster.</summary>
/// <param name="To">A directory that each node finds on its own machine.</param>
/// <param name="Name">What to call it.</param>
/// <param name="Keep">So many stay on each node, if this one is whole; null: all.</param>
public sealed record BackupRequest(string To, string Name, int? Keep = null);

/// <summary>What was begun: asked about under this id.</summary>
public sealed record RunBegun(string Id);

/// <param name="Done">It has ended.</param>
/// <param name="Gaps">Ranges of which too few replicas have a part. Known in the end.</param>
public sealed record BackupProgress(string Name, bool Done, IReadOnlyList<NodeBackup> Nodes, IReadOnlyList<RangeGap> Gaps);

/// <param name="Node">CQL address.</param>
/// <param name="Done">The node's part is there, or will not be.</param>
/// <param name="Problem">Why it is not there, or why older ones still are; null: none.</param>
/// <param name="BytesLinked">Of files that take no space of their own.</param>
/// <param name="BytesCopied">Of the others.</param>
public sealed record NodeBackup(string Node, bool Done, string? Problem, long BytesLinked, long BytesCopied);

/// <summary>The tokens above one and up to another, of which something may be missing.</summary>
/// <param name="Table">Null: all tables of the keyspace.</param>
/// <param name="Missing">The CQL addresses of the replicas whose rows of it are not there.</param>
public sealed record RangeGap(string Keyspace, string? Table, long After, long End, IReadOnlyList<string> Missing);

/// <summary>Asks for tables out of a backup.</summary>
/// <param name="From">The backup's directory, or the one that has it and others: then the latest.</param>
/// <param name="Tables">Each as <c>keyspace.table</c>; none: all.</param>
/// <param name="As">The name that the table gets, if there is one; null: its own.</param>
/// <param name="Replace">The tables take the place of those that have their names.</param>
/// <param name="Incomplete">What is there is restored, although something is missing.</param>
public sealed record RestoreRequest(string From, IReadOnlyList<string> Tables, string? As = null, bool Replace = false, bool Incomplete = false);

/// <param name="Backup">Its name.</param>
/// <param name="Done">It has ended.</param>
/// <param name="Failure">Why it could not be done; null: nothing has failed.</param>
/// <param name="Tables">Those that are left to do.</param>
/// <param name="Notes">What the operator may not expect, in words.</param>
public sealed record RestoreProgress(string Backup, bool Done, string? Failure, IReadOnlyList<TableProgress> Tables, IReadOnlyList<string> Notes);

/// <param name="Table">As <c>keyspace.table</c>: where the rows go.</param>
/// <param name="Fraction">Of its tokens.</param>
public sealed record TableProgress(string Table, long Rows, double Fraction, bool Done);

/// <summary>The JSON of backups: what is asked for must be understood whole.</summary>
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
