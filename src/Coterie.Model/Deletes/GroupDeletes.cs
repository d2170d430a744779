using System.Collections.Immutable;
using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>One replica's tombstone GC state for one table and replica group. It decides which deletions may be swept and which repairs must be rejected.
/// Immutable; the owner persists a value before anything relies on it.</summary>
/// <param name="Cuts">For each pair of replicas, the time up to which both are known to have the same deletions.</param>
/// <param name="Horizon">The latest known horizon of any replica. Only a reset lowers it; the loss of a store does not.</param>
/// <param name="Swept">The latest horizon at which this replica may have swept. It is raised before the sweep removes anything.</param>
/// <param name="IsIncomplete">Whether this replica has lost writes, possibly including deletions that its peers may already sweep. A read repair that began
/// before the loss could bring back the deleted data, so read repairs are rejected until this replica has been compared with every other replica.</param>
public sealed record GroupDeletes(PairCuts Cuts, CreationTime Horizon, CreationTime Swept, bool IsIncomplete)
{
    /// <summary>
    /// The state before any exchange. A group has no members if its keyspace's data centres have all left, which a dropped keyspace does
    /// not prevent. It gets the state of one member, which nothing advances.
    /// </summary>
    public static GroupDeletes Of(int members) => new(PairCuts.None(Math.Max(1, members)), default, default, IsIncomplete: false);

    /// <summary>Whether to reject repair data that was read at a horizon older than the last sweep's, since it could resurrect deleted rows.</summary>
    public bool RefusesRepair(CreationTime sourceHorizon) => sourceHorizon.CompareTo(Swept) < 0;

    public bool RefusesReadRepair(CreationTime sourceHorizon) => IsIncomplete || RefusesRepair(sourceHorizon);

    /// <summary>Merges a peer's tombstone GC state into this one. A replica that has lost writes lacks tombstones, just as if it had swept them. So while
    /// <see cref="IsIncomplete"/> is true, <see cref="Swept"/> rises with the horizon.</summary>
    public GroupDeletes Learn(PairCuts theirCuts, CreationTime theirHorizon) => WithCuts(Cuts.Merge(theirCuts), theirHorizon);

    /// <summary>Raises the horizon without a cut: to another replica's, or to the one that time gives a table with <c>max_ttl</c>.</summary>
    public GroupDeletes Reached(CreationTime horizon) => WithCuts(Cuts, horizon);

    /// <summary>Records that repair gave two replicas the same deletions up to a time. Ignored if any replica lost writes during the exchange.</summary>
    public GroupDeletes Exchanged(int left, int right, CreationTime cut, ImmutableArray<long> incarnations) =>
        Cuts.Incarnations().AsSpan().SequenceEqual(incarnations.AsSpan()) ? WithCuts(Cuts.Raise(left, right, cut), default) : this;

    /// <summary>Records that a sweep at the current horizon is about to start.</summary>
    public GroupDeletes Sweeping() => Swept == Horizon ? this : this with { Swept = Horizon };

    /// <summary>Records that this replica has lost some or all writes, and resets <see cref="Cuts"/>. <see cref="Horizon"/> and <see cref="Swept"/> stay valid,
    /// because they were durable before anything relied on them.</summary>
    public GroupDeletes Lost(int self, long incarnation) => this with { Cuts = Cuts.WithIncarnation(self, incarnation), IsIncomplete = true };

    /// <summary>Voids the cuts and both horizons, for a <see cref="FloorReset"/>. The incarnations stay.</summary>
    public GroupDeletes Reset() =>
        new(PairCuts.From(Cuts.Incarnations(), PairCuts.None(Cuts.Members).ToArray()), default, default, IsIncomplete);

    public GroupDeletes Completed() => IsIncomplete ? this with { IsIncomplete = false } : this;

    private GroupDeletes WithCuts(PairCuts cuts, CreationTime heard)
    {
        var horizon = Latest(Horizon, Latest(heard, cuts.Horizon));
        var swept = IsIncomplete ? Latest(Swept, horizon) : Swept;
        return ReferenceEquals(cuts, Cuts) && horizon == Horizon && swept == Swept ? this : this with { Cuts = cuts, Horizon = horizon, Swept = swept };
    }

    private static CreationTime Latest(CreationTime left, CreationTime right) => left.CompareTo(right) >= 0 ? left : right;
}
