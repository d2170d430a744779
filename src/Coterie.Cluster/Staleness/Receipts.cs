using System.Collections.Concurrent;
using Coterie.Cluster.Ring;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Ring;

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

    /// <summary>Discards the receipts of tables and groups that do not exist any more.</summary>
    public void Prune(ReplicaMaps maps)
    {
        var current = maps.Metadata.Stored.Values
            .SelectMany(keyspace =>
                from table in keyspace.Tables.Values
                from one in maps.For(keyspace.Name)?.Groups ?? []
                select (table.StorageId, one.Name))
            .ToHashSet();
        foreach (var (key, _) in _receipts.Where(pair => !current.Contains((pair.Key.Table, pair.Key.Group))))
        {
            _receipts.TryRemove(key, out _);
        }
    }

    /// <summary>How old a write of the peer can be that this replica lacks; null if that is unknown.</summary>
    public TimeSpan? AgeOf(StorageId table, ReplicaGroup group, NodeId peer, Moment now) =>
        _receipts.TryGetValue(new Key(table, group.Name, peer), out var receipt) ? AgeOf(receipt, now) : null;

    /// <summary>The peers that had no writes to some table whose receipt is older than this.</summary>
    public List<NodeId> IdlePeers(TimeSpan age)
    {
        var now = Now;
        var due = _receipts.Where(pair => pair.Value.Mark != 0 && AgeOf(pair.Value, now) > age);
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
            .. from keyspace in maps.Metadata.Keyspaces.Values
               where !keyspace.IsLeaderBased
               from table in keyspace.Tables.Values
               from one in maps.For(keyspace.Name)?.Groups ?? []
               where one.Present.Contains(self)
               from peer in one.Present.Except([self, .. one.Gone])
               group AgeOf(table.StorageId, one, peer, now) by (table.Keyspace, table.Name, peer) into ages
               select new PeerBound(ages.Key.Keyspace, ages.Key.Name, ages.Key.peer, ages.Contains(null) ? null : ages.Max()),
        ];
    }

    /// <summary>The monotonic clock stops in a suspension, and the wall clock can be set back, so the greater age counts.</summary>
    private TimeSpan AgeOf(Receipt receipt, Moment now) => new(
        Math.Max(machine.GetElapsedTime(receipt.At.Timestamp, now.Timestamp).Ticks, (now.WallClock - receipt.At.WallClock).Ticks));

    private readonly record struct Key(StorageId Table, UInt128 Group, NodeId Peer);

    private sealed record Receipt(Moment At, long Mark);
}

/// <summary>A reading of both clocks of the machine.</summary>
public readonly record struct Moment(long Timestamp, DateTimeOffset WallClock);

/// <param name="Age">This node has every write that the peer acknowledged longer ago than this. Null if that is unknown.</param>
public sealed record PeerBound(string Keyspace, string Table, NodeId Peer, TimeSpan? Age);
