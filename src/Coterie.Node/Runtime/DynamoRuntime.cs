using Coterie.Dynamo.Backups;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Server.Cql.Execution;
using Coterie.Server.Dynamo;
using Coterie.Server.Dynamo.Background;
using Coterie.Server.Dynamo.Backups;
using Coterie.Server.Dynamo.Execution;
using Coterie.Server.Services;

namespace Coterie.Node.Runtime;

/// <summary>
/// Wires DynamoDB's API: its request handler and the loops that maintain its tables. The loops start with the first table that can need
/// them, on every node, even those that do not listen for this API.
/// </summary>
internal sealed class DynamoRuntime : IAsyncDisposable
{
    private readonly NodeContext _node;
    private readonly ClusterRuntime _cluster;
    private readonly BackgroundLoop[] _loops;
    private readonly TrackedLock _gate = new();

    /// <summary>The loops that are not needed yet.</summary>
    private readonly List<BackgroundLoop> _waiting;
    private readonly List<Task> _starts = [];

    public DynamoRuntime(NodeContext node, ClusterRuntime cluster, ExecutionServices services, IClusterBackups? backups)
    {
        (_node, _cluster) = (node, cluster);
        var items = new ItemParts(services with { Coordinators = node.Parts.ItemCoordinators(services.Coordinators) });
        var parts = new LoopParts(items, cluster.Metadata, cluster.Liveness, cluster.Self, cluster.EpochOf, node.Time)
        {
            NodeStopping = services.Stopping,
        };
        Frontend = new DynamoFrontend(services, items, node.Options.DynamoMode, SizeOf)
        {
            Backups = backups is null ? null : new BackupRequests(services, items.Tables, backups, cluster.Self),
        };
        Batches = new LeaderBatches(services, items);
        var expiryTime = node.Parts.ExpiryTime ?? node.Time;
        _loops = [items.Sweeper, new ItemBackfiller(parts, services.Timeouts.LongestWrite), new ItemExpiry(parts, expiryTime), new StreamSettler(parts, expiryTime)];
        _loops = backups is null ? _loops : [.. _loops, new RestoreFiller(parts, backups)];
        _waiting = [.. _loops];
        cluster.Metadata.Changed += StartIfNeeded;
        StartIfNeeded(cluster.Metadata.Current, cluster.Metadata.Current);
    }

    public DynamoFrontend Frontend { get; }

    /// <summary>Runs CQL logged batches over several leader-based partitions, using the records and recovery of transactions.</summary>
    public LeaderBatches Batches { get; }

    public async ValueTask DisposeAsync()
    {
        _cluster.Metadata.Changed -= StartIfNeeded;
        using (_gate.Enter())
        {
            _waiting.Clear();
        }

        await Task.WhenAll(_starts);
        foreach (var loop in _loops)
        {
            await loop.DisposeAsync();
        }
    }

    private void StartIfNeeded(ClusterMetadata before, ClusterMetadata after)
    {
        using (_gate.Enter())
        {
            var tables = after.Keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values).Where(static table => table.Options.Items is not null);
            if (_waiting.FindAll(loop => tables.Any(table => loop is not StreamSettler || !table.Feeds.IsEmpty)) is [_, ..] needed)
            {
                _waiting.RemoveAll(needed.Contains);
                _starts.Add(StartAsync(needed));
            }
        }
    }

    private async Task StartAsync(List<BackgroundLoop> loops)
    {
        // Yield, so that the loops start outside the metadata change handler, which must be quick.
        await Task.Yield();
        loops.ForEach(_node.Start);
    }

    /// <summary>
    /// Estimates a table's size from this node's entries (including deleted entries) and its share of the ring. Bytes are known
    /// only for the whole store, so they are apportioned by entries.
    /// </summary>
    private (long Rows, long Bytes) SizeOf(TableSchema table)
    {
        var ranges = _cluster.Maps.For(table.Keyspace)?.Ranges ?? [];
        var share = ranges.Where(range => range.Replicas.Contains(_cluster.Self)).Sum(static range => (double)range.End.Value - range.Start.Value) / ulong.MaxValue;
        var all = _cluster.Metadata.Current.Stored.Values.SelectMany(static keyspace => keyspace.Tables.Values).Sum(EntriesOf);
        var rows = share > 0 ? (long)Math.Round(EntriesOf(table) / share) : 0;
        return (rows, all > 0 ? rows * (_node.Engine.ApproximateBytes() / all) : 0);
    }

    private long EntriesOf(TableSchema table) => _node.Leaves.EstimateEntries(table.StorageId.Value);
}
