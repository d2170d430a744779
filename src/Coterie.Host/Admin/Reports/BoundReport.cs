using Coterie.Cluster.Staleness;

namespace Coterie.Host.Admin;

/// <param name="Peer">The id of another replica.</param>
/// <param name="Seconds">This node has every write that the peer acknowledged longer ago than this. Null if that is unknown.</param>
public sealed record BoundReport(string Peer, double? Seconds)
{
    /// <summary>How long the bound has been unknown. Null if it is known, or the cluster's format level has no bounds.</summary>
    public double? SecondsUnknown { get; init; }

    internal static BoundReport Of(PeerBound bound) =>
        new(bound.Peer.ToString(), bound.Age?.TotalSeconds) { SecondsUnknown = bound.UnknownFor?.TotalSeconds };
}

/// <summary>The response of <c>/api/staleness</c>: a node's bounds for each of its replica groups, over all leaderless tables.</summary>
internal sealed record StalenessReport(IReadOnlyList<GroupBoundReport> Groups)
{
    public const string Path = "/api/staleness";

    public static StalenessReport Of(IEnumerable<GroupBound> bounds) =>
        new([.. bounds.Select(static bound => new GroupBoundReport($"{bound.Group:x}", bound.Peer.ToString(), bound.Age?.TotalSeconds))]);
}

/// <summary>A <see cref="BoundReport"/> for the ranges of one replica group.</summary>
internal sealed record GroupBoundReport(string Group, string Peer, double? Seconds);
