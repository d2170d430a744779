using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Cluster.Staleness;
using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Node;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Checkers;

/// <summary>
/// Checks the nodes' bounds on staleness against their stores, by the row that each write of a register workload has for itself. A replica
/// that lacks an acknowledged write must not have a later receipt from all its peers, nor from one that was seen to have the write.
/// </summary>
public sealed class StalenessWatch
{
    public const string Checked = "bound checked against a missing write";

    private static readonly TimeSpan WatchedEvery = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedCluster _cluster;
    private readonly RegisterWorkload _workload;
    private readonly RegisterWorkloadOptions _options;

    /// <summary>When each process was first seen to have a write, in one of its present groups.</summary>
    private readonly Dictionary<(CoterieNode Node, RegisterWrite Write), (long At, UInt128 Group)> _seen = [];
    private string? _wrong;
    private bool _isStopped;

    /// <summary>Starts to watch, unless the writes are at ANY, which no bound covers.</summary>
    public StalenessWatch(SimulatedCluster cluster, RegisterWorkload workload, RegisterWorkloadOptions options)
    {
        (_cluster, _workload, _options) = (cluster, workload, options);
        _isStopped = options.WriteConsistency == RegisterWorkloadOptions.Any;
        Watch();
    }

    /// <summary>Runs a healed cluster until all bounds are below this age. Returns a violation if that takes too long.</summary>
    public static string? AwaitBelow(SimulatedCluster cluster, TimeSpan age, TimeSpan limit)
    {
        for (var end = cluster.Simulation.Now + limit; ; cluster.Simulation.RunFor(TimeSpan.FromSeconds(1)))
        {
            var high = cluster.Nodes.SelectMany(static node => node.Node?.Staleness ?? [], static (node, bound) => (node, bound))
                .Where(one => !(one.bound.Age < age)).Select(static one => $"{one.node.Machine.Name} has {one.bound}").FirstOrDefault();
            if (high is null || cluster.Simulation.Now > end)
            {
                return high is null ? null : $"{limit} after healing, a bound is not below {age}: {high}";
            }
        }
    }

    /// <summary>Returns the first violation, or null if there was none.</summary>
    public string? Stop()
    {
        _isStopped = true;
        return _wrong;
    }

    private void Watch()
    {
        if (_isStopped)
        {
            return;
        }

        foreach (var node in _cluster.Nodes.Where(static node => node is { Node.Maps: not null, WasGivenUp: false }))
        {
            node.Machine.Process!.Inspect(() => Check(node));
        }

        _cluster.Simulation.Network.After(WatchedEvery, Watch);
    }

    private void Check(SimulatedNode node)
    {
        var running = node.Node!;
        if (running.Metadata.Table(_options.Keyspace, RegisterWorkload.TableName) is not { } table
            || running.Maps!.For(table.Keyspace) is not { } map)
        {
            return;
        }

        List<PeerBound>? bounds = null;
        foreach (var (key, history) in _workload.Histories.Index())
        {
            var partition = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(partition, key);
            if (map.GroupOf(Partitioner.TokenOf(partition)) is not { } group || !group.Present.Contains(running.Id))
            {
                continue;
            }

            foreach (var write in history.Writes.Where(static write => write.Acknowledged is not null))
            {
                if (SeenAt(running, write, group.Name) is not null)
                {
                    continue;
                }

                if (StoredKeys.Has(node, KeyOf(table, partition, write)))
                {
                    _seen[(running, write)] = (_cluster.Simulation.NowTicks, group.Name);
                    continue;
                }

                bounds ??= [.. running.Staleness.Where(bound => (bound.Keyspace, bound.Table) == (table.Keyspace, table.Name))];
                CheckMissing(node, write, group.Name, bounds.FindAll(bound => group.Present.Contains(bound.Peer)));
            }
        }
    }

    private void CheckMissing(SimulatedNode node, RegisterWrite write, UInt128 group, List<PeerBound> bounds)
    {
        _cluster.Probes.Hit(Checked, bounds.Exists(static bound => bound.Age is not null) ? 1 : 0);
        var ofHolder = bounds.Find(bound =>
            _cluster.Nodes.Any(peer => peer.Node?.Id == bound.Peer && Covers(bound, SeenAt(peer.Node!, write, group))));
        if (ofHolder is not null || (bounds.Count > 0 && bounds.TrueForAll(bound => Covers(bound, write.Acknowledged))))
        {
            _wrong ??= $"a bound is wrong at {_cluster.Simulation.Now}: {node.Machine.Name} lacks {write.Value}, which was acknowledged "
                + $"at {new TimeSpan(write.Acknowledged!.Value)}, but has {string.Join(" and ", ofHolder is null ? bounds : [ofHolder])}";
        }
    }

    private long? SeenAt(CoterieNode node, RegisterWrite write, UInt128 group) =>
        _seen.TryGetValue((node, write), out var seen) && seen.Group == group ? seen.At : null;

    /// <summary>Whether the moment is older than the bound. The node's clock may drift by a thousandth.</summary>
    private bool Covers(PeerBound bound, long? moment) => _cluster.Simulation.NowTicks - moment > bound.Age?.Ticks * 1.001;

    private byte[] KeyOf(TableSchema table, byte[] partition, RegisterWrite write)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(table.StorageId, Partitioner.TokenOf(partition), partition, key);
        EntryKey.BeginRow(key);
        EntryKey.WriteClustering(table.Clustering[0], Encoding.UTF8.GetBytes(_options.RowPrefix + write.Value), key);
        return key.WrittenSpan.ToArray();
    }
}
