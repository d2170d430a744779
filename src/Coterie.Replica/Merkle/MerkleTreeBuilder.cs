using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Keeps a node's Merkle trees current: rehashes modified leaves at a limited rate, and deletes the data of dropped tables. Leaves of
/// leader-based tables are never compared; they are only split when they grow, so that a sweep need not read the whole table.
/// </summary>
public sealed class MerkleTreeBuilder : BackgroundLoop
{
    private const long RowsPerReadMax = 8_192;

    private readonly IStorageEngine _engine;
    private readonly IStorageWriter _writer;
    private readonly MerkleLeaves _leaves;
    private readonly LiveTables _tables;
    private readonly Horizons _horizons;
    private readonly TimeProvider _time;
    private readonly MerkleOptions _options;
    private readonly MerkleCounters _counters;
    private readonly ILogger _logger;
    private readonly CleanLeaves _clean;
    private readonly LeafMigration _migration;

    public MerkleTreeBuilder(
        IStorageEngine engine,
        IStorageWriter writer,
        MerkleLeaves leaves,
        LiveTables tables,
        Horizons horizons,
        TimeProvider time,
        MerkleOptions options,
        MerkleCounters counters,
        ILogger<MerkleTreeBuilder> logger)
    {
        _engine = engine;
        _writer = writer;
        _leaves = leaves;
        _tables = tables;
        _horizons = horizons;
        _time = time;
        _options = options;
        _counters = counters;
        _logger = logger;
        _clean = new CleanLeaves(leaves.Survey, options, time);
        _migration = new LeafMigration(leaves.Survey, tables);
    }

    protected override async Task RunAsync()
    {
        var hasWork = true;
        while (true)
        {
            await Task.Delay(_time.UntilNext(hasWork ? _options.Interval : _options.RestInterval), _time, Stopping);
            _leaves.Tick();
            await ForgetDeadTablesAsync();
            hasWork = await ReadDirtyAsync();
            hasWork |= await ReadCleanAsync();
        }
    }

    /// <returns>Whether there was anything to read.</returns>
    private async Task<bool> ReadDirtyAsync()
    {
        var budget = (long)(_options.RowsPerSecond * _options.Interval.TotalSeconds);
        var views = _leaves.TakeDirty(budget, table => !_tables.IsLeaderBased(new StorageId(table)));
        foreach (var view in views)
        {
            if (budget <= 0 || Stopping.IsCancellationRequested)
            {
                _leaves.Requeue(view.Leaf);
                continue;
            }

            var rows = await TryReadAsync(view, budget);
            budget -= rows ?? budget;
            if (rows is null)
            {
                _leaves.Requeue(view.Leaf);
            }
        }

        return await MigrateAsync(budget) || views.Count > 0;
    }

    /// <summary>Rehashes leaves of an old digest form, with the budget that the modified leaves left over.</summary>
    /// <returns>Whether there was anything to migrate.</returns>
    private async Task<bool> MigrateAsync(long budget)
    {
        var views = _migration.Take(_tables.DigestForm, budget);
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
            if (view.LastBatch <= _leaves.CommittedBatch && !Stopping.IsCancellationRequested && !_tables.IsLeaderBased(TableOf(view)))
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
            var now = new CreationTime(_time.GetUtcNow().ToUnixTimeMilliseconds());
            if (StorageWork<LeafReading>.TryRun(_engine, () => LeafReading.Of(view.Form, _engine, view.Start, view.End, now, RowsPerReadMax)) is not { } read)
            {
                return;
            }

            var reading = await read;
            _counters.CleanLeavesRead.Increment();
            if (reading.ResumeAt is null && reading.Contents is [var content] && content.Hash == view.Hash && content.Count == view.Count)
            {
                return;
            }

            // The leaf may have been written to meanwhile. If not, store what was read, and the next exchange finds the difference.
            var rewrite = new LeafRewrite(_leaves, view, reading, readAll: true);
            if (_writer.TryEnqueue(rewrite) && await rewrite.Done == WriteResult.Durable && rewrite.WasUnchanged)
            {
                _counters.LeavesWrong.Increment();
                ReplicaLog.LeafWrong(_logger, Convert.ToHexString(view.Start), view.Count, reading.RowsRead);
            }
        }
        catch (Exception exception)
        {
            if (exception is StorageCorruptException or MalformedDataException)
            {
                _counters.Corrupt.Increment();
            }

            ReplicaLog.LeafNotRead(_logger, exception);
        }
    }

    /// <summary>Rehashes a leaf. Returns the number of entries read; null if it could not be read or the result not stored.</summary>
    private async Task<long?> TryReadAsync(LeafView view, long budget)
    {
        try
        {
            // Check before reading: the leaf's last write must be visible to the read, or the hash would miss it.
            var readAll = view.LastBatch <= _leaves.CommittedBatch;
            var form = _tables.DigestForm;
            var now = new CreationTime(_time.GetUtcNow().ToUnixTimeMilliseconds());
            if (StorageWork<LeafReading>.TryRun(_engine, () => LeafReading.Of(form, _engine, view.Start, view.End, now, Math.Min(budget, RowsPerReadMax))) is not { } read)
            {
                return null;
            }

            var reading = await read;
            _counters.RowsRead.Add(reading.RowsRead);
            var rewrite = new LeafRewrite(_leaves, view, reading, readAll);
            if (!_writer.TryEnqueue(rewrite) || await rewrite.Done != WriteResult.Durable)
            {
                return null;
            }

            if (!rewrite.WasUnchanged || !readAll)
            {
                _leaves.Requeue(view.Leaf);
                return reading.RowsRead;
            }

            _counters.LeavesHashed.Add(reading.Contents.Count);
            return reading.RowsRead;
        }
        catch (Exception exception)
        {
            // Whatever the disk error, only this leaf fails. The next one is still tried.
            if (exception is StorageCorruptException or MalformedDataException)
            {
                _counters.Corrupt.Increment();
            }

            ReplicaLog.LeafNotRead(_logger, exception);
            return null;
        }
    }

    private async Task ForgetDeadTablesAsync()
    {
        var removed = false;
        foreach (var table in _leaves.Survey.Tables())
        {
            if (_tables.Keeps(new StorageId(table)))
            {
                continue;
            }

            var removal = new TableRemoval(table, _engine.Format);
            if (_writer.TryEnqueue(removal) && await removal.Done == WriteResult.Durable)
            {
                _leaves.Forget(table);
                removed = true;
                ReplicaLog.TableRemoved(_logger, new StorageId(table));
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
            await _horizons.ForgetDeadTablesAsync();
        }
        catch (IOException)
        {
            // The store reports the failure again on the next write. The leftover state is small, and goes with the next dropped table.
        }
    }
}
