using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Applies a log of written keys to their Merkle leaves: subtracts each row's old hash, and adds its new one.</summary>
/// <param name="failed">Called if a row cannot be read. Its leaf is then no longer tracked.</param>
internal sealed class LeafDifferences(
    WrittenKeys log, MerkleLeaves leaves, LiveTables tables, TimeProvider time, MerkleCounters counters, Action<Exception> failed)
    : IDisposable
{
    private const int KeysPerStep = 64;

    /// <summary>
    /// The most steps that run at once. Several are worthwhile because each row that is not cached costs a disk read. The I/O
    /// pool has more threads than this.
    /// </summary>
    private const int LanesMax = 3;

    /// <summary>
    /// The time limit for applying one log. After it, the leaves of the remaining keys are no longer tracked, and must be read whole.
    /// Without the limit, a disk that cannot keep up with the writes would make the hash requests of all tables time out.
    /// </summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(5);

    private readonly long _began = time.GetTimestamp();
    private readonly CreationTime _now = new(time.GetUtcNow().ToUnixTimeMilliseconds());
    private readonly List<int> _positions = log.Sort();
    private int _taken;

    private int KeysLeft => Math.Max(0, _positions.Count - Volatile.Read(ref _taken));

    /// <summary>Applies the remaining keys on the I/O pool. Returns false if the pool was full; a later call continues.</summary>
    /// <param name="pace">Null to run at full speed.</param>
    public async Task<bool> TryApplyAsync(IStorageEngine engine, UpdatePace? pace)
    {
        while (KeysLeft > KeysPerStep && pace is { IsRelaxed: true } && StorageWork<bool>.TryRun(engine, Step) is { } step)
        {
            await step;
            await pace.PauseAsync();
        }

        await Task.WhenAll(Enumerable.Range(0, Math.Min(LanesMax, 1 + (KeysLeft / KeysPerStep))).Select(_ => RunLaneAsync(engine)));
        if (KeysLeft == 0)
        {
            leaves.Tracker.Applied(log);
        }

        return KeysLeft == 0;
    }

    public void Dispose() => log.Dispose();

    private async Task RunLaneAsync(IStorageEngine engine)
    {
        for (var hasMore = KeysLeft > 0; hasMore && StorageWork<bool>.TryRun(engine, Step) is { } step;)
        {
            hasMore = await step;
        }
    }

    /// <returns>Whether keys are left.</returns>
    private bool Step()
    {
        var isLate = time.GetElapsedTime(_began) > TimeMax;
        var count = isLate ? _positions.Count : KeysPerStep;
        var rows = new PooledBuffer();
        foreach (var position in _positions.Skip(Interlocked.Add(ref _taken, count) - count).Take(count))
        {
            var key = log.KeyAt(position);
            if (leaves.Tracker.LeafOf(key) is { } leaf && (isLate || !TryApply(leaf, key, rows)))
            {
                leaves.Tracker.Abandon(leaf, LeafState.Tracked);
            }
        }

        rows.Release();
        return KeysLeft > 0;
    }

    private bool TryApply(Leaf leaf, ReadOnlySpan<byte> key, PooledBuffer rows)
    {
        // Give up if the key splits its leaf, because a split needs the hashes of all the leaf's rows. Also give up for leader-based
        // tables, whose rows are not hashed.
        var splits = EntryHash.StartsLeaf(EntryHash.OfKey(key), leaves.Bits) && !key.SequenceEqual(leaf.Start);
        if (splits || tables.IsLeaderBased(new StorageId(MerkleLeaves.TableOf(key))))
        {
            return false;
        }

        try
        {
            rows.Truncate(0);
            var difference = Read(log.After, key, rows).Minus(Read(log.Before, key, rows));
            leaves.Tracker.Apply(leaf, difference, rows.Length);
            return true;
        }
        catch (Exception exception)
        {
            failed(exception);
            return false;
        }
    }

    private LeafSum Read(IStorageReader snapshot, ReadOnlySpan<byte> key, PooledBuffer rows)
    {
        var start = rows.Length;
        if (!StoredRows.TryGet(snapshot, key, rows))
        {
            return LeafSum.Empty;
        }

        counters.RowsRead.Increment();
        return LeafSum.Of(key, rows.Span[start..], _now);
    }
}
