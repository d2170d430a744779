using System.Collections.Immutable;
using Coterie.Model.Time;

namespace Coterie.Model.Deletes;

/// <summary>
/// One replica's tombstone GC state for one table and replica group. It decides which deletions may be swept and which repairs must be
/// rejected. Immutable; the owner persists a value before anything relies on it.
/// </summary>
/// <param name="Cuts">The cuts of all replica pairs, as far as this replica knows them.</param>
/// <param name="Horizon">The latest known horizon of any replica. It never decreases, even if cuts are lost with a replica's store.</param>
/// <param name="Swept">The latest horizon at which this replica may have swept. It is raised before the sweep removes anything.</param>
/// <param name="IsIncomplete">
/// Whether this replica has lost writes, including deletions that peers believe it has and may sweep. Rows read before the loss may contain
/// data that those deletions shadow, so read repairs are rejected until it has been compared with every other replica.
/// </param>
public sealed record GroupDeletes(PairCuts Cuts, CreationTime Horizon, CreationTime Swept, bool IsIncomplete)
{
    public static GroupDeletes Of(int members) => new(PairCuts.None(members), default, default, IsIncomplete: false);

    /// <summary>Rejects a repair read under a horizon older than the last sweep's: it could resurrect deleted data.</summary>
    public bool RefusesRepair(CreationTime sourceHorizon) => sourceHorizon.CompareTo(Swept) < 0;

    public bool RefusesReadRepair(CreationTime sourceHorizon) => IsIncomplete || RefusesRepair(sourceHorizon);

    /// <summary>
    /// Merges a peer's cuts and horizon. A replica that has lost writes is missing tombstones as if it had swept them, so until it is
    /// complete it counts as having swept at every horizon that it learns.
    /// </summary>
    public GroupDeletes Learn(PairCuts theirCuts, CreationTime theirHorizon) => WithCuts(Cuts.Merge(theirCuts), theirHorizon);

    /// <summary>Records a finished repair exchange. Ignored if a replica has lost writes since it began.</summary>
    public GroupDeletes Exchanged(int left, int right, CreationTime cut, ImmutableArray<long> incarnations) =>
        Cuts.Incarnations().AsSpan().SequenceEqual(incarnations.AsSpan()) ? WithCuts(Cuts.Raise(left, right, cut), default) : this;

    /// <summary>Records that a sweep at the current horizon is about to start.</summary>
    public GroupDeletes Sweeping() => Swept == Horizon ? this : this with { Swept = Horizon };

    /// <summary>
    /// Records that this replica has lost some or all writes. Only the cuts are reset: the other state was durable before it was used.
    /// </summary>
    public GroupDeletes Lost(int self, long incarnation) => this with { Cuts = Cuts.WithIncarnation(self, incarnation), IsIncomplete = true };

    public GroupDeletes Completed() => IsIncomplete ? this with { IsIncomplete = false } : this;

    private GroupDeletes WithCuts(PairCuts cuts, CreationTime heard)
    {
        var horizon = Latest(Horizon, Latest(heard, cuts.Horizon));
        var swept = IsIncomplete ? Latest(Swept, horizon) : Swept;
        return ReferenceEquals(cuts, Cuts) && horizon == Horizon && swept == Swept ? this : this with { Cuts = cuts, Horizon = horizon, Swept = swept };
    }

    private static CreationTime Latest(CreationTime left, CreationTime right) => left.CompareTo(right) >= 0 ? left : right;
}
