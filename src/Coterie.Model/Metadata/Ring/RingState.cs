using System.Collections.Immutable;

namespace Coterie.Model.Metadata.Ring;

/// <summary>The immutable state of current and past range moves. It supplements the tokens, which define current ownership.</summary>
public sealed record RingState
{
    /// <summary>The initial state, in which no range has ever moved.</summary>
    public static RingState AtRest { get; } = new();

    /// <summary>The epoch of the last entry that changed a range's replicas or their roles.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>The oldest metadata epoch by which a request may be routed: the last epoch at which pending replicas began to serve. Requests routed by older
    /// metadata are rejected, because they use only the old replicas, and so might not overlap with newer requests.</summary>
    public Epoch LeastPlaced { get; init; }

    /// <summary>The ring change in progress; null if there is none.</summary>
    public RingChange? Change { get; init; }

    /// <summary>The members being removed. They keep serving their data until other nodes have it.</summary>
    public ImmutableSortedSet<NodeId> Leaving { get; init; } = [];

    /// <summary>The <see cref="Leaving"/> members that are permanently dead. Data that only they have is given up.</summary>
    public ImmutableSortedSet<NodeId> Gone { get; init; } = [];

    /// <summary>The <see cref="Leaving"/> members that have no ranges any more, but may hold hints and batches. None is gone.</summary>
    public ImmutableSortedSet<NodeId> Departing { get; init; } = [];

    /// <summary>The new racks of members that were started in another rack. Each takes effect once the data has moved.</summary>
    public ImmutableSortedDictionary<NodeId, string> Racks { get; init; } = ImmutableSortedDictionary<NodeId, string>.Empty;

    /// <summary>The tenure map of each keyspace in which a range has moved.</summary>
    public ImmutableSortedDictionary<string, TenureMap> Tenures { get; init; } = ImmutableSortedDictionary.Create<string, TenureMap>(StringComparer.Ordinal);

    /// <summary>The Raft groups of leader-based keyspaces. Null until a range first moves; until then the groups are derived from the tokens.</summary>
    public LeaderLayout? Leaders { get; init; }

    /// <summary>Whether any range is moving to other replicas, or has a move that is deferred until an unreachable node returns.</summary>
    public bool IsMoving => Change is not null || IsHoldingBack;

    /// <summary>Whether some ranges were deferred in a ring change and still have to move.</summary>
    public bool IsHoldingBack => Tenures.Values.Any(static tenures => tenures.HeldBack.Any());

    public TenureMap TenuresOf(string keyspace) => Tenures.GetValueOrDefault(keyspace, TenureMap.First);
}
