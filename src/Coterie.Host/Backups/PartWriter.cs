using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Storage;
using Coterie.Storage.Rocks;

namespace Coterie.Host.Backups;

/// <summary>Writes this node's part of one backup. Each instance runs once.</summary>
/// <param name="name">The backup's name.</param>
internal sealed class PartWriter(CoterieNode node, RocksEngine engine, string datacenter, TimeProvider time, BackupDirectory directory, string name)
{
    /// <summary>The disk space that a backup leaves free. The node's store rejects writes when less than a quarter of this is free.</summary>
    private const long FreeBytesMin = 256L * 1024 * 1024;

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private volatile PartProgress _progress = new(false, null, 0, 0, []);

    public PartProgress Progress => _progress;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Yield first: the caller holds a lock, and messages must not be sent while a lock is held.
        await Task.Yield();
        try
        {
            // Find the incomplete ranges before the checkpoint: a complete range might then be listed as incomplete, but never the reverse.
            var before = node.Metadata;
            var (undecided, behind) = (UndecidedAsync(node.Metadata, cancellationToken), BehindAsync(node.Metadata));
            var lacks = Incomplete(node.Metadata).Concat(await undecided).Concat(await behind).ToList();
            using var lent = await engine.TemporarySnapshotAsync();
            var (taken, metadata) = (time.GetUtcNow(), node.Metadata);
            if (node.Sweeps is not { IsHeld: true } sweeps)
            {
                throw new BackupException("it took too long to flush memory to disk: in the meantime the node may have swept tombstones for data that other nodes still have");
            }

            sweeps.Release();
            await Task.Factory.StartNew(() => Copy(lent.Path, before, metadata, taken, lacks, cancellationToken), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        catch (Exception exception)
        {
            // On any failure, this node's part of the backup is not written, and the coordinator gets the reason.
            node.Sweeps?.Release();
            _progress = _progress with { Done = true, Problem = exception.Message };
        }
    }

    private void Copy(string store, ClusterMetadata before, ClusterMetadata metadata, DateTimeOffset taken, List<LackingRange> lacks, CancellationToken cancellationToken)
    {
        try
        {
            var earlier = directory.Latest();
            var path = directory.Begin(name);
            var copy = new StoreCopy(earlier is null ? null : BackupPart.StoreIn(earlier), FreeBytesMin);
            copy.Make(store, BackupPart.StoreIn(path), cancellationToken);
            BackupPart.Describe(path, name, node.Id, before, metadata, taken, lacks);
            directory.Finish(name);
            _progress = new PartProgress(true, null, copy.BytesLinked, copy.BytesCopied, lacks);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or StorageFullException or OperationCanceledException)
        {
            directory.Abandon(name);
            throw;
        }
    }

    /// <summary>Returns the ranges whose data this node has lost and not yet recovered.</summary>
    private IEnumerable<LackingRange> Incomplete(ClusterMetadata metadata) =>
        from keyspace in metadata.Keyspaces.Values
        where !keyspace.IsLeaderBased
        from table in keyspace.Tables.Values
        from kept in node.Deletes?.Index.StatesOf(table.StorageId) ?? []
        where kept.State.Deletes.IsIncomplete
        from span in kept.Group.Ranges
        select new LackingRange(keyspace.Name, table.Name, span.Start.Value, span.End.Value);

    /// <summary>Waits for pending Paxos proposals to commit, and returns the ranges in which a proposal is still pending at the timeout. The wait is needed
    /// because a conditional write is acknowledged once all replicas have accepted it, just before it is written to their tables.</summary>
    private async Task<IEnumerable<LackingRange>> UndecidedAsync(ClusterMetadata metadata, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var left = node.PendingProposals?.PendingSince(began) ?? [];
        while (left.Count > 0 && time.GetElapsedTime(began) < CatchUpTimeout)
        {
            await Task.Delay(Pause, time, cancellationToken);
            left = node.PendingProposals?.PendingSince(began) ?? [];
        }

        return left.SelectMany(pending =>
            from keyspace in metadata.Keyspaces.Values
            from table in keyspace.Tables.Values
            where table.StorageId == pending.Table
            from range in ReplicaMap.Create(metadata, keyspace, datacenter).Ranges
            where pending.Token.Value > range.Start.Value && pending.Token.Value <= range.End.Value
            select new LackingRange(keyspace.Name, table.Name, range.Start.Value, range.End.Value)).Distinct();
    }

    /// <summary>Waits until this node has applied all committed Raft entries, and returns the ranges in which it cannot catch up. The wait is needed because a
    /// write is acknowledged before it is applied to the tables.</summary>
    private async Task<IEnumerable<LackingRange>> BehindAsync(ClusterMetadata metadata)
    {
        var closed = node.Groups.Where(static group => group.IsClosed).Select(static group => group.Group.Id).ToHashSet();
        var ranges = metadata.Keyspaces.Values.Where(static keyspace => keyspace.IsLeaderBased)
            .SelectMany(keyspace => ReplicaMap.Create(metadata, keyspace, datacenter).Ranges.Select(range => (keyspace.Name, Range: range)))
            .Where(one => one.Range.Replicas.Contains(node.Id)).ToList();
        var groups = ranges.Select(static one => one.Range.Replicas).DistinctBy(static members => members.Group).ToList();
        var caughtUp = await Task.WhenAll(groups.Select(members => node.CatchUpAsync(members, CatchUpTimeout)));
        closed.UnionWith(groups.Where((_, i) => !caughtUp[i]).Select(static members => members.Group));
        return ranges.Where(one => closed.Contains(one.Range.Replicas.Group))
            .Select(static one => new LackingRange(one.Name, null, one.Range.Start.Value, one.Range.End.Value));
    }
}
