using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Trees;
using Coterie.WebConsole.Query;

namespace Coterie.WebConsole.Repair;

/// <summary>The repair status of the cluster, as its nodes report it.</summary>
/// <param name="Tables">The first tables in name order, up to a limit.</param>
/// <param name="TablesTotal">The number of tables, including unlisted ones.</param>
/// <param name="Hints">The pending hints, by storing node and target node.</param>
public sealed record RepairOverview(IReadOnlyList<RepairNode> Nodes, IReadOnlyList<RepairTable> Tables, int TablesTotal, IReadOnlyList<RepairHints> Hints)
{
    public static RepairOverview Nothing { get; } = new([], [], 0, []);

    /// <summary>Returns a node's id, or an empty string if no node has that name.</summary>
    public string IdOf(string name) => Nodes.FirstOrDefault(node => node.Name == name)?.Id ?? "";

    public string NameOf(string id) => Nodes.FirstOrDefault(node => node.Id == id)?.Name ?? id;

    /// <summary>Replaces the node ids in a node's message with names.</summary>
    [return: NotNullIfNotNull(nameof(message))]
    public string? Named(string? message) =>
        message is null ? null : TablePairs.Named(message, Nodes.ToDictionary(static node => node.Id, static node => node.Name));
}

/// <param name="Answers">Whether the node replied. If not, its details come from other nodes.</param>
/// <param name="Up">Whether any node sees it as up.</param>
public sealed record RepairNode(string Id, string Name, bool Answers, bool Up);

/// <param name="Pairs">The number of replica pairs that reachable nodes compare; 0 for a table without Merkle trees.</param>
/// <param name="SecondsStale">The replicas that answer have all writes older than this; null if that is unknown for one.</param>
/// <param name="Failure">The error of the last failed comparison; null if none failed.</param>
public sealed record RepairTable(string Keyspace, string Name, int Pairs, double? SecondsStale, string? Failure)
{
    /// <summary>Why the table has no pairs of replicas, as text to show in place of a time; null if it has some.</summary>
    public string? WhyNoPairs { get; init; }

    /// <summary>The bounds of the stalest nodes that answer, and the peers that they wait for, as text.</summary>
    public string StalestNodes { get; init; } = "";
}

/// <param name="At">The node that stores the hints.</param>
/// <param name="For">The node that missed the writes.</param>
public sealed record RepairHints(string At, string For, long Count, long Bytes, double OldestSeconds);

/// <summary>The result of a repair that has compared all replicas of a table.</summary>
public sealed record RepairOutcome(long RangesCompared, long RowsRead, long RowsDifferent, long RowsSent, double Seconds);

/// <summary>The mechanism that is to repair a difference: hints, read repair or Merkle trees.</summary>
public enum RepairNet
{
    Hints,
    ReadRepair,
    Trees,
}

/// <summary>A difference between replicas that the lab has created.</summary>
/// <param name="Table">keyspace.table.</param>
/// <param name="Node">The replica that differs from the others.</param>
/// <param name="Other">One of the other replicas.</param>
/// <param name="Partition">The row's partition key in hex, for <c>/api/repair/row</c>.</param>
/// <param name="How">A description of how the difference was created, for display.</param>
public sealed record RepairDivergence(RepairNet Net, string Table, string Node, string Other, string Key, string Partition, string How)
{
    /// <summary>All replicas of the row except <see cref="Node"/>.</summary>
    public IReadOnlyList<string> Others { get; init; } = [Other];
}

/// <summary>The state of the repair lab.</summary>
/// <param name="Divergence">The last difference created; null if there is none yet.</param>
/// <param name="CanStart">Whether the differing node is dead and can be started.</param>
public sealed record RepairLabState(RepairDivergence? Divergence, bool CanStart);

/// <summary>The reason why a repair request failed.</summary>
public sealed record RepairProblem(string Problem);

/// <summary>An answer, or the reason why there is none.</summary>
internal sealed record RepairReply<T>(T? Answer, string? Problem, int Status = 200)
    where T : class
{
    public static RepairReply<T> Refused(string problem, int status) => new(null, problem, status);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(RepairOverview))]
[JsonSerializable(typeof(RepairOutcome))]
[JsonSerializable(typeof(RepairLabState))]
[JsonSerializable(typeof(RepairProblem))]
[JsonSerializable(typeof(TreeReport))]
[JsonSerializable(typeof(RowReport))]
[JsonSerializable(typeof(QueryAnswer))]
internal sealed partial class RepairPageJson : JsonSerializerContext;
