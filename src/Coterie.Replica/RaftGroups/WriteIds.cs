using Coterie.Raft;

namespace Coterie.Replica.RaftGroups;

/// <summary>A write that more than one leader may have been asked for.</summary>
/// <param name="Since">When it was first asked of a member that may have done it, or else of this one: a timestamp of this node's provider.</param>
/// <param name="IsAskedAgain">Who was asked before may have done it.</param>
internal readonly record struct OnceWrite(Guid Id, long Since, bool IsAskedAgain);

/// <summary>
/// Which writes are in a member's log, by their ids, for as long as they may be asked for again. Guarded by the member's lock.
/// </summary>
/// <remarks>
/// A leader has in its log whatever was committed before it led, and what is not in it never will be. So a write that it does not find was not done, if it has followed the log since the write was first asked for: what came into
/// the log since is here, whether it has been cut off in front or not. If it has not, since it has just been started or has fetched its rows, it says that it does not know. So no id need be kept on disk, nor travel with rows.
/// </remarks>
internal sealed class WriteIds(RaftLog log, TimeProvider time)
{
    private const int CountMax = 100_000;

    /// <summary>Longer than anybody waits for a write.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(20);

    private readonly Dictionary<Guid, LogPosition> _positions = [];
    private readonly Queue<(Guid Id, long Since)> _order = [];
    private readonly long _started = time.GetTimestamp();
    private LogPosition _last = log.Before;

    /// <summary>Up to here nothing is ever displaced.</summary>
    private long _committed = log.Before.Index;

    /// <summary>What came into the log until then may be missing here.</summary>
    private long _gap = long.MinValue;

    /// <summary>Where it is in the log, or was before that was cut off in front; null: nowhere.</summary>
    public LogPosition? Find(Guid id)
    {
        Follow();
        return _positions.TryGetValue(id, out var position) ? position : null;
    }

    /// <summary>Whether it would be here if it had been done.</summary>
    public bool WouldKnow(in OnceWrite write) => write.Since > _gap && (!write.IsAskedAgain || write.Since > _started);

    /// <summary>Takes in what has come into the log. Before any of it is cut off in front.</summary>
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

    /// <summary>Another leader's entries have taken the place of some, or all rows have been fetched and the log begins later.</summary>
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
