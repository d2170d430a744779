using System.Buffers.Binary;
using Coterie.Model.Rows;
using Coterie.Model.Threading;

namespace Coterie.Storage.Merkle;

/// <summary>
/// Queries a table's Merkle leaves from outside the writer loop: hash sums, counts, split points and sweep candidates. It takes the lock
/// for a few leaves at a time, so that the writer loop can continue in between.
/// </summary>
/// <remarks>
/// A walk is not a snapshot: each leaf is seen as it was when visited. Each step starts where the last leaf ended, so every key is covered.
/// A leaf merged with its predecessor meanwhile is seen twice, the second time with an earlier start.
/// </remarks>
public sealed class LeafSurvey
{
    /// <summary>The number of leaves visited per lock acquisition, which takes some tens of microseconds.</summary>
    private const int LeavesPerStep = 256;

    private readonly TrackedLock _lock;
    private readonly SortedDictionary<uint, LeafIndex> _tables;
    private readonly Func<uint, LeafIndex> _indexOf;

    /// <param name="owner">The lock that guards the leaves.</param>
    /// <param name="tables">The leaf index of each table. Used under the lock.</param>
    /// <param name="indexOf">Gets a table's leaf index, creating it if necessary. Called under the lock.</param>
    internal LeafSurvey(TrackedLock owner, SortedDictionary<uint, LeafIndex> tables, Func<uint, LeafIndex> indexOf)
    {
        _lock = owner;
        _tables = tables;
        _indexOf = indexOf;
    }

    /// <summary>The storage ids of tables that have leaves.</summary>
    public IReadOnlyList<uint> Tables()
    {
        using (_lock.Enter())
        {
            return [.. _tables.Keys];
        }
    }

    /// <summary>Statistics of a table's leaves; all zero if it has none.</summary>
    /// <param name="table">The table's storage id.</param>
    public TableLeaves Describe(uint table)
    {
        using (_lock.Enter())
        {
            return _tables.GetValueOrDefault(table)?.Totals.Describe() ?? default;
        }
    }

    /// <summary>
    /// Sums the leaves that have a hash and lie wholly within the range. Lists the other leaves, which the caller must read. Returns false
    /// if those have more than an estimated <paramref name="entriesMax"/> entries.
    /// </summary>
    /// <param name="cleanOnly">True to list summed leaves too.</param>
    public bool TrySummarize(byte[] lower, byte[] upper, long entriesMax, out RangeSum sum, List<LeafView> unread, bool cleanOnly = false)
    {
        sum = RangeSum.Empty;
        var entries = 0L;
        var passed = lower;
        foreach (var view in Walk(_indexOf, lower, upper))
        {
            var isWhole = passed.AsSpan().SequenceCompareTo(view.Start) <= 0 && upper.AsSpan().SequenceCompareTo(view.End) >= 0;
            if (isWhole && (cleanOnly ? view.State == LeafState.Clean : view.Record.HasHash))
            {
                sum = sum.Plus(view);
            }
            else
            {
                // A part of a large leaf may be small.
                var size = view.Record.HasHash ? view.EstimatedEntries : view.Sum.Count + view.Record.Writes;
                entries += Math.Min(size, isWhole ? long.MaxValue : 1 << EntryHash.LeafBitsMin);
                unread.Add(passed.AsSpan().SequenceCompareTo(view.Start) > 0 ? view with { Start = passed } : view);
                if (entries > entriesMax)
                {
                    return false;
                }
            }

            passed = view.End;
        }

        return true;
    }

    /// <summary>The leaves that overlap the range, in order.</summary>
    public IEnumerable<LeafView> Overlapping(byte[] lower, byte[] upper) => Walk(_indexOf, lower, upper);

    /// <summary>The leaf of this key and those that follow it in its table, up to this many.</summary>
    public List<LeafView> From(byte[] key, int max) =>
        [.. Walk(_tables.GetValueOrDefault, key, MerkleLeaves.EndOfTable(MerkleLeaves.TableOf(key))).Take(max)];

    /// <summary>Up to <paramref name="max"/> evenly spread split points: leaf starts within the range, excluding its lower bound.</summary>
    public List<byte[]> Cut(byte[] lower, byte[] upper, int max)
    {
        // Samples every n-th start, doubling n as needed, so that the list stays large enough but bounded.
        const int Finer = 128;
        var starts = new List<byte[]>();
        var every = 1;
        var since = 0;
        var last = lower;
        foreach (var view in Walk(_indexOf, lower, upper))
        {
            if (view.Start.AsSpan().SequenceCompareTo(last) <= 0)
            {
                continue;
            }

            last = view.Start;
            if (++since < every)
            {
                continue;
            }

            since = 0;
            starts.Add(view.Start);
            if (starts.Count == 2 * Finer * max)
            {
                starts = [.. starts.Where(static (_, i) => i % 2 == 1)];
                every *= 2;
            }
        }

        if (starts.Count <= max)
        {
            return starts;
        }

        // Among neighbouring samples, prefer a key that also starts a leaf on a replica with larger leaves, which then reads no rows.
        const int ReachMax = 3;
        var reach = Math.Min(ReachMax, starts.Count / (max + 1) / 4);
        return
        [
            .. Enumerable.Range(1, max).Select(i => starts
                .GetRange((int)((long)i * starts.Count / (max + 1)) - reach, (2 * reach) + 1)
                .MaxBy(static start => ulong.TrailingZeroCount(EntryHash.OfKey(start)))!),
        ];
    }

    /// <summary>Up to max leaves of the range that may have purgeable data older than the horizon (milliseconds).</summary>
    public List<LeafView> Unswept(byte[] lower, byte[] upper, long horizon, int max) =>
        [.. Walk(_indexOf, lower, upper).Where(view => view.Sum.OldestPurgeable < horizon).Take(max)];

    /// <summary>The table's leaves with a hash from this key on, in order, until their entries reach the limit.</summary>
    public List<LeafView> HashedFrom(byte[] from, long entriesMax)
    {
        var views = new List<LeafView>();
        var entries = 0L;
        foreach (var view in Walk(_tables.GetValueOrDefault, from, MerkleLeaves.EndOfTable(BinaryPrimitives.ReadUInt32BigEndian(from))))
        {
            if (!view.Record.HasHash || view.Start.AsSpan().SequenceCompareTo(from) < 0)
            {
                continue;
            }

            views.Add(view);
            entries += view.EstimatedEntries;
            if (entries >= entriesMax)
            {
                break;
            }
        }

        return views;
    }

    /// <summary>The current versions of the range's leaves, for an optimistic write that applies only if they stay unchanged.</summary>
    public LeafBasis BasisOf(byte[] lower, byte[] upper) =>
        new([.. Walk(_indexOf, lower, upper)]);

    private IEnumerable<LeafView> Walk(Func<uint, LeafIndex?> indexOf, byte[] lower, byte[] upper)
    {
        var step = new List<LeafView>();
        for (byte[]? from = lower; from is not null;)
        {
            step.Clear();
            from = Take(indexOf, from, upper, step);
            foreach (var view in step)
            {
                yield return view;
            }
        }
    }

    /// <summary>Copies the next few leaves under the lock. Returns the key to continue from; null at the end.</summary>
    private byte[]? Take(Func<uint, LeafIndex?> indexOf, byte[] from, byte[] upper, List<LeafView> step)
    {
        using (_lock.Enter())
        {
            if (indexOf(BinaryPrimitives.ReadUInt32BigEndian(from)) is not { } index)
            {
                return null;
            }

            Leaf? before = null;
            foreach (var leaf in index.Covering(from, upper))
            {
                if (before is not null)
                {
                    step.Add(LeafView.Of(before, leaf.Start));
                }

                if (step.Count == LeavesPerStep)
                {
                    return leaf.Start;
                }

                before = leaf;
            }

            if (before is not null)
            {
                step.Add(LeafView.Of(before, index.EndOf(before)));
            }

            return null;
        }
    }
}

/// <summary>The sum of some leaves' records, and the number of the last batch that wrote to one of them.</summary>
/// <param name="AwaitsCheck">See <see cref="LeafView.AwaitsCheck"/>.</param>
public readonly record struct RangeSum(int Leaves, LeafRecord Record, long LastBatch, bool AwaitsCheck)
{
    public static RangeSum Empty => new(0, new LeafRecord(LeafState.Clean, LeafSum.Empty), 0, false);

    internal RangeSum Plus(in LeafView leaf) =>
        new(Leaves + 1, Record.Plus(leaf.Record), Math.Max(LastBatch, leaf.LastBatch), AwaitsCheck || leaf.AwaitsCheck);
}
