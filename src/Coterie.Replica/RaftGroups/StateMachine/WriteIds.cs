using Coterie.Raft;
using Coterie.Replica.RaftGroups.Store;

namespace Coterie.Replica.RaftGroups.StateMachine;

/// <summary>A retryable write that must be applied at most once, although several leaders may receive it.</summary>
/// <param name="Since">The earliest time at which any member may have appended the write, as a timestamp of this node's clock.</param>
/// <param name="IsAskedAgain">True if this is a retry, and an earlier recipient may have applied the write.</param>
/// <param name="IsOfRestore">True if the write is valid only while its table is being restored.</param>
internal readonly record struct OnceWrite(Guid Id, long Since, bool IsAskedAgain, bool IsOfRestore = false);

/// <summary>The ids of recent writes in a member's log, kept to deduplicate retries. Guarded by the member's lock.</summary>
/// <remarks>A leader's log has every committed entry, and an entry that the leader lacks will never commit. So a write with an unknown id was not applied,
/// provided that this member has followed the log since the write was first sent. (Compaction keeps the ids.) Otherwise, after a restart or a fetch, the member
/// replies that the outcome is unknown. Ids therefore need not be stored on disk or sent with rows.</remarks>
internal sealed class WriteIds(RaftLog log, TimeProvider time)
{
    private const int CountMax = 100_000;

    /// <summary>How long an id is kept: longer than any caller waits for a write.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(20);

    private readonly Dictionary<Guid, LogPosition> _positions = [];
    private readonly Queue<(Guid Id, long Since)> _order = [];
    private readonly long _started = time.GetTimestamp();
    private LogPosition _last = log.Before;

    /// <summary>The highest index known to be committed. No other leader can replace the entries up to it.</summary>
    /// <remarks>Invariant: it never decreases, and never exceeds the log's commit index.</remarks>
    private long _committed = log.Before.Index;

    /// <summary>The ids of entries appended up to this time may be missing, because they were evicted or a fetch restarted the log.</summary>
    private long _gap = long.MinValue;

    /// <summary>Returns the write's log position, even if that entry was compacted; null if the id is unknown.</summary>
    public LogPosition? Find(Guid id)
    {
        Follow();
        return _positions.TryGetValue(id, out var position) ? position : null;
    }

    /// <summary>Whether the write's id would be known here if the write had been appended.</summary>
    public bool WouldKnow(in OnceWrite write) => write.Since > _gap && (!write.IsAskedAgain || write.Since > _started);

    /// <summary>Records the ids of new log entries. Must be called before they are compacted.</summary>
    public void Follow()
    {
        if (!log.Has(_last))
        {
            ForgetDisplaced();
        }

        var now = time.GetTimestamp();
        while (_last.Index < log.LastIndex)
        {
            var entry = log[_last.Index + 1];
            _last = entry.Position;
            if (entry.Kind == RaftEntryKind.Command && GroupCommand.IdOf(entry.Payload.Span) is { } id)
            {
                _positions[id] = entry.Position;
                _order.Enqueue((id, now));
            }
        }

        _committed = Math.Max(_committed, Math.Min(log.Committed, _last.Index));
        while (_order.TryPeek(out var first) && (_order.Count > CountMax || time.GetElapsedTime(first.Since, now) > KeptFor))
        {
            _order.Dequeue();
            _positions.Remove(first.Id);
            _gap = Math.Max(_gap, first.Since);
        }
    }

    /// <summary>Forgets the ids of entries that another leader replaced. If a fetch restarted the log, records that earlier ids may be missing.</summary>
    private void ForgetDisplaced()
    {
        foreach (var (id, position) in _positions)
        {
            if (position.Index > _committed && !log.Has(position))
            {
                _positions.Remove(id);
            }
        }

        if (log.Before.Index > _committed)
        {
            _gap = time.GetTimestamp();
        }

        _last = _committed > log.Before.Index ? log[_committed].Position : log.Before;
    }
}
