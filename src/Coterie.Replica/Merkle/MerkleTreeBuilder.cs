using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Keeps a node's Merkle trees current in the background: updates, saves, verifies and joins leaves, and deletes dropped tables. Leaves of
/// leader-based tables are never hashed; they are only split when they grow, so that a sweep need not read the whole table.
/// </summary>
public sealed class MerkleTreeBuilder(
    IStorageEngine engine,
    IStorageWriter writer,
    MerkleLeaves leaves,
    LeafHasher hasher,
    LiveTables tables,
    Horizons horizons,
    TimeProvider time,
    ClientsFirst clientsFirst,
    TreeOptions options,
    MerkleCounters counters,
    ILogger<MerkleTreeBuilder> logger) : BackgroundLoop
{
    /// <summary>The most hashes saved in one write, since clients' writes wait behind it.</summary>
    private const int LeavesPerSave = 256;

    private readonly LeafJoiner _joiner = new(engine, writer, leaves);
    private readonly CleanLeaves _clean = new CleanLeaves(leaves.Survey, options, time);

    protected override async Task RunAsync()
    {
        var hasWork = true;
        while (true)
        {
            await Task.Delay(time.UntilNext(hasWork ? options.Interval : options.RestInterval), time, Stopping);
            leaves.Tick();
            await ForgetDeadTablesAsync();
            hasWork = await UpdateAsync();
            await SaveAsync();
            hasWork |= await _joiner.StepAsync();
            hasWork |= await ReadCleanAsync();
        }
    }

    /// <returns>Whether any leaf had to be read whole.</returns>
    private async Task<bool> UpdateAsync()
    {
        var budget = (long)(options.RowsPerSecond * options.Interval.TotalSeconds);
        var update = hasher.TryUpdateAsync(
            () => leaves.TakeDirty(budget, table => !tables.IsLeaderBased(new StorageId(table))), budget, clientsFirst);
        return await update is not { } rehashed || rehashed.Tried > 0;
    }

    /// <summary>Stores the hashes of tracked leaves, so that a crash does not make the node read them whole.</summary>
    private async Task SaveAsync()
    {
        foreach (var some in leaves.Tracker.Unsaved().Chunk(LeavesPerSave))
        {
            var save = new LeafSave(leaves, some);
            if (!writer.TryEnqueue(save) || await save.Done != WriteResult.Durable)
            {
                return;
            }

            counters.LeavesHashed.Add(save.Saved);
        }
    }

    private async Task<bool> ReadCleanAsync()
    {
        var views = _clean.Take();
        foreach (var view in views)
        {
            if (!Stopping.IsCancellationRequested && !tables.IsLeaderBased(TableOf(view)))
            {
                await TryCheckAsync(view);
            }
        }

        return _clean.IsInPass;
    }

    private static StorageId TableOf(LeafView view) => new(MerkleLeaves.TableOf(view.Start));

    private async Task TryCheckAsync(LeafView view)
    {
        if (await hasher.TryReadAsync(engine, view, long.MaxValue) is not { } reading)
        {
            return;
        }

        counters.CleanLeavesRead.Increment();
        var sum = reading.Contents.Aggregate(LeafSum.Empty, static (total, content) => total.Plus(content.Sum));
        var isHashRight = sum.Hash == view.Hash && sum.Count == view.Count;

        // Up to 0.10.0, a sweep could keep a partition's deletion and record the leaf as having none.
        if (isHashRight && sum.OldestPurgeable >= view.OldestPurgeable)
        {
            return;
        }

        // Unless a write explains the difference, the stored hash is wrong. It is replaced either way, since differences never correct it.
        if (!view.IsClean || view.Leaf.LastBatch != view.LastBatch)
        {
            leaves.Tracker.Abandon(view.Leaf, LeafState.Tracked);
        }
        else if (await hasher.TryUpdateAsync(() => [view], long.MaxValue) is { Hashed: > 0 } && !isHashRight)
        {
            counters.LeavesWrong.Increment();
            ReplicaLog.LeafWrong(logger, Convert.ToHexString(view.Start), view.Count, reading.RowsRead);
        }
    }

    private async Task ForgetDeadTablesAsync()
    {
        var removed = false;
        foreach (var table in leaves.Survey.Tables())
        {
            if (tables.Keeps(new StorageId(table)))
            {
                continue;
            }

            var removal = new TableRemoval(table, engine.Format);
            if (writer.TryEnqueue(removal) && await removal.Done == WriteResult.Durable)
            {
                leaves.Forget(table);
                _joiner.Forget(table);
                removed = true;
                ReplicaLog.TableRemoved(logger, new StorageId(table));
            }
        }

        if (removed)
        {
            await TryForgetDeletesAsync();
        }
    }

    private async Task TryForgetDeletesAsync()
    {
        try
        {
            await horizons.ForgetDeadTablesAsync();
        }
        catch (IOException)
        {
            // The store reports the failure again on the next write. The leftover state is small, and is deleted when the next table is dropped.
        }
    }
}
