using Coterie.Model.Pooling;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Applies a log of written keys to their Merkle leaves: subtracts each row's old hash, and adds its new one.</summary>
/// <param name="failed">Called if a row cannot be read. Its leaf is then no longer tracked.</param>
internal sealed class LeafDifferences(
    WrittenKeys log, MerkleLeaves leaves, LiveTables tables, CreationTime now, MerkleCounters counters, Action<Exception> failed)
    : IDisposable
{
    private const int KeysPerStep = 256;

    private readonly PooledBuffer _rows = new();
    private List<int>? _positions;
    private int _done;

    public bool IsDone => _done == _positions?.Count;

    /// <summary>Applies the next few keys, and returns how many. May block on the disk.</summary>
    public int Step()
    {
        _positions ??= log.Sort();
        var count = Math.Min(KeysPerStep, _positions.Count - _done);
        for (var end = _done + count; _done < end; _done++)
        {
            var key = log.KeyAt(_positions[_done]);
            if (leaves.Tracker.LeafOf(key) is { } leaf && !TryApply(leaf, key))
            {
                leaves.Tracker.Abandon(leaf, LeafState.Tracked);
            }
        }

        if (IsDone)
        {
            leaves.Tracker.Applied(log);
        }

        return count;
    }

    public void Dispose()
    {
        _rows.Release();
        log.Dispose();
    }

    private bool TryApply(Leaf leaf, ReadOnlySpan<byte> key)
    {
        // A split needs the hashes of all rows. Leader-based tables are never compared.
        var splits = EntryHash.StartsLeaf(EntryHash.OfKey(key), leaves.Bits) && !key.SequenceEqual(leaf.Start);
        if (splits || tables.IsLeaderBased(new StorageId(MerkleLeaves.TableOf(key))))
        {
            return false;
        }

        try
        {
            _rows.Truncate(0);
            var difference = Read(log.After, leaf.Form, key).Minus(Read(log.Before, leaf.Form, key));
            leaves.Tracker.Apply(leaf, difference, _rows.Length);
            return true;
        }
        catch (Exception exception)
        {
            failed(exception);
            return false;
        }
    }

    private LeafSum Read(IStorageReader snapshot, DigestForm form, ReadOnlySpan<byte> key)
    {
        var start = _rows.Length;
        if (!StoredRows.TryGet(snapshot, key, _rows))
        {
            return LeafSum.Empty;
        }

        counters.RowsRead.Increment();
        return LeafSum.Of(form, key, _rows.Span[start..], now);
    }
}
