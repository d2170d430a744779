using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Merkle;

namespace Coterie.Replica.Merkle;

/// <summary>Computes replies to Merkle tree requests: range hashes, split points, row digests and rows. May block on the disk.</summary>
/// <remarks>Recent writes are flagged, since they may not have reached the other replica yet.</remarks>
internal sealed class MerkleAnswers(IStorageEngine engine, MerkleLeaves leaves, StepSizes steps)
{
    /// <summary>The most entries that one reply may read to compute hashes: a few leaves' worth.</summary>
    private const long HashedEntriesMax = 8_192;

    /// <summary>The leaves to read whole, in as many of the ranges as a budget of entries covers.</summary>
    /// <param name="withSummed">Whether to read summed leaves as well as dirty ones.</param>
    public List<LeafView> LeavesToRead(IReadOnlyList<KeyRange> ranges, bool withSummed, long budget)
    {
        var views = new List<LeafView>();
        var chosen = new HashSet<Leaf>();
        foreach (var range in ranges)
        {
            var before = views.Count;
            foreach (var view in leaves.Survey.Overlapping(range.Lower, range.Upper).Where(IsToRead))
            {
                views.Add(view);
                budget -= view.EstimatedEntries;
                if (budget < 0)
                {
                    return views[..before];
                }
            }
        }

        return views;

        bool IsToRead(LeafView view) => (!view.Record.HasHash || (withSummed && view.State == LeafState.Summed)) && chosen.Add(view.Leaf);
    }

    public RangeHashes Hash(in TreeRequestHead head, IReadOnlyList<KeyRange> ranges)
    {
        var hashes = new RangeHash[ranges.Count];
        var rowsRead = 0L;
        var unread = new List<LeafView>();
        for (var i = 0; i < hashes.Length; i++)
        {
            unread.Clear();
            var left = HashedEntriesMax - rowsRead;
            if (left <= 0 || !leaves.Survey.TrySummarize(ranges[i].Lower, ranges[i].Upper, left, out var sum, unread, head.OfRows))
            {
                continue;
            }

            var (hash, count) = (sum.Record.Sum.Hash, leaves.EstimateEntries(sum.Leaves, sum.Record.Sum.Count, sum.Record.Writes));
            var hasRecent = !head.WithRecent && sum.LastBatch > leaves.SettledBatch;
            if (TryRead(head, ranges[i], unread, ref hash, ref count, ref hasRecent, ref rowsRead))
            {
                hashes[i] = new RangeHash(true, hash, count, hasRecent, sum.Record.State == LeafState.Summed, sum.AwaitsCheck);
            }
        }

        return new RangeHashes(hashes, rowsRead);
    }

    /// <summary>Hashes the rows of leaves that have no usable stored hash. Returns false if the rows exceed the limit for one reply.</summary>
    private bool TryRead(
        in TreeRequestHead head, KeyRange range, List<LeafView> unread, ref UInt128 hash, ref long count, ref bool hasRecent, ref long rowsRead)
    {
        foreach (var view in unread)
        {
            if (!TryHash(head, range.Within(view.Start, view.End), HashedEntriesMax, ref hash, ref count, ref hasRecent, ref rowsRead))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Like <see cref="Summaries"/>, but computes only the sum of the hashes and keeps no keys.</summary>
    private bool TryHash(
        in TreeRequestHead head, KeyRange range, long rowsMax, ref UInt128 hash, ref long count, ref bool hasRecent, ref long rowsRead)
    {
        var keyHashes = new List<ulong>();
        using var cursor = StoredRows.Scan(engine, range.Lower, range.Upper);
        while (cursor.MoveNext())
        {
            if (rowsRead >= rowsMax)
            {
                return false;
            }

            rowsRead++;
            if (!EntryHash.TryOf(cursor.Key, cursor.Row, out var entry))
            {
                continue;
            }

            hash += entry;
            count++;
            if (!head.WithRecent && !hasRecent)
            {
                keyHashes.Add(EntryHash.OfKey(cursor.Key));
            }
        }

        // Check after reading, so that any write that the read saw, and that other replicas may not have yet, is flagged as recent.
        var recent = new bool[keyHashes.Count];
        leaves.AreRecent(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(keyHashes), recent);
        hasRecent |= recent.AsSpan().Contains(true);
        return true;
    }

    public List<byte[]> Cut(KeyRange range) => leaves.Survey.Cut(range.Lower, range.Upper, Limits.TreePartsMax - 1);

    public RowSummaries Digests(in TreeRequestHead head, KeyRange range)
    {
        var rowsRead = 0L;
        var rows = Summaries(head, range, steps.SummarizedRows, out var cutAt, ref rowsRead);
        return cutAt is null
            ? new RowSummaries(null, rows.ConvertAll(static row => row.Summary), rowsRead)
            : new RowSummaries(cutAt, [], rowsRead);
    }

    public KeyDigests Digests(in TreeRequestHead head, IReadOnlyList<byte[]> keys)
    {
        var digests = new ulong[keys.Count];
        var row = new ArrayBufferWriter<byte>();
        for (var i = 0; i < digests.Length; i++)
        {
            row.ResetWrittenCount();
            if (StoredRows.TryGet(engine, keys[i], row) && EntryHash.TryOf(keys[i], row.WrittenSpan, out var hash))
            {
                digests[i] = EntryHash.Short(hash, head.Salt);
            }
        }

        return new KeyDigests(digests);
    }

    public RowDifference Difference(RowDifferenceRequest request)
    {
        var rowsRead = 0L;
        var digests = request.Digests;
        var rows = Summaries(request.Head, request.Range, steps.SummarizedRows, out var cutAt, ref rowsRead);
        if (cutAt is not null)
        {
            return new RowDifference([], new RowSummaries(cutAt, [], rowsRead));
        }

        var theirs = new HashSet<ulong>(digests);
        var others = new List<RowSummary>();
        foreach (var row in rows)
        {
            if (!theirs.Remove(row.Summary.Digest))
            {
                others.Add(row.Summary);
            }
        }

        var unknown = new List<int>();
        for (var i = 0; i < digests.Length; i++)
        {
            if (theirs.Contains(digests[i]))
            {
                unknown.Add(i);
            }
        }

        return new RowDifference(unknown, new RowSummaries(null, others, rowsRead));
    }

    /// <summary>Writes the rows with these keys, up to the size limit of a reply. Missing rows are skipped.</summary>
    /// <returns>The number of keys that the reply covers.</returns>
    public int Fetch(IReadOnlyList<byte[]> keys, IBufferWriter<byte> destination, out int bytes)
    {
        bytes = 0;
        var value = new ArrayBufferWriter<byte>();
        for (var i = 0; i < keys.Count; i++)
        {
            if (bytes >= steps.CopiedBytes)
            {
                return i;
            }

            value.ResetWrittenCount();
            if (StoredRows.TryGet(engine, keys[i], value))
            {
                EntryList.Write(destination, keys[i], value.WrittenSpan);
                bytes += keys[i].Length + value.WrittenCount;
            }
        }

        return keys.Count;
    }

    /// <summary>Writes a range's first rows, up to a reply's size limit. Returns the key to continue from; null at the end.</summary>
    public byte[]? Scan(KeyRange range, IBufferWriter<byte> destination, out long rowsRead)
    {
        rowsRead = 0;
        var bytes = 0;
        using var cursor = StoredRows.ScanOnce(engine, range.Lower, range.Upper);
        while (cursor.MoveNext())
        {
            if (bytes >= steps.CopiedBytes)
            {
                return cursor.Key.ToArray();
            }

            EntryList.Write(destination, cursor.Key, cursor.Row);
            bytes += cursor.Key.Length + cursor.Row.Length;
            rowsRead++;
        }

        return null;
    }

    /// <summary>
    /// Summarizes a range's entries. If there are more than <paramref name="max"/>, or their keys exceed a reply's limit,
    /// <paramref name="cutAt"/> is the middle key of those read.
    /// </summary>
    private List<(RowSummary Summary, UInt128 Hash)> Summaries(in TreeRequestHead head, KeyRange range, long max, out byte[]? cutAt, ref long rowsRead)
    {
        var rows = new List<(RowSummary Summary, UInt128 Hash)>();
        var keyHashes = new List<ulong>();
        var keyBytes = 0;
        cutAt = null;
        using var cursor = StoredRows.Scan(engine, range.Lower, range.Upper);
        while (cursor.MoveNext())
        {
            if (rows.Count == max || keyBytes >= Limits.TreeKeyBytesMax)
            {
                cutAt = max > 0 ? rows[rows.Count / 2].Summary.Key : range.Lower;
                return rows;
            }

            rowsRead++;
            if (!EntryHash.TryOf(cursor.Key, cursor.Row, out var hash))
            {
                continue;
            }

            keyBytes += cursor.Key.Length;
            var summary = new RowSummary(
                cursor.Key.ToArray(),
                EntryHash.Short(hash, head.Salt),
                NewestTimestamp.Of(cursor.Row).Microseconds,
                IsRecent: false,
                RowPurge.OldestPurgeable(cursor.Row) < head.Cut);
            rows.Add((summary, hash));
            keyHashes.Add(EntryHash.OfKey(cursor.Key));
        }

        // Check after reading, so that any write that the read saw, and that other replicas may not have yet, is flagged as recent.
        if (head.WithRecent)
        {
            return rows;
        }

        var recent = new bool[rows.Count];
        leaves.AreRecent(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(keyHashes), recent);
        for (var i = 0; i < recent.Length; i++)
        {
            if (recent[i])
            {
                rows[i] = rows[i] with { Summary = rows[i].Summary with { IsRecent = true } };
            }
        }

        return rows;
    }
}
