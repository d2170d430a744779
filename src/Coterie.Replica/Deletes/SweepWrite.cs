using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Deletes;

/// <summary>An entry that a sweep shrinks or removes.</summary>
/// <param name="Left">The remaining value; null if the entry is removed.</param>
internal readonly record struct SweptEntry(byte[] Key, byte[]? Left)
{
    /// <summary>For a row, the partition or range deletion that covers it.</summary>
    public Deletion Over { get; init; }

    /// <summary>Set only for a partition header or a range tombstone.</summary>
    public LastEntry? Last { get; init; }
}

/// <summary>A partition header or range tombstone, which is swept after all the rows that it shadows.</summary>
/// <param name="Seen">The value as read. If the stored value has changed since, the rows that the new value shadows have not been swept.</param>
/// <param name="LeftAmongWrites">The value to leave if there were concurrent writes; null to remove the entry. A header then keeps its range tombstone flag,
/// since one of those writes may have added a range tombstone.</param>
internal sealed record LastEntry(byte[] Seen, byte[]? LeftAmongWrites);

/// <summary>The rule and the purge limit of one sweep.</summary>
internal sealed record SweepScope(SweepRule Rule, PurgeLimit Limit);

/// <summary>Replaces entries with their swept values. Such a put could overwrite a client's concurrent write. So if the entries' leaves were written to since
/// the read, each entry is checked again on the writer loop, where no write can intervene.</summary>
/// <remarks>Retrying until the leaves are idle would not work: a small, busy table is a single leaf that is never idle.</remarks>
internal sealed class SweepWrite(
    IStorageEngine engine, MerkleLeaves leaves, LeafBasis basis, bool isVisible, SweepScope scope, IReadOnlyList<SweptEntry> entries, LeafRemainder? remainder = null)
    : OptimisticWrite(leaves, basis)
{
    /// <summary>The most entries to check again on the writer loop, since checking blocks all writes. The other entries wait for the next attempt.</summary>
    private const int RecheckedMax = 64;

    /// <summary>Checking entries again on the writer loop stops once this many bytes have been read.</summary>
    private const int RecheckedBytesMax = 1024 * 1024;

    public override int Bytes { get; } = entries.Sum(static entry => entry.Key.Length + (entry.Left?.Length ?? 0));

    /// <summary>The number of entries that are fully swept. Valid once the write is durable.</summary>
    public int Settled { get; private set; }

    protected override void AppendUnchanged(StorageBatch batch)
    {
        if (!isVisible)
        {
            AppendChanged(batch);
            return;
        }

        if (!scope.Rule.Holds)
        {
            return;
        }

        foreach (var entry in entries)
        {
            Put(batch, entry.Key, entry.Left);
        }

        Settled = entries.Count;
        SumAfter = remainder?.SumAfter(Basis.Leaves[0].Leaf.Record);
    }

    protected override void AppendChanged(StorageBatch batch)
    {
        if (!scope.Rule.Holds)
        {
            return;
        }

        // Earlier batches are visible in the store. The current batch's changes are applied on top.
        var now = new byte[]?[Math.Min(entries.Count, RecheckedMax)];
        var isKnown = new bool[now.Length];
        var looked = 0;
        for (var bytes = 0; looked < now.Length && bytes < RecheckedBytesMax; looked++)
        {
            isKnown[looked] = TryGet(entries[looked].Key, out now[looked]);
            bytes += now[looked]?.Length ?? 0;
        }

        Array.Resize(ref now, looked);

        foreach (var item in batch)
        {
            if (item.Area == StorageArea.Data)
            {
                Apply(item, now, isKnown);
            }
        }

        for (var i = 0; i < now.Length; i++)
        {
            Settled += isKnown[i] && TrySweep(batch, entries[i], now[i]) ? 1 : 0;
        }
    }

    /// <summary>Reads a row from the cache. Returns false if it is not cached, or is corrupt (which ordinary reads also detect).</summary>
    private bool TryGet(byte[] key, out byte[]? row)
    {
        var value = new ArrayBufferWriter<byte>();
        row = null;
        try
        {
            var result = engine.Get(StorageArea.Data, key, value, cachedOnly: true);
            row = result == GetResult.Found ? value.WrittenSpan.ToArray() : null;
            return result != GetResult.NotCached;
        }
        catch (StorageCorruptException)
        {
            return false;
        }
    }

    private void Apply(in StorageBatch.Item item, byte[]?[] now, bool[] isKnown)
    {
        var at = LowerBound(item.Key, now.Length);
        if (item.Operation == BatchOperation.DeleteRange)
        {
            for (; at < now.Length && entries[at].Key.AsSpan().SequenceCompareTo(item.Value) < 0; at++)
            {
                (now[at], isKnown[at]) = (null, true);
            }

            return;
        }

        if (at == now.Length || !item.Key.SequenceEqual(entries[at].Key))
        {
            return;
        }

        switch (item.Operation)
        {
            case BatchOperation.Put:
                (now[at], isKnown[at]) = (item.Value.ToArray(), true);
                break;
            case BatchOperation.Delete:
                (now[at], isKnown[at]) = (null, true);
                break;
            default:
                isKnown[at] = isKnown[at] && TryMerge(ref now[at], item.Value);
                break;
        }
    }

    private static bool TryMerge(ref byte[]? row, ReadOnlySpan<byte> operand)
    {
        if (row is null)
        {
            row = operand.ToArray();
            return true;
        }

        try
        {
            var merged = new ArrayBufferWriter<byte>(row.Length + operand.Length);
            RowMerge.Merge(row, operand, merged);
            row = merged.WrittenSpan.ToArray();
            return true;
        }
        catch (MalformedDataException)
        {
            return false;
        }
    }

    private bool TrySweep(StorageBatch batch, in SweptEntry entry, byte[]? now)
    {
        if (now is null)
        {
            return true;
        }

        if (entry.Last is { } last)
        {
            if (!now.AsSpan().SequenceEqual(last.Seen))
            {
                return false;
            }

            PutIfDifferent(batch, entry.Key, now, last.LeftAmongWrites);
            return true;
        }

        try
        {
            var left = new ArrayBufferWriter<byte>(now.Length + 1);
            byte[]? rest = RowPurge.Apply(now, entry.Over, scope.Limit, left) ? left.WrittenSpan.ToArray() : null;
            PutIfDifferent(batch, entry.Key, now, rest);
            return true;
        }
        catch (MalformedDataException)
        {
            return false;
        }
    }

    private static void PutIfDifferent(StorageBatch batch, byte[] key, byte[] now, byte[]? left)
    {
        if (left is null || !now.AsSpan().SequenceEqual(left))
        {
            Put(batch, key, left);
        }
    }

    private static void Put(StorageBatch batch, byte[] key, byte[]? left)
    {
        if (left is null)
        {
            batch.Delete(StorageArea.Data, key);
        }
        else
        {
            batch.NoteCreated(RowPurge.OldestPurgeable(left));
            batch.Put(StorageArea.Data, key, left);
        }
    }

    /// <summary>Returns the index of the first entry at or after the key, searching only the first <paramref name="count"/> entries.</summary>
    private int LowerBound(ReadOnlySpan<byte> key, int count)
    {
        int low = 0, high = count;
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (entries[middle].Key.AsSpan().SequenceCompareTo(key) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
