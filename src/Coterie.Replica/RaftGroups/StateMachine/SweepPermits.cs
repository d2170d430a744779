using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>Tracks how far a Raft member may sweep without asking other members. That is safe because a tombstone shadows only earlier log entries, which are
/// applied only once. Guarded by the member's lock unless noted. See docs/decisions/0009-leader-based.md.</summary>
/// <param name="index">The applied index recorded on disk.</param>
/// <param name="stamp">The highest timestamp of the applied entries.</param>
internal sealed class SweepPermits(MemberContext member, long index, long stamp)
{
    private long _stamp = stamp;
    private volatile int _removals;

    /// <summary>All entries up to this index are applied to the tables, apart from rows that are still being fetched.</summary>
    /// <remarks>Invariant: it never decreases, and never exceeds the log's applied index, which also counts entries on their way.</remarks>
    public long Index { get; private set; } = index;

    /// <summary>Records that more entries, and all before them, are applied to the tables.</summary>
    public void Applied(long last, long greatest) => (Index, _stamp) = (Math.Max(Index, last), Math.Max(_stamp, greatest));

    /// <summary>Records that the fetched rows include all entries up to this index.</summary>
    public void Restored(long fetched) => Index = Math.Max(Index, fetched);

    /// <summary>
    /// Invalidates all permits, because the member stops or its rows are to be removed. Must be called before the removal is queued, so
    /// that any sweep write queued after it sees the change.
    /// </summary>
    public void Removing() => _removals++;

    public SweepPermit Permit() => new(Index, _stamp, _removals);

    /// <summary>Takes the lock and returns a permit. Null if rows are missing, or if the log on disk is behind the applied index, since storing that index
    /// would refer to entries that a restart cannot find.</summary>
    public SweepPermit? TryGetPermit()
    {
        using (member.Gate.Enter())
        {
            return member.IsStopped || member.IsClosed || Index > member.Core.Log.Stable ? null : Permit();
        }
    }

    /// <summary>Whether the permit is still valid. Thread-safe.</summary>
    public bool Holds(SweepPermit permit) => _removals == permit.Removals;

    /// <summary>Makes the permit's applied index durable; returns false on failure. Called outside the lock.</summary>
    public async Task<bool> MarkAsync(SweepPermit permit)
    {
        var mark = RestoreWrite.Mark(member.Store, permit, () => Holds(permit));
        return member.Parts.Writer.TryEnqueue(mark) && await mark.Done == WriteResult.Durable;
    }
}
