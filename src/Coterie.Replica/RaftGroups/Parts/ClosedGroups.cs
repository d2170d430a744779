using System.Collections.Immutable;
using Coterie.Model.Threading;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// The Raft groups with rows missing on this node. Their reads are refused, so the coordinator tries another replica. Checked by every
/// read, and almost always empty.
/// </summary>
public sealed class ClosedGroups(GroupTables tables)
{
    private readonly TrackedLock _gate = new();

    /// <summary>The value of <see cref="Openings"/> just after each group was last opened.</summary>
    private readonly Dictionary<GroupId, long> _openedAt = [];

    private volatile ImmutableHashSet<GroupId> _closed = [];
    private long _openings;

    /// <summary>How often a closed group has been opened. It marks a moment for <see cref="WasClosedSince"/>.</summary>
    public long Openings => Volatile.Read(ref _openings);

    public bool Contains(GroupId group) => _closed.Contains(group);

    public bool Contains(StorageId table, Token token) => !_closed.IsEmpty && tables.GroupOf(table, token) is { } group && LacksRows(group);

    /// <summary>Whether any token above <paramref name="after"/> and up to <paramref name="end"/> is in a closed group.</summary>
    public bool Contains(StorageId table, Token after, Token end) => !_closed.IsEmpty && tables.GroupsOf(table, after, end).Any(LacksRows);

    /// <summary>Whether the group has been closed at any time since <see cref="Openings"/> had this value.</summary>
    public bool WasClosedSince(GroupId group, long openings)
    {
        using (_gate.Enter())
        {
            return _closed.Contains(group) || _openedAt.GetValueOrDefault(group) > openings;
        }
    }

    public void Set(GroupId group, bool isClosed)
    {
        using (_gate.Enter())
        {
            if (!isClosed && _closed.Contains(group))
            {
                _openedAt[group] = Interlocked.Increment(ref _openings);
            }

            _closed = isClosed ? _closed.Add(group) : _closed.Remove(group);
        }
    }

    /// <summary>Until a split-off group has started, its rows are fetched with those of its parent, and so are missing with them.</summary>
    private bool LacksRows(GroupId group) => Contains(group) || (tables.PendingParentOf(group) is { } parent && Contains(parent));
}
