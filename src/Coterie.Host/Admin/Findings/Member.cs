using Coterie.Cluster.Transport;

namespace Coterie.Host.Admin.Findings;

/// <summary>A member's state, combined from its own report and those of its peers.</summary>
/// <param name="Report">The member's own status; null if it has not answered.</param>
/// <param name="IsUp">Whether the member is alive according to the node that sees the most members alive.</param>
internal sealed record Member(PeerReport Peer, string Name, StatusReport? Report, bool IsUp)
{
    /// <summary>Why other nodes' attempts to connect to the member fail.</summary>
    public IReadOnlyList<ConnectFailure> ConnectFailures { get; init; } = [];

    /// <summary>Whether another node's attempts to connect to the member fail although the member answers them.</summary>
    public bool RefusesConnections => ConnectFailures.Any(static failure => failure.IsFromPeer);

    /// <summary>Whether the member is known to run, even if it takes no part in quorums.</summary>
    public bool IsRunning => !Peer.Removed && (IsUp || Report is not null || RefusesConnections);

    /// <summary>
    /// The causes for which the member is sick. Without a report from the member, they come from its peers, since a node that is
    /// too sick to report its status may still answer heartbeats.
    /// </summary>
    public IReadOnlyList<string> Sickness => Report?.Sickness ?? (IsUp ? Peer.Sickness : null) ?? [];

    public bool IsRecovering => Report is { IsRecovering: true };

    /// <summary>Why the member takes no part in quorums; null if it does.</summary>
    public Trouble? Absence => IsUp ? null
        : Peer.Removed ? Trouble.Removed
        : Report is null ? (RefusesConnections ? Trouble.Unconnected : Trouble.Down)
        : Report.OldDisk ? Trouble.OldDisk
        : Report.Serving == false ? Trouble.Starting
        : RefusesConnections ? Trouble.Unconnected
        : Trouble.CutOff;

    /// <summary>Why the member acknowledges no writes; null if it does.</summary>
    public Trouble? WriteTrouble => Absence ?? (Report?.Disk == DiskState.Full ? Trouble.Full : null);

    /// <summary>Why the member refuses some or all reads; null if it answers them.</summary>
    public Trouble? ReadTrouble => Absence ?? (Report?.Incomplete > 0 ? Trouble.Incomplete : null);
}

/// <summary>A faulty state of a member, as the phrases that end a sentence about one member and about several.</summary>
internal sealed record Trouble(string OfOne, string OfSeveral)
{
    public static Trouble Down { get; } = new("is down", "are down");

    public static Trouble Removed { get; } = new("was removed", "were removed");

    public static Trouble Starting { get; } = new("is starting", "are starting");

    public static Trouble OldDisk { get; } = new("has an old disk", "have old disks");

    public static Trouble CutOff { get; } = new("is cut off from the other nodes", "are cut off from the other nodes");

    public static Trouble Unconnected { get; } = new("is running but not connected", "are running but not connected");

    public static Trouble Full { get; } = new("has a full disk", "have full disks");

    public static Trouble SlowDisk { get; } = new("has a slow disk", "have slow disks");

    public static Trouble Incomplete { get; } = new("is recovering lost data", "are recovering lost data");

    public static Trouble Refusing { get; } = new("refuses writes", "refuse writes");

    public static Trouble Sick { get; } = new("is sick", "are sick");

    public static Trouble Silent { get; } = new("does not answer", "do not answer");
}
