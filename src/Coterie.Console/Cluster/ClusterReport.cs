using System.Text.Json.Serialization;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;

namespace Coterie.WebConsole.Cluster;

/// <summary>The state of the cluster at one moment, combined from the reports of all nodes.</summary>
/// <param name="Cluster">The cluster's name; null if no node has replied yet.</param>
/// <param name="Sentence">A health summary for display.</param>
/// <param name="Calm">Whether every node replies, is healthy and sees all others as up.</param>
/// <param name="NotAsked">The number of nodes that were not polled because of the node limit.</param>
/// <param name="Views">Each node's view of which nodes are up.</param>
/// <param name="Groups">The number of Raft groups of leader-based keyspaces.</param>
/// <param name="GroupsLed">The number of Raft groups that have a leader.</param>
/// <param name="Tables">The repair status of the tables, worst first, up to a limit.</param>
/// <param name="TablesTotal">The number of tables, including unlisted ones.</param>
/// <param name="TablesUnknown">The number of tables whose bound is unknown.</param>
/// <param name="Rings">One token ring for each data centre.</param>
public sealed record ClusterReport(
    string? Cluster,
    long? Epoch,
    string Sentence,
    bool Calm,
    int NotAsked,
    IReadOnlyList<ClusterNode> Nodes,
    IReadOnlyList<NodeView> Views,
    IReadOnlyList<HintLine> Hints,
    int Groups,
    int GroupsLed,
    IReadOnlyList<TableLine> Tables,
    int TablesTotal,
    int TablesUnknown,
    IReadOnlyList<Ring> Rings)
{
    /// <summary>The progress of range movement between nodes, for display; null if no range is moving.</summary>
    public string? Moving { get; init; }

    /// <summary>The findings, with outages first. Empty for a healthy cluster.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>Sentences that say which consistency levels still work in each keyspace. Empty unless a member is missing.</summary>
    public IReadOnlyList<string> StillWorks { get; init; } = [];

    /// <summary>For each keyspace, the share of its keys that can be written and read at each level. Empty if that is unknown.</summary>
    [JsonInclude]
    internal IReadOnlyList<KeyspaceAvailability> Availability { get; init; } = [];

    /// <summary>The weak points of the cluster's layout, which a healthy cluster can have too.</summary>
    public IReadOnlyList<Finding> Advice { get; init; } = [];

    /// <summary>The requests to all nodes together; null until two polls are known.</summary>
    public ClientFigures? Clients { get; init; }

    /// <summary>The latest complete backup; null if no node has an address for backups or knows of one.</summary>
    public BackupReport? Backup { get; init; }

    /// <summary>The tables that have a feed, first those with a processor that is behind.</summary>
    public IReadOnlyList<FeedLine> Feeds { get; init; } = [];

    /// <summary>Whether all lease tables could be read, so that <see cref="Feeds"/> has all processors.</summary>
    public bool ProcessorsKnown { get; init; }
}

/// <summary>The clients' requests since the previous poll.</summary>
public sealed record ClientFigures(double RequestsPerSecond, double? ErrorsPerSecond, Latency? Reads, Latency? Writes);

public sealed record FeedLine(string Keyspace, string Table, IReadOnlyList<ProcessorReport> Processors);

/// <summary>
/// A node and the figures it reports, which are null if it does not reply. Rates and latencies cover the time since the previous poll, and
/// are null until known.
/// </summary>
/// <param name="Problem">Why the node does not reply; null if it does.</param>
/// <param name="Number">The node's zero-based index, which selects its colour.</param>
/// <param name="Ownership">The fraction of its data centre's tokens for which it is the first replica; null if the ring is unknown.</param>
public sealed record ClusterNode(
    string Name,
    string? Id,
    int Number,
    string? Datacenter,
    string? Rack,
    string? CqlAddress,
    string AdminAddress,
    string? Problem,
    bool Ready,
    double? UptimeSeconds,
    long? LoadBytes,
    double? RequestsPerSecond,
    Latency? Reads,
    Latency? Writes,
    int GroupsLed,
    double? Ownership,
    IReadOnlyList<string>? Tokens)
{
    public bool Answers => Problem is null;

    /// <summary>The node's membership state: "member", "joining" or "leaving".</summary>
    public string Membership { get; init; } = Host.Admin.Membership.Member;

    /// <summary>The name of the node's machine. Null unless some machine has several nodes.</summary>
    public string? Machine { get; init; }

    /// <summary>The reasons not to stop all nodes of <see cref="Machine"/> now; null if that is not known.</summary>
    public IReadOnlyList<Finding>? MachineStopFindings { get; init; }

    /// <summary>Whether the node takes requests but sees no majority. It is not <see cref="Ready"/> then, but lower levels work.</summary>
    public bool ServesWithoutMajority { get; init; }

    /// <summary>The node's version; null if it does not reply, or runs 0.11.0 or older.</summary>
    public string? Version { get; init; }

    /// <summary>The state of the node's disk: "running low", "nearly full" or "full"; null if the disk has room.</summary>
    public string? Disk { get; init; }

    /// <summary>The free space on the node's disk; null if it is unknown.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The size of the node's disk; null if it is unknown.</summary>
    public long? DiskBytes { get; init; }

    /// <summary>Whether the lack of space affects the node. A disk that is only running low does not yet.</summary>
    internal bool IsShortOfSpace => Disk is not (null or DiskState.Low);

    /// <summary>The causes of the node's sickness, such as "slow disk". If the node does not reply, they come from its peers.</summary>
    public IReadOnlyList<string> Sickness { get; init; } = [];

    /// <summary>The rate of requests that the node answered with an error.</summary>
    public double? ErrorsPerSecond { get; init; }

    /// <summary>The reasons not to stop the node now: empty if that is safe, null if it is no member or some nodes were not polled.</summary>
    public IReadOnlyList<Finding>? StopFindings { get; init; }
}

/// <summary>The rate and latency of the requests that completed since the previous poll.</summary>
/// <param name="P50Ms">Null if no request completed.</param>
public sealed record Latency(double PerSecond, double? P50Ms, double? P99Ms);

/// <summary>One node's view of the liveness of every node, in node order.</summary>
public sealed record NodeView(string By, IReadOnlyList<Opinion> Of);

/// <summary>One node's view of another's liveness.</summary>
public enum Opinion
{
    /// <summary>The observing node does not reply, so its view is unknown.</summary>
    Silent,
    Up,
    Down,

    /// <summary>The observing node does not know the other node.</summary>
    Unknown,
}

/// <summary>The pending hints for one node.</summary>
/// <param name="For">The node that missed the writes.</param>
/// <param name="At">The nodes that store the hints.</param>
public sealed record HintLine(string For, IReadOnlyList<string> At, long Count, long Bytes, double OldestSeconds);

/// <param name="SecondsStale">The greatest bound of the nodes that have answered. Null if one is unknown, or there is none.</param>
/// <param name="Regions">The bound in each region, with those of its nodes.</param>
/// <param name="Failure">The error of the last failed comparison; null if none failed.</param>
public sealed record TableLine(string Keyspace, string Table, double? SecondsStale, IReadOnlyList<RegionBound> Regions, string? Failure)
{
    /// <summary>Whether the table should have a bound, and has none.</summary>
    internal bool IsUnknown => SecondsStale is null && (Regions.Count > 0 || WhyNoPairs is null);

    /// <summary>Why the table has no pairs of replicas, as text to show in place of a time; null if it has some.</summary>
    public string? WhyNoPairs { get; init; }
}

[JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(ClusterReport))]
[JsonSerializable(typeof(KeyPlace))]
internal sealed partial class ClusterJson : JsonSerializerContext;
