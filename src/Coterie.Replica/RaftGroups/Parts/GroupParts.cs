using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups;

/// <summary>The dependencies that all Raft group members of a node share.</summary>
public sealed record GroupParts
{
    public required NodeId Self { get; init; }

    public required IStorageEngine Engine { get; init; }

    public required IStorageWriter Writer { get; init; }

    public required LiveTables Tables { get; init; }

    public required IMessenger Messenger { get; init; }

    public required ILiveness Liveness { get; init; }

    /// <summary>Whether a node should lead only if it must (<see cref="Cluster.Ring.Tiebreakers"/>).</summary>
    public Func<NodeId, bool> IsTiebreaker { get; init; } = static _ => false;

    public required GroupTables GroupTables { get; init; }

    public required MemberStates States { get; init; }

    /// <summary>Whether this node has lost its whole store, and the table may have existed before that.</summary>
    public Func<StorageId, bool> WasEmptied { get; init; } = static _ => false;

    /// <summary>Whether a read has found the store damaged.</summary>
    public Func<bool> IsDamaged { get; init; } = static () => false;

    internal HeldLogs HeldLogs { get; } = new();

    /// <summary>The incarnation that this node took when it last lost writes; 0 if it never has.</summary>
    public long LastLoss => LostMemberships.Loss;

    public required LostMemberships LostMemberships { get; init; }

    public required ILogger Logger { get; init; }

    public required TimeProvider Time { get; init; }

    public required Random Random { get; init; }

    public required GroupOptions Options { get; init; }
}
