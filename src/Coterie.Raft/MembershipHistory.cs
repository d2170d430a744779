namespace Coterie.Raft;

/// <summary>The membership at each log index. The latest one in the log is in effect, committed or not (Ongaro's thesis §4.1).</summary>
internal sealed class MembershipHistory(long before, Membership first)
{
    /// <summary>Invariant: the indexes rise. There is always a first element, with the membership at the start of the log.</summary>
    private readonly List<(long Index, Membership Membership)> _all = [(before, first)];

    public Membership Latest => _all[^1].Membership;

    /// <summary>The index of the entry that set the latest membership, or the index just before the start of the log.</summary>
    public long LatestIndex => _all[^1].Index;

    /// <summary>The membership before the latest one; null if the log does not contain it.</summary>
    public Membership? Previous => _all.Count > 1 ? _all[^2].Membership : null;

    public Membership At(long index) => _all[LastAtOrBefore(index)].Membership;

    public void Appended(RaftEntry entry)
    {
        if (entry.Kind == RaftEntryKind.Membership)
        {
            _all.Add((entry.Index, Membership.Decode(entry.Payload.Span)));
        }
    }

    /// <summary>Drops the memberships of truncated entries, from the index on.</summary>
    public void CutFrom(long index)
    {
        while (_all.Count > 1 && LatestIndex >= index)
        {
            _all.RemoveAt(_all.Count - 1);
        }
    }

    /// <summary>Drops the history before the index, after the log was compacted up to it.</summary>
    public void DropUpTo(long index)
    {
        var at = LastAtOrBefore(index);
        _all.RemoveRange(0, at);
        _all[0] = (index, _all[0].Membership);
    }

    /// <summary>Resets the history to the given membership, for a log that restarts after the index.</summary>
    public void Restart(long index, Membership membership)
    {
        _all.Clear();
        _all.Add((index, membership));
    }

    private int LastAtOrBefore(long index)
    {
        var at = _all.Count - 1;
        while (at > 0 && _all[at].Index > index)
        {
            at--;
        }

        return at;
    }
}
