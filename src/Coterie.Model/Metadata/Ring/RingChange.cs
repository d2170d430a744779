using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Model.Metadata.Ring;

/// <summary>How far the cluster is on its way from one ring to the next. See docs/decisions/0022-moving-ranges.md.</summary>
public enum RingStep : byte
{
    /// <summary>The replicas to come are given what the present ones have, and whatever is written meanwhile. The present ones alone answer.</summary>
    Filling = 1,

    /// <summary>Every request needs as many of the present replicas as of those to come.</summary>
    Joint = 2,
}

/// <summary>The ring that is to come, while ranges move to it.</summary>
/// <param name="Tokens">Of each member that will have some; who is not named here keeps nothing in the end.</param>
/// <param name="Altered">Names of keyspaces that will have the copies that were asked for.</param>
/// <param name="Racks">Of members that will be in another rack.</param>
public sealed record RingChange(
    RingStep Step, ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> Tokens, ImmutableSortedSet<string> Altered, ImmutableSortedDictionary<NodeId, string> Racks)
{
    /// <summary>Members that do not answer. The ranges that need them stay in the first step, and where they are when the others have moved.</summary>
    public ImmutableSortedSet<NodeId> Absent { get; init; } = [];

    /// <summary>Those of them of whom it was known that they will not come back. Who is removed later is one of the absent until this change has ended: ranges take their steps by entries of their own.</summary>
    public ImmutableSortedSet<NodeId> Gone { get; init; } = [];

    /// <summary>The nodes as they will be when ranges have moved.</summary>
    public IEnumerable<NodeInfo> NodesToCome(IEnumerable<NodeInfo> nodes) => PlacedRange.WithPlaces(nodes, Tokens, Racks);

    /// <summary>How the keyspace is replicated when ranges have moved.</summary>
    public ReplicationStrategy ReplicationOf(KeyspaceSchema keyspace) => Altered.Contains(keyspace.Name) ? keyspace.Asked : keyspace.Replication;
}
