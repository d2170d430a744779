using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Merkle;

/// <summary>
/// Gives Merkle leaves the hashes of their rows by reading them whole, for one caller at a time. It reads from a
/// <see cref="LeafSnapshot"/>, so a leaf can be hashed while it is being written to.
/// </summary>
public sealed class LeafHasher(
    IStorageEngine engine, IStorageWriter writer, MerkleLeaves leaves, TimeProvider time, MerkleCounters counters,
    ILogger<LeafHasher> logger) : IAsyncDisposable
{
    private const int WaitingMax = 256;

    /// <summary>The time after which a turn starts to read no further leaf, because other callers are waiting.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(2);

    private Task _lastTurn = Task.CompletedTask;
    private int _waiting;
    private bool _isDisposed;

    private CreationTime Now => new(time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Completes when no snapshot is open any more.</summary>
    public async ValueTask DisposeAsync()
    {
        using var turn = await TakeTurnAsync();
        _isDisposed = true;
    }

    /// <summary>Reads leaves, and stores their new hashes. It leaves out what it cannot do now, so those leaves stay as they are.</summary>
    /// <param name="select">Chooses the leaves, once earlier callers have had their turns.</param>
    /// <param name="budget">The limit on reading, in units of <see cref="LeafReading.Cost"/>.</param>
    internal async Task<Rehashed> RehashAsync(Func<IReadOnlyList<LeafView>> select, long budget)
    {
        try
        {
            if (Interlocked.Increment(ref _waiting) > WaitingMax)
            {
                return new Rehashed();
            }

            using var turn = await TakeTurnAsync();
            if (_isDisposed || select() is not { Count: > 0 } views)
            {
                return new Rehashed();
            }

            using var snapshot = new LeafSnapshot(leaves, engine, [.. views.Select(static view => view.Leaf)]);
            return writer.TryEnqueue(snapshot) && await snapshot.Done == WriteResult.Durable
                ? await RehashAsync(snapshot, budget)
                : new Rehashed();
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>Reads a leaf on the I/O pool. Returns null if the pool is full or the leaf cannot be read.</summary>
    /// <param name="snapshot">Null to read the current rows.</param>
    internal async Task<LeafReading?> TryReadAsync(IEngineSnapshot? snapshot, LeafView view, long costMax)
    {
        try
        {
            var (now, bits) = (Now, leaves.Bits);
            var read = StorageWork<LeafReading>.TryRun(engine, () =>
            {
                using var rows = snapshot is null
                    ? StoredRows.ScanOnce(engine, view.Start, view.End)
                    : StoredRows.ScanOnce(snapshot, view.Start, view.End);
                return LeafReading.Of(rows, view.Start, now, costMax, bits);
            });
            return read is null ? null : await read;
        }
        catch (Exception exception)
        {
            // Whatever the disk error, only this leaf fails.
            if (exception is StorageCorruptException or MalformedDataException)
            {
                counters.Corrupt.Increment();
            }

            ReplicaLog.LeafNotRead(logger, exception);
            return null;
        }
    }

    private async Task<Rehashed> RehashAsync(LeafSnapshot snapshot, long budget)
    {
        var (rehashed, rewrites, began) = (new Rehashed(), new List<LeafRewrite>(), time.GetTimestamp());
        foreach (var view in snapshot.Views.TakeWhile(_ => rehashed.Cost < budget && time.GetElapsedTime(began) < TurnMax))
        {
            if (await TryReadAsync(snapshot.Store, view, budget - rehashed.Cost) is { } reading)
            {
                rehashed.RowsRead += reading.RowsRead;
                rehashed.Cost += reading.Cost;
                Verify(view, reading, rehashed.Sums);
                rewrites.Add(new LeafRewrite(leaves, snapshot, view.Leaf, reading.ToLeaves(view)));
            }
        }

        counters.RowsRead.Add(rehashed.RowsRead);
        foreach (var rewrite in rewrites.FindAll(writer.TryEnqueue))
        {
            rehashed.Hashed += await rewrite.Done == WriteResult.Durable ? rewrite.Hashed : 0;
        }

        counters.LeavesHashed.Add(rehashed.Hashed);
        return rehashed;
    }

    /// <summary>Compares a leaf's rows with its old hash. Only other replicas can tell whether they fit a summed one.</summary>
    private void Verify(in LeafView view, LeafReading reading, List<ReplacedSum> sums)
    {
        if (reading.ResumeAt is not null)
        {
            return;
        }

        var found = reading.Total;
        if (view.State == LeafState.Summed)
        {
            sums.Add(new ReplacedSum(view.Sum.Hash, found.Hash));
        }
        else if (view.State == LeafState.Clean && (found.Hash, found.Count) != (view.Sum.Hash, view.Sum.Count))
        {
            counters.LeavesWrong.Increment();
            ReplicaLog.LeafWrong(logger, Convert.ToHexString(view.Start), view.Sum.Count, found.Count);
        }
    }

    private async Task<Turn> TakeTurnAsync()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastTurn, ended.Task);
        return new Turn(ended);
    }

    private readonly struct Turn(TaskCompletionSource ended) : IDisposable
    {
        public void Dispose() => ended.SetResult();
    }
}

/// <summary>What one turn of the <see cref="LeafHasher"/> has done.</summary>
internal sealed class Rehashed
{
    public long RowsRead { get; set; }

    /// <inheritdoc cref="LeafReading.Cost"/>
    public long Cost { get; set; }

    /// <summary>The number of resulting leaves that have a hash.</summary>
    public int Hashed { get; set; }

    /// <summary>The summed leaves that were read.</summary>
    public List<ReplacedSum> Sums { get; } = [];
}
