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
    private volatile ImmutableHashSet<GroupId> _closed = [];

    public bool Contains(GroupId group) => _closed.Contains(group);

    public bool Contains(StorageId table, Token token)
    {
        var closed = _closed;
        return !closed.IsEmpty && tables.GroupOf(table, token) is { } group && closed.Contains(group);
    }

    /// <summary>Whether any token above <paramref name="after"/> and up to <paramref name="end"/> is in a closed group.</summary>
    public bool Contains(StorageId table, Token after, Token end)
    {
        var closed = _closed;
        return !closed.IsEmpty && tables.GroupsOf(table, after, end).Any(closed.Contains);
    }

    public void Set(GroupId group, bool isClosed)
    {
        using (_gate.Enter())
        {
            _closed = isClosed ? _closed.Add(group) : _closed.Remove(group);
        }
    }
}
