using Coterie.Model.Time;

namespace Coterie.Replica.RaftGroups;

/// <summary>The stamps along a group's log, as far as it is known here. Guarded by the member's lock.</summary>
internal sealed class LogStamps(TimeProvider time, long greatest)
{
    /// <summary>Perhaps of an entry that is not committed yet.</summary>
    public long Greatest { get; private set; } = greatest;

    /// <summary>For the next entry: later than all before it, whatever the clock says. It counts once it is <see cref="Seen"/>.</summary>
    public long Next() => Math.Max(Greatest + GroupCommand.StampStep, time.Microseconds());

    public void Seen(long stamp) => Greatest = Math.Max(Greatest, stamp);
}
