using Coterie.Model;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Server;
using Coterie.Server.Cql.Execution;
using Coterie.Server.Dynamo;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Node.Runtime;

/// <summary>DynamoDB's API on this node: what answers its requests, and the loops that look after its tables. The loops start with the first such table, on every node, whether it listens for that API or not.</summary>
internal sealed class DynamoRuntime : IAsyncDisposable
{
    private readonly NodeContext _node;
    private readonly ClusterRuntime _cluster;
    private readonly BackgroundLoop[] _loops;
    private readonly TrackedLock _gate = new();

    /// <summary>Null: the loops have not been needed yet.</summary>
    private Task? _started;

    public DynamoRuntime(NodeContext node, ClusterRuntime cluster, ExecutionServices services)
    {
        (_node, _cluster) = (node, cluster);
        var items = new ItemParts(services with { Coordinators = node.Parts.ItemCoordinators(services.Coordinators) });
        var parts = new LoopParts(items, cluster.Metadata, cluster.Liveness, cluster.Self, cluster.EpochOf, node.Time);
        Frontend = new DynamoFrontend(services, items, node.Options.DynamoMode, SizeOf);
        Batches = new LeaderBatches(services, items);
        _loops = [items.Sweeper, new ItemFiller(parts, services.Timeouts.LongestWrite), new ItemExpiry(parts, node.Parts.ExpiryTime ?? node.Time)];
        cluster.Metadata.Changed += StartIfNeeded;
        StartIfNeeded(cluster.Metadata.Current, cluster.Metadata.Current);
    }

    public DynamoFrontend Frontend { get; }

    /// <summary>CQL's logged batches over several leader-based partitions have their records and their recovery in common with transactions.</summary>
    public LeaderBatches Batches { get; }

    public async ValueTask DisposeAsync()
    {
        _cluster.Metadata.Changed -= StartIfNeeded;
        using (_gate.Enter())
        {
            _started ??= Task.CompletedTask;
        }

        await _started;
        foreach (var loop in _loops)
        {
            await loop.DisposeAsync();
        }
    }

    private void StartIfNeeded(ClusterMetadata before, ClusterMetadata after)
    {
        using (_gate.Enter())
        {
            if (_started is null && after.Keyspaces.Values.Any(static keyspace => keyspace.Tables.Values.Any(static table => table.Options.Items is not null)))
            {
                _started = StartAsync();
            }
        }
    }

    private async Task StartAsync()
    {
        // Not inside the change of the metadata, whose handlers must be short.
        await Task.Yield();
        Array.ForEach(_loops, _node.Start);
    }

    /// <summary>From this node's last count of entries, deleted ones too, and its share of the ring. Bytes are counted for the store as a whole, so a table gets them in proportion.</summary>
    private (long Rows, long Bytes) SizeOf(TableSchema table)
    {
        var ranges = _cluster.Maps.For(table.Keyspace)?.Ranges ?? [];
        var share = ranges.Where(range => range.Replicas.Contains(_cluster.Self)).Sum(static range => (double)range.End.Value - range.Start.Value) / ulong.MaxValue;
        var all = _cluster.Metadata.Current.Stored.Values.SelectMany(static keyspace => keyspace.Tables.Values).Sum(EntriesOf);
        var rows = share > 0 ? (long)Math.Round(EntriesOf(table) / share) : 0;
        return (rows, all > 0 ? rows * (_node.Engine.ApproximateBytes() / all) : 0);
    }

    private long EntriesOf(TableSchema table) => _node.Leaves.Survey.Describe(table.StorageId.Value).Entries;
}
