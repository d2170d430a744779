namespace Coterie.Raft;

/// <summary>
/// The follower side of replication (Raft §5.3): appends the leader's entries, advances the commit index, and fetches a snapshot if it is
/// too far behind.
/// </summary>
internal sealed class Following(RaftLog log, Outbox outbox)
{
    private RaftFetch? _fetch;
    private RaftFetch? _fetching;

    // This member's log is known to match the current leader's up to this index.
    private long _matched;

    public RaftRules Rules { get; set; } = RaftRules.All;

    /// <summary>True if this member has ever lost log entries, even before a restart. A leader may still believe that it has those entries.</summary>
    public bool HasForgotten { get; set; }

    public bool IsFetching => _fetching is not null;

    public void TermBegins() => _matched = 0;

    /// <summary>
    /// Whether a leader's message shows that the two logs are of different histories: it has another entry where this log has a committed
    /// one, or other contents at the same position. Raft excludes both, unless members have returned from copies of their disks.
    /// </summary>
    public bool Contradicts(RaftMessage message)
    {
        foreach (var entry in message.Entries)
        {
            if (entry.Index > log.LastIndex)
            {
                break;
            }

            if (ContradictsCommitted(entry.Position) || HasOtherContents(entry))
            {
                return true;
            }
        }

        return ContradictsCommitted(message.Position);
    }

    public void OnLeaderMessage(RaftMessage message)
    {
        switch (message.Kind)
        {
            case RaftMessageKind.Append:
                OnAppend(message);
                break;
            case RaftMessageKind.Heartbeat:
                // After losing entries, commit only as far as the log is known to match: the leader may still assume that the lost entries are here.
                var isSure = !HasForgotten || !Rules.HeartbeatsCommitWhatMatchesOnly;
                log.Commit(Math.Min(message.Commit, isSure ? log.LastIndex : Math.Max(_matched, log.Committed)));
                ReplyToHeartbeat(message);
                break;
            case RaftMessageKind.Snapshot:
                ReplyToHeartbeat(message);
                OnSnapshot(message);
                break;
        }
    }

    /// <summary>Returns the pending snapshot fetch and clears it; null if there is none.</summary>
    public RaftFetch? TakeFetch()
    {
        var fetch = _fetch;
        _fetch = null;
        return fetch;
    }

    /// <summary>Called when a snapshot at or after the position is durable on this member.</summary>
    public void Restored(LogPosition position, int? leader)
    {
        Check.That(_fetching is { } fetching && fetching.Position == position, "what was to be fetched was fetched");
        var membership = _fetching!.Value.Membership;
        _fetching = null;

        // Keep local entries that match, so that they are not sent twice.
        if (log.Has(position) || position.Index <= log.Committed)
        {
            log.Include(position);
        }
        else
        {
            log.Restart(position, membership);
        }

        if (leader is { } one)
        {
            ReplyAppended(one, position);
        }
    }

    public void FetchFailed() => _fetching = null;

    /// <summary>The term of a compacted entry is unknown, but is at most that of the last one.</summary>
    private bool ContradictsCommitted(LogPosition position) =>
        position.Index <= log.Committed && (position.Index < log.Before.Index ? position.Term > log.Before.Term : !log.Has(position));

    private bool HasOtherContents(RaftEntry entry) =>
        entry.Index >= log.FirstIndex && log.Has(entry.Position) && !log[entry.Index].Payload.Span.SequenceEqual(entry.Payload.Span);

    private void OnAppend(RaftMessage message)
    {
        if (message.Position.Index < log.Committed)
        {
            // The log already matches up to the commit index, but the sender does not know that yet.
            ReplyCommitted(message.From);
            return;
        }

        if (!log.Has(message.Position) && (Rules.AppendsOnlyAfterMatch || message.Position.Index > log.LastIndex))
        {
            var possible = LastNotAfter(Math.Min(message.Position.Index, log.LastIndex), message.Position.Term);
            outbox.AfterWrite.Add(outbox.Message(RaftMessageKind.AppendReply, message.From) with { IsRejected = true, Refused = message.Position.Index, Position = possible });
            return;
        }

        log.Accept(message.Entries);
        var last = message.Entries.IsEmpty ? message.Position : message.Entries[^1].Position;
        log.Commit(Math.Min(message.Commit, last.Index));
        _matched = Math.Max(_matched, last.Index);
        ReplyAppended(message.From, last);
    }

    private void OnSnapshot(RaftMessage message)
    {
        if (message.Position.Index <= log.Committed)
        {
            ReplyCommitted(message.From);
        }
        else if (_fetching is null)
        {
            _fetch = _fetching = new RaftFetch(message.From, message.Position, message.Membership!);
        }
    }

    /// <summary>Returns the last position at or before the index whose term is at most the given term. The entries after that position have higher terms, so
    /// they cannot match the leader's log.</summary>
    private LogPosition LastNotAfter(long index, long term)
    {
        while (index > log.Before.Index && log[index].Term > term)
        {
            index--;
        }

        return index <= log.Before.Index ? log.Before : log[index].Position;
    }

    private void ReplyToHeartbeat(RaftMessage message) =>
        outbox.AfterWrite.Add(outbox.Message(RaftMessageKind.HeartbeatReply, message.From) with { Round = message.Round });

    /// <summary>Acknowledges the committed entries. The leader has not sent them, so it checks the term.</summary>
    private void ReplyCommitted(int leader) =>
        ReplyAppended(leader, log.Committed == log.Before.Index ? log.Before : log[log.Committed].Position);

    private void ReplyAppended(int leader, LogPosition last) =>
        outbox.AfterWrite.Add(outbox.Message(RaftMessageKind.AppendReply, leader) with { Position = last });
}
