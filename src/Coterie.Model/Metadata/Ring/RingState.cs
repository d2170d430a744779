using System.Collections.Immutable;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>What the metadata says of ranges that move, or have moved: beside the tokens of the nodes, which say who keeps what now. Immutable.</summary>
public sealed record RingState
{
    /// <summary>No range has ever moved.</summary>
    public static RingState AtRest { get; } = new();

    /// <summary>Of the last entry that changed who keeps a range, or in which role.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>
    /// Of the last entry from which on replicas to come answer, too. What was sent by an earlier one is refused: it counts on the old replicas alone, and who reads from here on does not.
    /// </summary>
    public Epoch LeastPlaced { get; init; }

    /// <summary>Null: nothing moves.</summary>
    public RingChange? Change { get; init; }

    /// <summary>Members that are to go. They keep and answer until others have what they have.</summary>
    public ImmutableSortedSet<NodeId> Leaving { get; init; } = [];

    /// <summary>Those among <see cref="Leaving"/> that will not come back: what only they have is given up.</summary>
    public ImmutableSortedSet<NodeId> Gone { get; init; } = [];

    /// <summary>Of members that were started in another rack: the one that they will be in when rows have moved for it.</summary>
    public ImmutableSortedDictionary<NodeId, string> Racks { get; init; } = ImmutableSortedDictionary<NodeId, string>.Empty;

    /// <summary>By keyspace, of those of which a range has moved.</summary>
    public ImmutableSortedDictionary<string, TenureMap> Tenures { get; init; } = ImmutableSortedDictionary.Create<string, TenureMap>(StringComparer.Ordinal);

    /// <summary>Who keeps leader-based keyspaces; null: it follows from the tokens, since no range has ever moved.</summary>
    public LeaderLayout? Leaders { get; init; }

    /// <summary>Ranges are on their way to other replicas, though they may wait for somebody.</summary>
    public bool IsMoving => Change is not null || IsHoldingBack;

    /// <summary>Ranges have stayed where they were when others moved, and are to follow.</summary>
    public bool IsHoldingBack => Tenures.Values.Any(static tenures => tenures.HeldBack.Any());

    public TenureMap TenuresOf(string keyspace) => Tenures.GetValueOrDefault(keyspace, TenureMap.First);
}
