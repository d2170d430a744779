using System.Text.Json.Serialization;
using Coterie.Replica.Deletes;
using Coterie.Replica.Stores;

namespace Coterie.Host.Admin;

/// <summary>The response of <c>/api/status</c>: one node's view of itself and its peers.</summary>
/// <param name="ProcessId">The responding process's id, which lets a launcher confirm that it is the process it started.</param>
/// <param name="Ready">True if the node serves CQL and sees a majority of the nodes alive.</param>
public sealed record StatusReport(
    string Cluster, string ClusterId, long Epoch, string Node, int ProcessId, bool Ready, double UptimeSeconds, long LoadBytes, IReadOnlyList<PeerReport> Nodes)
{
    /// <summary>All tables of the cluster, each with the pairs of replicas that this node compares.</summary>
    public IReadOnlyList<TableReport> Tables { get; init; } = [];

    /// <summary>The Raft groups of leader-based keyspaces that the reporting node belongs to.</summary>
    public IReadOnlyList<GroupReport> Groups { get; init; } = [];

    /// <summary>The number of (table, replica group) pairs for which the node rejects reads while it recovers lost data.</summary>
    public int Incomplete { get; init; }

    /// <summary>The cluster's losses of copies that no operator has accepted. Null from versions up to 0.13.0.</summary>
    public IReadOnlyList<LossReport>? Losses { get; init; }

    /// <summary>Why the reporting node's damaged store is not set aside yet. Null if no damage is known.</summary>
    public string? DamagedStore { get; init; }

    /// <summary>The progress of current or imminent range movement. Null if there is none.</summary>
    public MovingReport? Moving { get; init; }

    /// <summary>Why the reporting node cannot join its cluster yet. Null if the node is already a member, or if nothing has blocked its join.</summary>
    public string? JoinObstacle { get; init; }

    /// <summary>True if the node refuses all requests because its disk is an earlier copy. See <see cref="JoinObstacle"/>.</summary>
    public bool OldDisk { get; init; }

    /// <summary>With <see cref="OldDisk"/>: Old, OldAndReplaceable, Abandoned or Disputed. Null from versions up to 0.12.0.</summary>
    public string? OldDiskKind { get; init; }

    internal bool IsAbandoned => OldDiskKind == nameof(StoreHoldKind.Abandoned);

    /// <summary>The ids of the members that remember a later state of the node's store, without proving it old.</summary>
    /// <remarks>Null from versions up to 0.12.0.</remarks>
    public IReadOnlyList<string>? DisputedWith { get; init; }

    /// <summary>The paths of earlier stores in the node's data directory. Null from versions up to 0.12.0.</summary>
    public IReadOnlyList<string>? StoresSetAside { get; init; }

    /// <summary>The files with the bytes that the node has cut from torn logs in the last day. Null from versions up to 0.13.0.</summary>
    public IReadOnlyList<string>? CutFromLogs { get; init; }

    /// <summary>The reporting node's faults: "wrong clock", "slow disk", "bad network", "too little CPU time".</summary>
    /// <remarks>Null from versions before 0.11.0.</remarks>
    public IReadOnlyList<string>? Sickness { get; init; }

    /// <summary>How far the reporting node's clock is ahead of the other nodes' clocks; negative if it is behind.</summary>
    public double ClockOffsetSeconds { get; init; }

    /// <summary>True if the clock offset is larger than NTP would ever allow.</summary>
    public bool ClockIsOff { get; init; }

    /// <summary>The number of tables whose writes the node refuses because a wrong clock has moved their floors into the future.</summary>
    public int FloorsAhead { get; init; }

    /// <summary>The cluster has several machines, but the reporting node's <c>InitialNodes</c> names only itself.</summary>
    public bool IsConfiguredAlone { get; init; }

    /// <summary>The reporting node's disk: "running low", "nearly full" or "full"; null if it has room.</summary>
    public string? Disk { get; init; }

    /// <summary>The free space on the reporting node's disk. Null if it is unknown, and from versions up to 0.11.0.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The size of the reporting node's disk. Null if it is unknown, and from versions up to 0.11.0.</summary>
    public long? DiskBytes { get; init; }

    /// <summary>The reporting node's version. Null from versions up to 0.11.0.</summary>
    public string? Version { get; init; }

    /// <summary>The reporting node's service manager: "dev", "systemd" or "kubernetes". Null if it is unknown.</summary>
    public string? RunBy { get; init; }

    /// <summary>"starting", "serving", "sick", "leaving", "held", "draining" or "stopping". Null from versions up to 0.12.0.</summary>
    public string? ServiceState { get; init; }

    /// <summary><see cref="ServiceState"/> and its reason, as they follow "this node is". Null from versions up to 0.12.0.</summary>
    public string? ServiceDescription { get; init; }

    /// <summary>Whether the node takes requests, even if it sees no majority. False from versions up to 0.11.0.</summary>
    public bool TakesRequests { get; init; }

    /// <summary>Whether the node takes requests but sees no majority, so that only lower consistency levels may work.</summary>
    internal bool ServesWithoutMajority => TakesRequests && !Ready;

    /// <summary>Why the reporting node's recent attempts to connect to peers have failed. Null from versions up to 0.11.0.</summary>
    public IReadOnlyList<ConnectFailureReport>? ConnectFailures { get; init; }

    /// <summary>How fast the node's store has grown in the last 15 minutes. Null in its first minute, and from versions up to 0.11.0.</summary>
    public double? GrowthBytesPerSecond { get; init; }

    /// <summary>The tables whose sweeps wait for members that are down. Null from versions up to 0.11.0.</summary>
    public IReadOnlyList<HeldSweepReport>? HeldSweeps { get; init; }

    /// <summary>When the reporting node's certificate or one of its issuers expires. Null if it has no certificate.</summary>
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <summary>Why the node's certificate files are unusable: they cannot be read, or are for another address. Null if neither.</summary>
    public string? CertificateProblem { get; init; }

    /// <summary>Null if the reporting node has no address for backups, and has taken part in none since it started.</summary>
    public BackupReport? Backup { get; init; }

    /// <summary>The reporting node's backlog of each change feed. Null if its version has no feeds.</summary>
    public IReadOnlyList<FeedReport>? Feeds { get; init; }

    /// <summary>Whether the node has finished starting, and has not begun to stop. Null from versions before 0.11.0.</summary>
    public bool? Serving { get; init; }

    /// <summary>True while the node recovers its Paxos state after a loss. That can outlast <see cref="Incomplete"/>.</summary>
    public bool RecoversVotes { get; init; }

    /// <summary>Whether the node has lost rows or Paxos state, and needs all its peers to get them back.</summary>
    internal bool IsRecovering => Incomplete > 0 || RecoversVotes;

    /// <summary>True while syncs or reads take over a quarter of the write timeout, even if the peers' disks are no faster.</summary>
    public bool IsDiskTooSlow { get; init; }

    /// <summary>The node's share of its machine's cores. Null in a development cluster, and from versions up to 0.11.0.</summary>
    public int? Cores { get; init; }

    /// <summary>The connected drivers that tell nodes apart by IP address alone. Null from versions up to 0.12.0.</summary>
    public IReadOnlyList<string>? DriversIgnoringPorts { get; init; }

    /// <summary>The interval of background comparisons, or 0 if they are off. Null from versions before 0.11.0.</summary>
    public double? RepairIntervalSeconds { get; init; }

    /// <summary>The requests of the latest full period of ten seconds. Null before the first, and from versions before 0.11.0.</summary>
    public RequestsReport? Requests { get; init; }
}

/// <param name="Count">The number of requests from clients.</param>
/// <param name="Failures">How many failed by the cluster's fault, by reason: Unavailable, Overloaded or Failed.</param>
public sealed record RequestsReport(long Count, IReadOnlyDictionary<string, long> Failures);

/// <summary>A cluster node as the reporting node sees it. Other nodes may see it differently.</summary>
/// <param name="Hints">The hints that the reporting node stores for that node, or null if there are none.</param>
public sealed record PeerReport(string Id, string Datacenter, string Rack, string PeerAddress, string CqlAddress, string AdminAddress, bool Up, HintsReport? Hints)
{
    /// <summary>The node's membership state: one of the constants of <see cref="Admin.Membership"/>.</summary>
    public string Membership { get; init; } = Admin.Membership.Member;

    /// <summary>True if the node was permanently removed and remains a member only until its data is re-replicated.</summary>
    public bool Removed { get; init; }

    /// <summary>The faults that the node's heartbeats report, as in <see cref="StatusReport.Sickness"/>.</summary>
    public IReadOnlyList<string>? Sickness { get; init; }

    /// <summary>The member's host name and peer port. Null if it is configured with an IP address.</summary>
    public string? Name { get; init; }

    /// <summary>The shortest form of <see cref="Name"/> that is unique in the cluster. Commands accept it.</summary>
    public string? ShortName { get; init; }

    /// <summary>The same for all nodes of a machine: the id of its first member. Null from versions up to 0.11.0.</summary>
    public string? Machine { get; init; }

    internal string MachineId => Machine ?? Id;

    /// <summary>How text refers to the member: by its short name, or else by its CQL address.</summary>
    [JsonIgnore]
    public string Label => ShortName ?? CqlAddress;

    /// <summary>False while another member has this member's address. Its peer and CQL addresses are then placeholders.</summary>
    [JsonIgnore]
    public bool HasAddress => !PeerAddress.StartsWith("0.0.0.0:", StringComparison.Ordinal);
}

/// <summary>The progress of range movement between nodes, as the reporting node sees it.</summary>
/// <param name="Step">None, Filling, Joint or Seats. None means waiting for more joins or leaves, or for an unreachable node.</param>
/// <param name="All">The number of (table, replica group) pairs that the reporting node is newly taking on.</param>
/// <param name="Ready">How many of those are ready for the next step.</param>
public sealed record MovingReport(string Step, int All, int Ready)
{
    /// <summary>The step in which leaderless ranges are in place and Raft groups are still replacing members.</summary>
    public const string Seats = "Seats";

    /// <summary>The step in which all ranges are in place, and leaving nodes hand over their hints and batches.</summary>
    internal const string Handover = "Handover";
}

/// <summary>The hints that the reporting node stores for one other node.</summary>
/// <param name="OldestSeconds">The age of the oldest hint.</param>
public sealed record HintsReport(long Count, long Bytes, double OldestSeconds);

/// <summary>The writes that the reporting node has stored and that are not in their table's change feed yet.</summary>
/// <param name="OldestSeconds">How long the oldest has waited, at most since the node's start. 0 if there are none.</param>
public sealed record FeedReport(string Keyspace, string Table, long Writes, double OldestSeconds);

/// <summary>A table in which the reporting node keeps expired or deleted data that it would otherwise have removed.</summary>
/// <param name="Awaited">The ids of the members that the sweeps wait for.</param>
public sealed record HeldSweepReport(string Keyspace, string Table, IReadOnlyList<string> Awaited)
{
    internal static HeldSweepReport Of(HeldSweep held) =>
        new(held.Keyspace, held.Table, [.. held.Awaited.Select(static node => node.ToString())]);
}

public sealed record TableReport(string Keyspace, string Table, IReadOnlyList<PairReport> Pairs)
{
    /// <summary>Whether rows have several copies, even if other nodes compare them. False from versions up to 0.11.0.</summary>
    public bool IsReplicated { get; init; }

    /// <summary>How stale this node's copy can be, for each other replica. Null from versions up to 0.13.0.</summary>
    public IReadOnlyList<BoundReport>? Bounds { get; init; }

    /// <summary>Whether Raft groups keep the table, so that it has no pairs. False from versions up to 0.11.0.</summary>
    public bool IsLeaderBased { get; init; }
}

/// <param name="Peer">The other replica's id.</param>
/// <param name="Failure">Why the last comparison failed, or null if it did not.</param>
public sealed record PairReport(string Peer, string? Failure);

/// <summary>A Raft group member's view of its own state.</summary>
/// <param name="Id">The Raft group's id, which is the same on every member.</param>
/// <param name="Members">The ids of the nodes.</param>
/// <param name="Role">Leader, Follower, Candidate or PreCandidate.</param>
/// <param name="Leader">The id of the leader known to this member, or null if it knows of none.</param>
/// <param name="Committed">Index of the last entry of the log known to be committed.</param>
/// <param name="Applied">Index of the last log entry applied to this node's tables.</param>
public sealed record GroupReport(
    string Id, IReadOnlyList<string> Members, string Role, string? Leader, long Term, long Committed, long Applied, long LogBytes,
    long LeaderChanges)
{
    /// <summary>The tables whose copies differ among the members. Only the one that compares reports any. Null before 0.12.0.</summary>
    public IReadOnlyList<string>? Differing { get; init; }
}

/// <summary>The response of <c>/api/ring</c>: which node owns which part of the token ring.</summary>
public sealed record RingReport(string Cluster, long Epoch, IReadOnlyList<RingNode> Nodes);

/// <param name="Ownership">The fraction of the ring for which this node is the first replica, from 0 to 1.</param>
/// <param name="Tokens">The node's tokens as strings, because many JSON parsers lose the last digits of 64-bit integers.</param>
public sealed record RingNode(string Id, string Datacenter, string Rack, string CqlAddress, bool Up, double Ownership, IReadOnlyList<string> Tokens)
{
    /// <summary>The node's membership state: one of the constants of <see cref="Admin.Membership"/>.</summary>
    public string Membership { get; init; } = Admin.Membership.Member;

    /// <summary>The fraction of each keyspace's keys that the node stores, from 0 to 1. Null before version 0.12.0.</summary>
    public IReadOnlyDictionary<string, double>? Stores { get; init; }

    /// <inheritdoc cref="PeerReport.Name"/>
    public string? Name { get; init; }

    /// <inheritdoc cref="PeerReport.ShortName"/>
    public string? ShortName { get; init; }

    /// <inheritdoc cref="PeerReport.Label"/>
    [JsonIgnore]
    public string Label => ShortName ?? CqlAddress;
}
