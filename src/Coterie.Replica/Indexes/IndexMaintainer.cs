using Coterie.Model.Keys;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Tables;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Indexes;

/// <summary>Maintains a node's secondary indexes: builds new ones, sweeps stale entries, and removes dropped indexes.</summary>
public sealed class IndexMaintainer : BackgroundLoop
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private readonly IStorageEngine _engine;
    private readonly IStorageWriter _writer;
    private readonly LiveTables _tables;
    private readonly IndexWrites _writes;
    private readonly TimeProvider _time;
    private readonly IndexOptions _options;
    private readonly ILogger _logger;
    private readonly IndexBuild _build;
    private readonly IndexSweep _sweep;
    private readonly Dictionary<uint, long> _writtenSince = [];
    private readonly Dictionary<uint, long> _entries = [];

    /// <summary>Each index's build progress, as stored in <see cref="IndexRecords"/>. Copied on write.</summary>
    private volatile Dictionary<uint, byte[]> _records;
    private volatile HashSet<uint> _suspects = [];
    private object? _known;
    private long _saidProgress;

    public IndexMaintainer(
        IStorageEngine engine, IStorageWriter writer, LiveTables tables, IndexWrites writes, TimeProvider time, IndexOptions options,
        ILogger<IndexMaintainer> logger, StepSizes? steps = null)
    {
        steps ??= StepSizes.Default;
        (_engine, _writer, _tables, _writes, _time, _options, _logger) = (engine, writer, tables, writes, time, options, logger);
        _build = new IndexBuild(engine, writer, steps.IndexedRows);
        _sweep = new IndexSweep(engine, writer, writes, time, steps.SweptIndexEntries);
        _records = IndexRecords.Read(engine);
    }

    /// <summary>Whether the index covers all local rows. Reads do not use it until then.</summary>
    public bool IsBuilt(StorageId index) => _records.TryGetValue(index.Value, out var next) && next.Length == 0;

    /// <summary>Whether the index is maintained on this node and not fully built yet.</summary>
    public bool IsBuilding(StorageId index) => !IsBuilt(index) && _tables.Indexes.Values.Any(table => table.Only(index) is not null);

    /// <summary>Schedules a sweep of the index, because a read met many stale entries.</summary>
    internal void Suspect(StorageId index)
    {
        if (!_suspects.Contains(index.Value))
        {
            _suspects = [.. _suspects, index.Value];
        }
    }

    /// <returns>Whether there may be more to do soon.</returns>
    internal async Task<bool> StepAsync()
    {
        if (_engine.Format < StorageAreas.IndexesSince)
        {
            return false;
        }

        await RemoveDeadAsync();
        return await BuildAsync() || await SweepAsync();
    }

    protected override async Task RunAsync()
    {
        var hasWork = true;
        while (true)
        {
            await Task.Delay(_time.UntilNext(hasWork ? _options.Interval : _options.RestInterval), _time, Stopping);
            try
            {
                hasWork = await StepAsync();
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                // Whatever the disk error, retry later. Reads scan all rows while an index is incomplete.
                ReplicaLog.IndexNotKept(_logger, exception);
            }
        }
    }

    /// <returns>Whether there is more to do.</returns>
    private async Task<bool> BuildAsync()
    {
        var budget = (long)(_options.RowsPerSecond * _options.Interval.TotalSeconds);
        foreach (var table in _tables.Indexes.Values)
        {
            foreach (var id in table.Columns.Select(static column => column.Id))
            {
                var isBegun = _records.TryGetValue(id.Value, out var next);
                if (isBegun && next!.Length == 0)
                {
                    continue;
                }

                if (!isBegun && !await TryBarrierAsync())
                {
                    return true;
                }

                next ??= KeyRange.Of(table.Table.StorageId).Lower;
                while (next.Length > 0)
                {
                    if (budget <= 0 || Stopping.IsCancellationRequested || await _build.StepAsync(table.Only(id)!, next) is not var (after, rows))
                    {
                        return true;
                    }

                    budget -= rows;
                    next = after;
                    _records = new Dictionary<uint, byte[]>(_records) { [id.Value] = next };
                    LogProgress(id, table.Table, next);
                }

                ReplicaLog.IndexBuilt(_logger, id, table.Table.Keyspace, table.Table.Name);
            }
        }

        return false;
    }

    private void LogProgress(StorageId index, TableSchema table, byte[] next)
    {
        if (next.Length >= DataKey.TokenStartBytes && _time.GetElapsedTime(_saidProgress) >= ProgressInterval)
        {
            _saidProgress = _time.GetTimestamp();
            ReplicaLog.IndexBuilding(_logger, index, table.Keyspace, table.Name, (int)(100 * (((double)DataKey.TokenOf(next).Value - long.MinValue) / ulong.MaxValue)));
        }
    }

    /// <summary>A write barrier: the build then sees all earlier writes, and all later writes add their own index entries.</summary>
    private async Task<bool> TryBarrierAsync()
    {
        var before = new IndexEntriesWrite();
        return _writer.TryEnqueue(before) && await before.Done == WriteResult.Durable;
    }

    /// <returns>Whether anything was swept.</returns>
    private async Task<bool> SweepAsync()
    {
        var swept = false;
        foreach (var table in _tables.Indexes.Values)
        {
            foreach (var id in table.Columns.Select(static column => column.Id).Where(IsBuilt))
            {
                var written = _writtenSince[id.Value] = _writtenSince.GetValueOrDefault(id.Value) + _writes.TakeWritten(id);
                var isSuspect = _suspects.Contains(id.Value);
                if (!isSuspect && written < Math.Max(_options.SweptEntriesMin, _entries.GetValueOrDefault(id.Value)))
                {
                    continue;
                }

                _suspects = [.. _suspects.Where(suspect => suspect != id.Value)];
                _writtenSince[id.Value] = 0;
                _entries[id.Value] = await SweepAsync(table.Only(id)!);
                swept = true;
            }
        }

        return swept;
    }

    private async Task<long> SweepAsync(TableIndexes index)
    {
        var entries = 0L;
        byte[]? next = KeyRange.Of(index.Columns[0].Id).Lower;
        while (next is not null && !Stopping.IsCancellationRequested)
        {
            var step = await _sweep.StepAsync(index, next);
            next = step.Next;
            entries += step.Entries;
        }

        return entries;
    }

    private async Task RemoveDeadAsync()
    {
        if (ReferenceEquals(_tables.Indexes, _known))
        {
            return;
        }

        // List the stored indexes before the live ones, so that an index created in between is not taken for a dropped one.
        var found = IndexRecords.WithEntries(_engine);
        var live = _tables.Indexes;
        var ids = live.Values.SelectMany(static table => table.Columns).Select(static column => column.Id.Value).ToHashSet();
        foreach (var dead in found.Concat(_records.Keys).Distinct().Where(id => !ids.Contains(id) && !_tables.IsNotYetKnown(new StorageId(id))).ToList())
        {
            var removal = new IndexEntriesWrite { Dropped = dead };
            if (!_writer.TryEnqueue(removal) || await removal.Done != WriteResult.Durable)
            {
                return;
            }

            _records = _records.Where(record => record.Key != dead).ToDictionary();
            ReplicaLog.IndexRemoved(_logger, new StorageId(dead));
        }

        _known = live;
    }
}
