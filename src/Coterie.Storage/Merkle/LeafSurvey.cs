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
    /// <param name="form">If not null, leaves with a hash of another form are counted too.</param>
    public TableLeaves Describe(uint table, DigestForm? form = null)
    {
        var described = default(TableLeaves);
        foreach (var view in Walk(_tables.GetValueOrDefault, StartOfTable(table), MerkleLeaves.EndOfTable(table)))
        {
            described = described with
            {
                Leaves = described.Leaves + 1,
                Dirty = described.Dirty + (view.IsClean ? 0 : 1),
                Entries = described.Entries + view.Count,
                Tombstones = described.Tombstones + view.Tombstones,
                OtherForm = described.OtherForm + (form is not null && view.IsClean && view.Form != form ? 1 : 0),
            };
        }

        return described;
    }

    /// <summary>Sums the hashes and counts of the clean leaves that lie wholly within the range. Lists the other leaves, which the caller must read: dirty
    /// leaves, leaves with another hash form, and leaves that the range covers only partly. Returns false if those have more than an estimated
    /// <paramref name="entriesMax"/> entries.</summary>
    public bool TrySummarize(DigestForm form, byte[] lower, byte[] upper, long entriesMax, out UInt128 hash, out long count, List<LeafView> unread)
    {
        hash = 0;
        count = 0;
        var entries = 0L;
        var passed = lower;
        foreach (var view in Walk(_indexOf, lower, upper))
        {
            var isWhole = passed.AsSpan().SequenceCompareTo(view.Start) <= 0 && upper.AsSpan().SequenceCompareTo(view.End) >= 0;
            if (view.IsClean && view.Form == form && isWhole)
            {
                hash += view.Hash;
                count += view.Count;
            }
            else
            {
                entries += view.Count + view.WritesSince;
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

    /// <summary>Up to <paramref name="max"/> evenly spread split points: leaf starts within the range, excluding its lower bound.</summary>
    public List<byte[]> Cut(byte[] lower, byte[] upper, int max)
    {
        // Samples every n-th start, doubling n as needed, so that the list stays large enough but bounded.
        const int Finer = 32;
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

        return starts.Count <= max ? starts : [.. Enumerable.Range(1, max).Select(i => starts[(int)((long)i * starts.Count / (max + 1))])];
    }

    /// <summary>Up to max leaves of the range that may have purgeable data older than the horizon (milliseconds).</summary>
    public List<LeafView> Unswept(byte[] lower, byte[] upper, long horizon, int max) =>
        [.. Walk(_indexOf, lower, upper).Where(view => view.OldestPurgeable < horizon).Take(max)];

    /// <summary>The table's clean leaves from this key on, in order, until their total number of entries reaches the limit.</summary>
    public List<LeafView> CleanFrom(byte[] from, long entriesMax) => From(from, entriesMax, static view => view.IsClean);

    /// <summary>Like CleanFrom, but only the clean leaves whose hash has another form.</summary>
    public List<LeafView> OfOtherForm(DigestForm form, byte[] from, long entriesMax) => From(from, entriesMax, view => view.IsClean && view.Form != form);

    private List<LeafView> From(byte[] from, long entriesMax, Func<LeafView, bool> isWanted)
    {
        var views = new List<LeafView>();
        var entries = 0L;
        foreach (var view in Walk(_tables.GetValueOrDefault, from, MerkleLeaves.EndOfTable(BinaryPrimitives.ReadUInt32BigEndian(from))))
        {
            if (!isWanted(view) || view.Start.AsSpan().SequenceCompareTo(from) < 0)
            {
                continue;
            }

            views.Add(view);
            entries += view.Count;
            if (entries >= entriesMax)
            {
                break;
            }
        }

        return views;
    }

    /// <summary>The current versions of the range's leaves, for an optimistic write that applies only if they stay unchanged.</summary>
    public LeafBasis BasisOf(byte[] lower, byte[] upper) =>
        new([.. Walk(_indexOf, lower, upper).Select(static view => (view.Leaf, view.LastBatch))]);

    private IEnumerable<LeafView> Walk(Func<uint, LeafIndex?> indexOf, byte[] lower, byte[] upper)
    {
        var step = new List<LeafView>(LeavesPerStep);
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

    private static byte[] StartOfTable(uint table)
    {
        var start = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(start, table);
        return start;
    }
}
