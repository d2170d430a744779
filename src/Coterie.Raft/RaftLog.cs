namespace Coterie.Raft;

/// <summary>
/// A member's Raft log in memory: the entries since the last compaction, and the durable and committed indexes. The disk is updated
/// afterwards, from <see cref="Unstable"/>.
/// </summary>
public sealed class RaftLog
{
    /// <summary>Invariant: the indexes are consecutive from <c>Before.Index + 1</c> on, and the terms never decrease.</summary>
    private readonly List<RaftEntry> _entries = [];

    private readonly MembershipHistory _memberships;

    /// <param name="before">The position just before the first entry.</param>
    /// <param name="entries">The durable entries, in order.</param>
    /// <exception cref="MalformedDataException">The entries are not consecutive.</exception>
    public RaftLog(LogPosition before, Membership membership, IEnumerable<RaftEntry> entries)
    {
        Before = before;
        _memberships = new MembershipHistory(before.Index, membership);
        foreach (var entry in entries)
        {
            if (entry.Index != LastIndex + 1 || entry.Term < Last.Term)
            {
                throw new MalformedDataException($"A log goes on with entry {entry.Position} behind {Last}.");
            }

            _entries.Add(entry);
            _memberships.Appended(entry);
            Bytes += entry.Bytes;
        }

        Stable = LastIndex;
        Committed = before.Index;
        Applied = before.Index;
    }

    /// <summary>The position of the last compacted entry, just before the first entry in this log.</summary>
    /// <remarks>Invariant: its index never decreases. Only entries that are applied and durable are compacted.</remarks>
    public LogPosition Before { get; private set; }

    public long FirstIndex => Before.Index + 1;

    public LogPosition Last => _entries.Count == 0 ? Before : _entries[^1].Position;

    public long LastIndex => Before.Index + _entries.Count;

    /// <summary>The index of the last entry that is durable on this member's disk.</summary>
    /// <remarks>Invariant: Before.Index ≤ Stable ≤ LastIndex. Only a leader's entries or snapshot can lower it.</remarks>
    public long Stable { get; private set; }

    /// <summary>The highest index that this member knows to be committed.</summary>
    /// <remarks>
    /// Invariant: Applied ≤ Committed ≤ LastIndex. It never decreases, and no entry up to it is replaced. It may exceed Stable, since a
    /// majority need not include this member. After a restart it begins at the stored applied index, or at Before.Index.
    /// </remarks>
    public long Committed { get; private set; }

    /// <summary>Committed entries up to this index have been handed to the owner to be applied.</summary>
    /// <remarks>Invariant: Before.Index ≤ Applied ≤ Committed. It never decreases.</remarks>
    public long Applied { get; private set; }

    internal RaftRules Rules { get; init; } = RaftRules.All;

    public long Bytes { get; private set; }

    /// <summary>The size of the uncommitted entries, estimated from the average entry size.</summary>
    public long UncommittedBytes => LastIndex == Committed ? 0 : Bytes * (LastIndex - Committed) / Math.Max(1, LastIndex - Before.Index);

    /// <summary>Gets an entry's term. Returns false unless the entry is in this log or directly precedes it.</summary>
    public bool TryTermOf(long index, out long term)
    {
        if (index == Before.Index)
        {
            term = Before.Term;
            return true;
        }

        var isHere = index > Before.Index && index <= LastIndex;
        term = isHere ? this[index].Term : 0;
        return isHere;
    }

    /// <summary>The latest membership in the log, committed or not.</summary>
    public Membership Membership => _memberships.Latest;

    public bool IsMembershipCommitted => _memberships.LatestIndex <= Committed;

    /// <summary>The membership before the latest one. Null if the log no longer contains it, which implies that the latest is committed.</summary>
    public Membership? PreviousMembership => _memberships.Previous;

    /// <summary>Returns the membership at an index that is in this log or directly precedes it.</summary>
    public Membership MembershipAt(long index) => _memberships.At(index);

    public bool Has(LogPosition position) => TryTermOf(position.Index, out var term) && term == position.Term;

    public RaftEntry this[long index] => _entries[(int)(index - FirstIndex)];

    /// <summary>Appends an entry at the end of the log, as a leader does with its own entries.</summary>
    public void Append(RaftEntry entry)
    {
        Check.That(entry.Index == LastIndex + 1 && entry.Term >= Last.Term);
        _entries.Add(entry);
        _memberships.Appended(entry);
        Bytes += entry.Bytes;
    }

    /// <summary>
    /// Appends a leader's entries after a matching position. Existing entries that match are kept; the first conflict truncates the log
    /// (Raft figure 2, AppendEntries 3 and 4). So a delayed message removes nothing.
    /// </summary>
    public void Accept(IReadOnlyList<RaftEntry> entries)
    {
        foreach (var entry in entries)
        {
            if ((Has(entry.Position) && Rules.KeepsWhatMatches) || entry.Index < FirstIndex || (entry.Index <= LastIndex && !Rules.ReplacesWhatConflicts))
            {
                continue;
            }

            if (entry.Index <= LastIndex)
            {
                CutFrom(entry.Index);
            }

            Append(entry);
        }
    }

    /// <summary>Entries from the index on, up to a limit of bytes but at least one.</summary>
    public List<RaftEntry> From(long index, long lastIndex, int bytesMax)
    {
        var found = new List<RaftEntry>((int)Math.Clamp(lastIndex - index + 1, 0, 16));
        var bytes = 0L;
        for (var i = index; i <= lastIndex; i++)
        {
            var entry = this[i];
            bytes += entry.Bytes;
            if (found.Count > 0 && bytes > bytesMax)
            {
                break;
            }

            found.Add(entry);
        }

        return found;
    }

    /// <summary>Returns the entries that are not on disk yet. They replace everything on disk from their first index on.</summary>
    public List<RaftEntry> Unstable() => From(Stable + 1, LastIndex, int.MaxValue);

    /// <summary>Marks the log as durable up to the position, unless that entry has been replaced meanwhile.</summary>
    public void SetStable(LogPosition position)
    {
        if (position.Index > Stable && Has(position))
        {
            Stable = position.Index;
        }
    }

    public void Commit(long index)
    {
        Check.That(index <= LastIndex, "what is committed is here");
        Committed = Math.Max(Committed, index);
    }

    public void SetApplied(long index)
    {
        Check.That(index >= Applied && index <= Committed);
        Applied = index;
    }

    /// <summary>Compacts the log: drops entries up to the index, which must be applied and durable.</summary>
    public void DropUpTo(long index)
    {
        Check.That(index <= Applied && index <= Stable);
        if (index <= Before.Index)
        {
            return;
        }

        var before = this[index].Position;
        var count = (int)(index - Before.Index);
        Bytes -= _entries.Take(count).Sum(static entry => (long)entry.Bytes);
        _entries.RemoveRange(0, count);
        _memberships.DropUpTo(index);
        Before = before;
    }

    /// <summary>Marks entries up to the position as durable, committed and applied, since a durable snapshot includes them.</summary>
    public void Include(LogPosition position)
    {
        Check.That(Has(position) || position.Index <= Committed);
        Stable = Math.Max(Stable, position.Index);
        Committed = Math.Max(Committed, position.Index);
        Applied = Math.Max(Applied, position.Index);
    }

    /// <summary>Discards all entries and restarts the log after the position of a fetched snapshot.</summary>
    public void Restart(LogPosition position, Membership membership)
    {
        Check.That(position.Index > Committed, "a state never goes back");
        _entries.Clear();
        _memberships.Restart(position.Index, Rules.SnapshotsCarryMembership ? membership : _memberships.Latest);
        Bytes = 0;
        Before = position;
        Stable = position.Index;
        Committed = position.Index;
        Applied = position.Index;
    }

    private void CutFrom(long index)
    {
        Check.That(index > Committed, "nothing committed is ever replaced (Raft §5.4.3)");
        var first = (int)(index - FirstIndex);
        for (var i = first; i < _entries.Count; i++)
        {
            Bytes -= _entries[i].Bytes;
        }

        _entries.RemoveRange(first, _entries.Count - first);
        if (Rules.ForgetsReplacedMemberships)
        {
            _memberships.CutFrom(index);
        }

        Stable = Math.Min(Stable, index - 1);
    }
}
