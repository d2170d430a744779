using System.Collections.Concurrent;
using Coterie.Cluster.Ring;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;

namespace Coterie.Cluster.Staleness;

/// <summary>
/// Knows how stale this replica can be. A receipt is a moment, for a table, a replica group and a peer: this replica has every write that
/// the peer had acknowledged by then. Receipts are only in memory, and no write or sweep depends on them. Thread-safe. See
/// docs/decisions/0057-staleness.md.
/// </summary>
/// <param name="machine">The machine's own clocks. Only ages leave a node, so no clocks are compared.</param>
public sealed class Receipts(TimeProvider machine)
{
    private readonly ConcurrentDictionary<Key, Receipt> _receipts = [];

    /// <summary>Since when each table and group could have had receipts.</summary>
    private volatile Dictionary<(StorageId Table, UInt128 Group), Moment> _expected = [];

    /// <summary>The format level from which exchanges give receipts.</summary>
    public static FormatLevel Since { get; } = new(13);

    public Moment Now => new(machine.GetTimestamp(), machine.GetUtcNow());

    /// <summary>Records that an exchange has brought all writes that the peer had acknowledged when it began.</summary>
    /// <param name="mark">The peer's <see cref="Model.Messages.TableMarks.Of">mark</see> of the table by then; 0 if it had none.</param>
    public void Add(StorageId table, ReplicaGroup group, NodeId peer, Moment begun, long mark)
    {
        // In the joint step, the replicas that are ready to serve are not yet sure to have each other's writes.
        if (group.Step != RingStep.Joint)
        {
            _receipts[new Key(table, group.Name, peer)] = new Receipt(begun, mark);
        }
    }

    /// <summary>Discards the receipts of a copy that has lost writes.</summary>
    public void Forget(StorageId table, ReplicaGroup group)
    {
        foreach (var peer in group.Nodes)
        {
            _receipts.TryRemove(new Key(table, group.Name, peer), out _);
        }
    }

    /// <summary>Notes new tables and groups, and discards the receipts of those that do not exist any more.</summary>
    public void Follow(ReplicaMaps maps)
    {
        var (now, metadata) = (Now, maps.Metadata);
        var current =
            from keyspace in metadata.Stored.Values
            where metadata.FormatLevel >= Since
            from table in keyspace.Tables.Values
            from one in maps.For(keyspace.Name)?.Groups ?? []
            select (table.StorageId, one.Name);
        _expected = current.Distinct().ToDictionary(static key => key, key => _expected.GetValueOrDefault(key, now));
        foreach (var (key, _) in _receipts.Where(pair => !_expected.ContainsKey((pair.Key.Table, pair.Key.Group))))
        {
            _receipts.TryRemove(key, out _);
        }
    }

    /// <summary>How old a write of the peer can be that this replica lacks; null if that is unknown.</summary>
    public TimeSpan? AgeOf(StorageId table, ReplicaGroup group, NodeId peer, Moment now) =>
        _receipts.TryGetValue(new Key(table, group.Name, peer), out var receipt) ? AgeOf(receipt.At, now) : null;

    /// <summary>The peers that had no writes to some table whose receipt is older than this.</summary>
    public List<NodeId> IdlePeers(TimeSpan age)
    {
        var now = Now;
        var due = _receipts.Where(pair => pair.Value.Mark != 0 && AgeOf(pair.Value.At, now) > age);
        return [.. due.Select(static pair => pair.Key.Peer).Distinct().Order()];
    }

    /// <summary>Renews the receipts of the tables to which the peer has had no write since. Such tables are rarely compared.</summary>
    /// <param name="asked">A moment before the peer has read its marks.</param>
    public void Renew(NodeId peer, Model.Messages.TableMarks marks, Moment asked)
    {
        foreach (var (key, receipt) in _receipts.Where(pair => pair.Key.Peer == peer && pair.Value.Mark != 0))
        {
            if (marks.Of(key.Table) == receipt.Mark)
            {
                _receipts.TryUpdate(key, receipt with { At = asked }, receipt);
            }
        }
    }

    /// <summary>The bound for each leaderless table in use that this node has rows of, and each other replica of those rows.</summary>
    public List<PeerBound> Bounds(NodeId self, ReplicaMaps maps)
    {
        var now = Now;
        return
        [
            .. from share in Shares(self, maps, now)
               where !share.Group.Gone.Contains(share.Peer)
               group share by (share.Table.Keyspace, share.Table.Name, share.Peer) into same
               select new PeerBound(same.Key.Keyspace, same.Key.Name, same.Key.Peer, Greatest(same))
               {
                   UnknownFor = same.Max(UnknownFor),
               },
        ];

        TimeSpan? UnknownFor(Share share) =>
            share.Age is null && _expected.TryGetValue((share.Table.StorageId, share.Group.Name), out var since) ? AgeOf(since, now) : null;
    }

    /// <summary>The bound for each replica group of this node and each other member, over all leaderless tables in use.</summary>
    public List<GroupBound> GroupBounds(NodeId self, ReplicaMaps maps) =>
    [
        .. from share in Shares(self, maps, Now)
           group share by (share.Group.Name, share.Peer) into same
           select new GroupBound(same.Key.Name, same.Key.Peer, Greatest(same)),
    ];

    private static TimeSpan? Greatest(IEnumerable<Share> shares) =>
        shares.Any(static share => share.Age is null) ? null : shares.Max(static share => share.Age);

    private IEnumerable<Share> Shares(NodeId self, ReplicaMaps maps, Moment now) =>
        from keyspace in maps.Metadata.Keyspaces.Values
        where !keyspace.IsLeaderBased
        from one in maps.For(keyspace.Name)?.Groups ?? []
        where one.Present.Contains(self)
        from peer in one.Present.Remove(self)
        from table in keyspace.Tables.Values
        select new Share(table, one, peer, AgeOf(table.StorageId, one, peer, now));

    /// <summary>The monotonic clock stops in a suspension, and the wall clock can be set back, so the greater age counts.</summary>
    private TimeSpan AgeOf(Moment then, Moment now) =>
        new(Math.Max(machine.GetElapsedTime(then.Timestamp, now.Timestamp).Ticks, (now.WallClock - then.WallClock).Ticks));

    /// <summary>The rows that this node shares with a peer, and the age of their receipt.</summary>
    private readonly record struct Share(TableSchema Table, ReplicaGroup Group, NodeId Peer, TimeSpan? Age);

    private readonly record struct Key(StorageId Table, UInt128 Group, NodeId Peer);

    private sealed record Receipt(Moment At, long Mark);
}

/// <summary>A reading of both clocks of the machine.</summary>
public readonly record struct Moment(long Timestamp, DateTimeOffset WallClock);

/// <param name="Age">This node has every write that the peer acknowledged longer ago than this. Null if that is unknown.</param>
public sealed record PeerBound(string Keyspace, string Table, NodeId Peer, TimeSpan? Age)
{
    /// <summary>How long the age has been unknown. Null if it is known, or the format level has no receipts.</summary>
    public TimeSpan? UnknownFor { get; init; }
}

/// <param name="Age">As in <see cref="PeerBound"/>, for the ranges of one replica group.</param>
public sealed record GroupBound(UInt128 Group, NodeId Peer, TimeSpan? Age);
