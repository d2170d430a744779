using Coterie.Model.Time;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>Tracks the highest timestamp in a Raft group's log, and issues the next. Guarded by the member's lock.</summary>
internal sealed class LogStamps(TimeProvider time, long greatest)
{
    /// <summary>The highest timestamp seen, possibly of an uncommitted entry.</summary>
    /// <remarks>
    /// Invariant: it never decreases, and no entry in this member's log has a higher timestamp. A leader stamps each command above it, so
    /// timestamps rise along the log.
    /// </remarks>
    public long Greatest { get; private set; } = greatest;

    /// <summary>Returns a timestamp above all seen so far, whatever the clock says. It is recorded only by <see cref="Seen"/>.</summary>
    public long Next() => Math.Max(Greatest + GroupCommand.StampStep, time.Microseconds());

    public void Seen(long stamp) => Greatest = Math.Max(Greatest, stamp);
}
