using System.Collections.Immutable;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The phase of a ring change. See docs/decisions/0022-moving-ranges.md.</summary>
public enum RingStep : byte
{
    /// <summary>Pending replicas receive the existing data and all new writes. Only the current replicas serve requests.</summary>
    Filling = 1,

    /// <summary>Every request must meet its consistency level among both the current and the pending replicas.</summary>
    Joint = 2,
}

/// <summary>The pending ring while ranges are moving.</summary>
/// <param name="Tokens">Each member's new tokens. A member that is not listed ends up with no data.</param>
/// <param name="Altered">The keyspaces that switch to their requested replication with this change.</param>
/// <param name="Racks">The new racks of the members that change rack.</param>
public sealed record RingChange(
    RingStep Step, ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> Tokens, ImmutableSortedSet<string> Altered, ImmutableSortedDictionary<NodeId, string> Racks)
{
    /// <summary>Unreachable members. Ranges that need them stay in the filling step and do not move with the others.</summary>
    public ImmutableSortedSet<NodeId> Absent { get; init; } = [];

    /// <summary>The absent members that were known to be permanently dead when ranges were deferred. A member declared dead later counts as merely absent until
    /// this ring change ends, because only a ring change's own log entries may advance a range's move.</summary>
    public ImmutableSortedSet<NodeId> Gone { get; init; } = [];

    /// <summary>The nodes with the tokens and racks that they will have after the move.</summary>
    public IEnumerable<NodeInfo> NodesToCome(IEnumerable<NodeInfo> nodes) => PlacedRange.WithPlaces(nodes, Tokens, Racks);

    /// <summary>The keyspace's replication after the move.</summary>
    public ReplicationStrategy ReplicationOf(KeyspaceSchema keyspace) => Altered.Contains(keyspace.Name) ? keyspace.RequestedReplication : keyspace.Replication;
}
