using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Brings the hashes of Merkle leaves up to date, one update at a time. An update applies the log of written keys to all
/// tracked leaves, and rehashes some other leaves by reading all their rows. Both steps use the same snapshot, so a leaf can be
/// hashed while it is being written to.
/// </summary>
public sealed class LeafHasher : IAsyncDisposable
{
    private const int WaitingMax = 256;

    /// <summary>The time after which an update starts to read no further leaf, because other updates are waiting for it.</summary>
    private static readonly TimeSpan RehashTimeMax = TimeSpan.FromSeconds(2);

    private readonly IStorageEngine _engine;
    private readonly IStorageWriter _writer;
    private readonly MerkleLeaves _leaves;
    private readonly LiveTables _tables;
    private readonly TimeProvider _time;
    private readonly MerkleCounters _counters;
    private readonly ILogger _logger;
    private Task _lastUpdate = Task.CompletedTask;
    private int _waiting;
    private long _updates;

    /// <summary>The sequence number of the last update that took a log of written keys from the tracker.</summary>
    private long _lastTaken;

    /// <summary>The log being applied. It outlives an update only if the I/O pool was full.</summary>
    private LeafDifferences? _differences;

    public LeafHasher(
        IStorageEngine engine, IStorageWriter writer, MerkleLeaves leaves, LiveTables tables, TimeProvider time, MerkleCounters counters,
        ILogger<LeafHasher> logger)
    {
        (_engine, _writer, _leaves, _tables, _time, _counters, _logger) = (engine, writer, leaves, tables, time, counters, logger);
        leaves.Tracker.Start();
    }

    private CreationTime Now => new(_time.GetUtcNow().ToUnixTimeMilliseconds());

    public async ValueTask DisposeAsync()
    {
        _leaves.Tracker.Stop();
        using var turn = await TakeTurnAsync();
        DropDifferences();
    }

    /// <summary>Completes when the hashes of all tracked leaves include every write that was durable before the call.</summary>
    /// <param name="select">Chooses the leaves to read whole, once earlier updates have ended.</param>
    /// <param name="budget">The limit on reading those, in units of <see cref="LeafReading.Cost"/>.</param>
    /// <param name="clientsFirst">Slows a background update down while clients are served; null to run at full speed.</param>
    /// <returns>Null if the node is overloaded or stopping. The hashes of tracked leaves may then be out of date.</returns>
    internal async Task<Rehashed?> TryUpdateAsync(Func<IReadOnlyList<LeafView>> select, long budget, ClientsFirst? clientsFirst = null)
    {
        try
        {
            if (Interlocked.Increment(ref _waiting) > WaitingMax)
            {
                return null;
            }

            var updatesBefore = Volatile.Read(ref _updates);
            using var turn = await TakeTurnAsync();
            var pace = clientsFirst is null ? null : new UpdatePace(clientsFirst, _time, () => Volatile.Read(ref _waiting) > 1);
            if (!await TryApplyDifferencesAsync(pace))
            {
                return null;
            }

            // If no leaf is to be read, skip the update when another has begun since this call: it has already applied all
            // the keys that this call needs.
            DropDifferences();
            var views = select();
            return views.Count == 0 && _lastTaken > updatesBefore ? default(Rehashed) : await TryUpdateAsync(views, budget, pace);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>Reads a leaf on the I/O pool. Returns null if the pool is full or the leaf cannot be read.</summary>
    internal async Task<LeafReading?> TryReadAsync(IStorageReader store, LeafView view, long costMax)
    {
        try
        {
            var (now, bits) = (Now, _leaves.Bits);
            var read = StorageWork<LeafReading>.TryRun(
                _engine, () => LeafReading.Of(store, view.Start, view.End, now, costMax, bits));
            return read is null ? null : await read;
        }
        catch (Exception exception)
        {
            // Whatever the disk error, only this leaf fails.
            ReadFailed(exception);
            return null;
        }
    }

    private async Task<Rehashed?> TryUpdateAsync(IReadOnlyList<LeafView> views, long budget, UpdatePace? pace)
    {
        try
        {
            var update = Interlocked.Increment(ref _updates);
            if (await _leaves.Tracker.TakeAsync(views) is not { } log)
            {
                return default(Rehashed);
            }

            _lastTaken = update;
            _differences = new LeafDifferences(log, _leaves, _tables, _time, _counters, ReadFailed);
            if (!await TryApplyDifferencesAsync(pace))
            {
                return null;
            }

            var rehashed = await RehashAsync(log.After, views, budget, pace);
            DropDifferences();
            return rehashed;
        }
        finally
        {
            foreach (var view in views)
            {
                _leaves.Tracker.Abandon(view.Leaf, LeafState.Rehashing);
            }
        }
    }

    private Task<bool> TryApplyDifferencesAsync(UpdatePace? pace) => _differences?.TryApplyAsync(_engine, pace) ?? Task.FromResult(true);

    private void DropDifferences()
    {
        _differences?.Dispose();
        _differences = null;
    }

    private async Task<Rehashed> RehashAsync(IStorageReader snapshot, IReadOnlyList<LeafView> views, long budget, UpdatePace? pace)
    {
        var rewrites = new List<LeafRewrite>();
        var (tried, rows, hashed) = (0, 0L, 0);
        for (var began = _time.GetTimestamp(); tried < views.Count && budget > 0 && _time.GetElapsedTime(began) < RehashTimeMax; tried++)
        {
            if (tried > 0 && pace is not null)
            {
                await pace.PauseAsync();
            }

            if (await TryReadAsync(snapshot, views[tried], budget) is { } reading)
            {
                (rows, budget) = (rows + reading.RowsRead, budget - reading.Cost);
                rewrites.Add(new LeafRewrite(_leaves, views[tried], reading));
            }
        }

        _counters.RowsRead.Add(rows);
        foreach (var rewrite in rewrites.FindAll(_writer.TryEnqueue))
        {
            hashed += await rewrite.Done == WriteResult.Durable ? rewrite.Hashed : 0;
        }

        _counters.LeavesHashed.Add(hashed);
        return new Rehashed(tried, rows, hashed);
    }

    private void ReadFailed(Exception exception)
    {
        if (exception is StorageCorruptException or MalformedDataException)
        {
            _counters.Corrupt.Increment();
        }

        ReplicaLog.LeafNotRead(_logger, exception);
    }

    private async Task<Turn> TakeTurnAsync()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastUpdate, ended.Task);
        return new Turn(ended);
    }

    private readonly struct Turn(TaskCompletionSource ended) : IDisposable
    {
        public void Dispose() => ended.SetResult();
    }
}

/// <summary>The leaves that an update has read whole.</summary>
/// <param name="Tried">How many of the chosen leaves were tried before the budget ended.</param>
/// <param name="Hashed">The number of resulting leaves that have a valid hash.</param>
internal readonly record struct Rehashed(int Tried, long RowsRead, int Hashed);
