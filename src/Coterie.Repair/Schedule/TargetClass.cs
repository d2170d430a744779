namespace Coterie.Repair.Schedule;

/// <summary>The key of a queue in <see cref="RepairSchedule"/>. Its targets have the same peer, priority and concurrency limit.</summary>
/// <param name="Rank">The priority in a range move; lowest goes first. Null if no move is waiting for the comparison.</param>
/// <param name="IsRelay">Whether the peer is the relay: another new replica, which fetches the rows for both nodes.</param>
/// <param name="Relay">The relay from which this node has yet to copy the rows; null if there is none.</param>
internal readonly record struct TargetClass(NodeId Peer, int? Rank, bool IsRelay, NodeId? Relay)
{
    /// <summary>Whether the peer is in another data centre.</summary>
    public bool IsFar { get; init; }

    /// <summary>Whether this node is a new replica that has yet to receive the rows.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Whether a present replica of the rows is in this data centre.</summary>
    public bool HasNearSource { get; init; }

    public bool IsAwaited => Rank is not null;

    /// <summary>
    /// Whether these targets may be compared now. While this node has yet to copy from a live relay, only the relay's targets may. After
    /// that copy, the relay is not compared again.
    /// </summary>
    public bool HasTurn(Func<NodeId, bool> isAlive) => IsRelay == (Relay is { } relay && isAlive(relay));
}
