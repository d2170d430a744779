namespace Coterie.Cluster.Metadata.View;

/// <summary>Lets the transport delay a request until this node has caught up to the sender's epoch, which every message carries. So after a CREATE TABLE
/// through one node, a write through any other node works.</summary>
/// <remarks><c>Hello</c>, <c>Heartbeat</c> and the four <c>Metadata*</c> verbs are never delayed, because a lagging node catches up through them. A heartbeat
/// may start a catch-up but never waits for it.</remarks>
public interface IEpochGate
{
    /// <summary>This node's epoch, which only rises. Reading it never blocks or allocates.</summary>
    Epoch Current { get; }

    /// <summary>Replica requests from before this epoch are refused (<see cref="Model.Metadata.Ring.RingState.LeastPlaced"/>).</summary>
    Epoch LeastPlaced => Epoch.Zero;

    /// <summary>The id of this node's log entry at an epoch; empty if it does not have that entry. Never blocks.</summary>
    Guid EntryAt(Epoch epoch) => Guid.Empty;

    /// <summary>Whether a request's sender or this node has been replaced, or the sender has been removed.</summary>
    bool IsFenced(NodeId sender, Epoch sent) => false;

    /// <summary>
    /// Pulls missing entries from <paramref name="from"/>, or from any peer if it does not reply. Completes when <see cref="Current"/> ≥
    /// <paramref name="target"/> or on timeout, so the caller must check <see cref="Current"/> again. Never throws for network failures.
    /// Concurrent calls share one pull.
    /// </summary>
    ValueTask CatchUpAsync(NodeId from, Epoch target);
}
