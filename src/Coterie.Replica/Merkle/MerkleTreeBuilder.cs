using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Trees;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Keeps a node's Merkle trees current: rehashes modified leaves at a limited rate, and deletes the data of dropped tables. Leaves of
/// leader-based tables are never compared; they are only split when they grow, so that a sweep need not read the whole table.
/// </summary>
public sealed class MerkleTreeBuilder(
    IStorageEngine engine,
    IStorageWriter writer,
    MerkleLeaves leaves,
    LiveTables tables,
    Horizons horizons,
    TimeProvider time,
    TreeOptions options,
    MerkleCounters counters,
    ILogger<MerkleTreeBuilder> logger) : BackgroundLoop
{
    private const long RowsPerReadMax = 8_192;

    private readonly CleanLeaves _clean = new CleanLeaves(leaves.Survey, options, time);
    private readonly LeafMigration _migration = new LeafMigration(leaves.Survey, tables);

    protected override async Task RunAsync()
    {
        var hasWork = true;
        while (true)
        {
            await Task.Delay(time.UntilNext(hasWork ? options.Interval : options.RestInterval), time, Stopping);
            leaves.Tick();
            await ForgetDeadTablesAsync();
            hasWork = await ReadDirtyAsync();
            hasWork |= await ReadCleanAsync();
        }
    }

    /// <returns>Whether there was anything to read.</returns>
    private async Task<bool> ReadDirtyAsync()
    {
        var budget = (long)(options.RowsPerSecond * options.Interval.TotalSeconds);
        var views = leaves.TakeDirty(budget, table => !tables.IsLeaderBased(new StorageId(table)));
        foreach (var view in views)
        {
            if (budget <= 0 || Stopping.IsCancellationRequested)
            {
                leaves.Requeue(view.Leaf);
                continue;
            }

            var rows = await TryReadAsync(view, budget);
            budget -= rows ?? budget;
            if (rows is null)
            {
                leaves.Requeue(view.Leaf);
            }
        }

        return await MigrateAsync(budget) || views.Count > 0;
    }

    /// <summary>Rehashes leaves of an old digest form, with the budget that the modified leaves left over.</summary>
    /// <returns>Whether there was anything to migrate.</returns>
    private async Task<bool> MigrateAsync(long budget)
    {
        var views = _migration.Take(tables.DigestForm, budget);
        foreach (var view in views)
        {
            if (budget <= 0 || Stopping.IsCancellationRequested || await TryReadAsync(view, budget) is not { } rows)
            {
                _migration.GoBackTo(view);
                return true;
            }

            budget -= rows;
        }

        return views.Count > 0;
    }

    private async Task<bool> ReadCleanAsync()
    {
        var views = _clean.Take();
        foreach (var view in views)
        {
            if (view.LastBatch <= leaves.CommittedBatch && !Stopping.IsCancellationRequested && !tables.IsLeaderBased(TableOf(view)))
            {
                await TryCheckAsync(view);
            }
        }

        return views.Count > 0;
    }

    private static StorageId TableOf(LeafView view) => new(MerkleLeaves.TableOf(view.Start));

    private async Task TryCheckAsync(LeafView view)
    {
        try
        {
            var now = new CreationTime(time.GetUtcNow().ToUnixTimeMilliseconds());
            if (StorageWork<LeafReading>.TryRun(engine, () => LeafReading.Of(view.Form, engine, view.Start, view.End, now, RowsPerReadMax)) is not { } read)
            {
                return;
            }

            var reading = await read;
            counters.CleanLeavesRead.Increment();
            if (reading.ResumeAt is null && reading.Contents is [var content] && content.Hash == view.Hash && content.Count == view.Count)
            {
                return;
            }

            // The hash differs. Unless a write explains that, the stored hash is wrong: replace it, so that the next exchange finds any difference.
            var rewrite = new LeafRewrite(leaves, view, reading, readAll: true);
            if (writer.TryEnqueue(rewrite) && await rewrite.Done == WriteResult.Durable && rewrite.WasUnchanged)
            {
                counters.LeavesWrong.Increment();
                ReplicaLog.LeafWrong(logger, Convert.ToHexString(view.Start), view.Count, reading.RowsRead);
            }
        }
        catch (Exception exception)
        {
            if (exception is StorageCorruptException or MalformedDataException)
            {
                counters.Corrupt.Increment();
            }

            ReplicaLog.LeafNotRead(logger, exception);
        }
    }

    /// <summary>Rehashes a leaf. Returns the number of entries read; null if it could not be read or the result not stored.</summary>
    private async Task<long?> TryReadAsync(LeafView view, long budget)
    {
        try
        {
            // Check before reading: the leaf's last write must be visible to the read, or the hash would miss it.
            var readAll = view.LastBatch <= leaves.CommittedBatch;
            var form = tables.DigestForm;
            var now = new CreationTime(time.GetUtcNow().ToUnixTimeMilliseconds());
            if (StorageWork<LeafReading>.TryRun(engine, () => LeafReading.Of(form, engine, view.Start, view.End, now, Math.Min(budget, RowsPerReadMax))) is not { } read)
            {
                return null;
            }

            var reading = await read;
            counters.RowsRead.Add(reading.RowsRead);
            var rewrite = new LeafRewrite(leaves, view, reading, readAll);
            if (!writer.TryEnqueue(rewrite) || await rewrite.Done != WriteResult.Durable)
            {
                return null;
            }

            if (!rewrite.WasUnchanged || !readAll)
            {
                leaves.Requeue(view.Leaf);
                return reading.RowsRead;
            }

            counters.LeavesHashed.Add(reading.Contents.Count);
            return reading.RowsRead;
        }
        catch (Exception exception)
        {
            // Whatever the disk error, only this leaf fails. The next one is still tried.
            if (exception is StorageCorruptException or MalformedDataException)
            {
                counters.Corrupt.Increment();
            }

            ReplicaLog.LeafNotRead(logger, exception);
            return null;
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
