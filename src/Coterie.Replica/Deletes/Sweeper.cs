using System.Buffers;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Replica.Merkle;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Deletes;

/// <summary>How the sweep of a range ended.</summary>
/// <param name="Swept">Entries that were removed or made smaller.</param>
/// <param name="Read">Entries looked at.</param>
/// <param name="IsDone">Nothing is left in it that the limit allows to be swept. False: it was written to meanwhile, or there was no room; again later.</param>
/// <param name="OldestLeft">No formation or expiry of anything that is left, and could be swept one day, is less (milliseconds).</param>
public readonly record struct SweepResult(long Swept, long Read, bool IsDone, long OldestLeft)
{
    public static SweepResult Nothing => new(0, 0, IsDone: true, long.MaxValue);
}

/// <summary>
/// Sweeps what a rule allows out of a range of keys, so many entries at a time: reads them on the I/O pool, works out what is left, and puts it in
/// place through the writer, which looks again where somebody has written since. See docs/decisions/0003-safe-deletes.md.
/// </summary>
/// <remarks>
/// The deletion of a partition or of a range of rows goes after everything that it shadows, which may lie far outside the range that was asked for: then
/// the whole partition is swept. Memory is that of one step, whatever the size of the partition.
/// </remarks>
public sealed class Sweeper(IStorageEngine engine, IStorageWriter writer, TreeLeaves leaves, Horizons horizons)
{
    private const int EntriesPerStep = 512;
    private const int BytesPerStep = 1024 * 1024;

    /// <summary>Times that one step is tried: each ends what the writer loop has time for where others write.</summary>
    private const int TriesMax = 8;

    /// <summary>Sweeps the keys from <paramref name="lower"/> up to, not including, <paramref name="upper"/>, to the horizon of the group that they belong to.</summary>
    /// <exception cref="IOException">The horizon could not be made durable: nothing was swept.</exception>
    /// <exception cref="StorageCorruptException">The bytes on disk are not what was written.</exception>
    /// <exception cref="Model.MalformedDataException">What was written is not what it should be, or the group is none of this node's.</exception>
    public Task<SweepResult> SweepAsync(StorageId table, ReplicaGroup group, byte[] lower, byte[] upper, CancellationToken cancellationToken) =>
        SweepAsync(RuleOf(table, group), lower, upper, cancellationToken);

    internal SweepRule RuleOf(StorageId table, ReplicaGroup group) => new HorizonRule(horizons, table, group);

    /// <summary>The same as far as a rule says.</summary>
    /// <exception cref="IOException">What the rule depends on could not be made durable: nothing was swept.</exception>
    /// <exception cref="StorageCorruptException">The bytes on disk are not what was written.</exception>
    /// <exception cref="Model.MalformedDataException">What was written is not what it should be.</exception>
    public async Task<SweepResult> SweepAsync(SweepRule rule, byte[] lower, byte[] upper, CancellationToken cancellationToken)
    {
        if (rule.Limit is not { } known)
        {
            return SweepResult.Nothing with { OldestLeft = long.MinValue };
        }

        if (!rule.HasBegun && await IsCleanAsync(known, lower, upper, cancellationToken) is { } clean)
        {
            // Nothing goes, so nothing need be refused for it.
            return clean;
        }

        var scope = new SweepScope(rule, await rule.BeginAsync());
        var total = SweepResult.Nothing;
        byte[]? next = lower;
        while (next is not null)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!rule.Holds)
            {
                return total with { IsDone = false };
            }

            var step = await StepAsync(next, upper, scope, last: false);
            total = Sum(total, step.Result);
            foreach (var partition in step.Partitions)
            {
                total = Sum(total, await SweepPartitionAsync(partition, scope, cancellationToken));
            }

            next = step.Next;
        }

        return total;
    }

    /// <summary>Looks at some leaves of the range at once. Null: there is no room.</summary>
    internal Task<List<PassedLeaf>>? TryPass(PurgeLimit limit, KeyRange range, IReadOnlyList<LeafView> views) =>
        StorageWork<List<PassedLeaf>>.TryRun(engine, () => new LeafPass(engine, leaves, limit).Read(range, views));

    /// <summary>Puts what is left of a leaf's rows in their place. Null: there is no room.</summary>
    internal SweepWrite? TryWrite(PassedLeaf leaf, SweepScope scope)
    {
        var basis = new LeafBasis([(leaf.View.Leaf, leaf.View.LastBatch)]);
        var write = new SweepWrite(engine, leaves, basis, leaf.IsVisible, scope, leaf.Reading!.Entries, leaf.Remainder);
        return writer.TryEnqueue(write) ? write : null;
    }

    /// <summary>Sweeps the partitions of which a deletion was met, when the rows that were read with them are settled.</summary>
    internal async Task<SweepResult> SweepPartitionsAsync(SweepReading reading, SweepScope? scope, CancellationToken cancellationToken)
    {
        var total = new SweepResult(reading.Entries.Count, reading.Read, IsDone: true, reading.OldestLeft);
        foreach (var partition in reading.Partitions)
        {
            total = Sum(total, await SweepPartitionAsync(partition, scope!, cancellationToken));
        }

        return total;
    }

    /// <summary>Looks only. Null: there is something to sweep.</summary>
    private async Task<SweepResult?> IsCleanAsync(PurgeLimit limit, byte[] lower, byte[] upper, CancellationToken cancellationToken)
    {
        var total = SweepResult.Nothing;
        byte[]? next = lower;
        while (next is not null)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var from = next;
            if (StorageWork<Step>.TryRun(engine, () => ReadStep(from, upper, limit, shown: null, entriesMax: 1)) is not { } looking)
            {
                return total with { IsDone = false };
            }

            var step = await looking;
            if (step.Entries.Count > 0 || step.Partitions.Count > 0)
            {
                return null;
            }

            total = Sum(total, step.Result);
            next = step.Next;
        }

        return total;
    }

    /// <summary>All rows of the partition, then its deletions.</summary>
    private async Task<SweepResult> SweepPartitionAsync(byte[] prefix, SweepScope scope, CancellationToken cancellationToken)
    {
        var shown = new PartitionDeletions(engine, scope.Limit);
        var total = SweepResult.Nothing;
        byte[]? next = [.. prefix, (byte)EntryKind.Static];
        byte[] upper = [.. prefix, 0xFF];
        while (next is not null)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var step = await StepAsync(next, upper, scope, last: false, shown);
            total = Sum(total, step.Result);
            next = step.Next;
        }

        return total.IsDone ? Sum(total, (await StepAsync(prefix, [.. prefix, (byte)EntryKind.RangeTombstone + 1], scope, last: true, shown)).Result) : total;
    }

    private async Task<Step> StepAsync(byte[] lower, byte[] upper, SweepScope scope, bool last, PartitionDeletions? shown = null)
    {
        var swept = 0;
        byte[]? next = null;
        for (var tries = 1; ; tries++)
        {
            // Where the first try ends the others end too, although entries have gone and there would be room for more.
            var end = next ?? upper;
            if (StorageWork<Work>.TryRun(engine, () => Prepare(lower, end, scope, last, shown)) is not { } preparing)
            {
                return Step.Undone(null, swept);
            }

            var (step, basis, isVisible, remainder) = await preparing;
            next = step.Next ?? next;
            step = step with { Next = next };
            var left = step.Entries.Count;
            if (left > 0)
            {
                var write = new SweepWrite(engine, leaves, basis, isVisible, scope, step.Entries, remainder);
                if (writer.TryEnqueue(write) && await write.Done == WriteResult.Durable)
                {
                    swept += write.Settled;
                    left -= write.Settled;
                }
            }

            if (left == 0)
            {
                return step with { Result = step.Result with { Swept = swept } };
            }

            if (tries == TriesMax)
            {
                return step with { Result = step.Result with { Swept = swept, IsDone = false }, Partitions = [] };
            }
        }
    }

    /// <summary>Reads once to see whether there is anything to sweep and where the step ends, unless that is known, and again with a basis for what is to be written.</summary>
    private Work Prepare(byte[] lower, byte[] upper, SweepScope scope, bool last, PartitionDeletions? shown)
    {
        var first = Read(lower, upper, scope, last, shown);
        if (first.Entries.Count == 0)
        {
            return new Work(first, default, IsVisible: true, null);
        }

        var again = Judge(lower, first.Next ?? upper, scope, last, shown);
        return again with { Step = again.Step with { Next = again.Step.Next ?? first.Next } };
    }

    private Work Judge(byte[] lower, byte[] upper, SweepScope scope, bool last, PartitionDeletions? shown)
    {
        // What these leaves were last written with must be visible to the read that counts, so they are looked at before it.
        var basis = leaves.Survey.BasisOf(lower, upper);
        var committed = leaves.CommittedBatch;
        var remainder = basis.Leaves is [{ Leaf.IsClean: true } only] ? new LeafRemainder(only.Leaf) : null;
        var step = Read(lower, upper, scope, last, shown, remainder);
        return new Work(step, basis, basis.Leaves.All(seen => seen.LastBatch <= committed), remainder);
    }

    private Step Read(byte[] lower, byte[] upper, SweepScope scope, bool last, PartitionDeletions? shown, LeafRemainder? remainder = null) =>
        last ? ReadLast(lower, upper, shown!, remainder) : ReadStep(lower, upper, scope.Limit, shown, remainder: remainder);

    private static SweepResult Sum(SweepResult left, SweepResult right) =>
        new(left.Swept + right.Swept, left.Read + right.Read, left.IsDone && right.IsDone, Math.Min(left.OldestLeft, right.OldestLeft));

    /// <summary>Rows from <paramref name="lower"/> on, and the partitions of which a deletion can be swept, if they are not being swept already.</summary>
    /// <param name="entriesMax">So much to sweep is enough.</param>
    /// <param name="remainder">Told of what goes.</param>
    private Step ReadStep(byte[] lower, byte[] upper, PurgeLimit limit, PartitionDeletions? shown, int entriesMax = int.MaxValue, LeafRemainder? remainder = null)
    {
        var reading = new SweepReading(shown ?? new PartitionDeletions(engine, limit), limit, isOfPartition: shown is not null, remainder);
        using var cursor = engine.ScanOnce(StorageArea.Data, lower, upper);
        byte[]? next = null;
        while (next is null && cursor.MoveNext())
        {
            if (reading.Read == EntriesPerStep || reading.Bytes >= BytesPerStep || reading.Entries.Count + reading.Partitions.Count >= entriesMax)
            {
                next = cursor.Key.ToArray();
            }
            else
            {
                // The scan has seen all of a partition that it has not begun with.
                reading.Add(cursor.Key, cursor.Value, follows: reading.Read > 0);
            }
        }

        return new Step(reading.Entries, reading.Partitions, next, new SweepResult(0, reading.Read, IsDone: true, reading.OldestLeft));
    }

    /// <summary>The header and the range tombstones as they are now, after all rows of the partition.</summary>
    private Step ReadLast(byte[] prefix, byte[] upper, PartitionDeletions shown, LeafRemainder? remainder)
    {
        var entries = new List<SweptEntry>();
        byte[]? header = null;
        var anyLeft = false;
        long read = 0;
        using var cursor = engine.Scan(StorageArea.Data, prefix, upper, reverse: false);
        while (cursor.MoveNext())
        {
            read++;
            var entryKey = cursor.Key[prefix.Length..];
            switch ((EntryKind)entryKey[0])
            {
                case EntryKind.Header:
                    header = cursor.Value.ToArray();
                    break;
                case EntryKind.RangeTombstone when entries.Count < PartitionDeletions.RangesMax && shown.Purge.LastRange(entryKey, cursor.Value) == PurgeAction.Remove:
                    entries.Add(new SweptEntry(cursor.Key.ToArray(), null) { Last = new LastEntry(cursor.Value.ToArray(), null) });
                    break;
                case EntryKind.RangeTombstone:
                    anyLeft = true;
                    break;
            }
        }

        var left = header is null ? null : HeaderLeft(shown, header, anyLeft);
        if (header is not null && !header.AsSpan().SequenceEqual(left))
        {
            // In front: entries are in the order of their keys.
            entries.Insert(0, new SweptEntry([.. prefix, .. EntryKey.Header], left) { Last = new LastEntry(header, HeaderLeft(shown, header, anyRangeLeft: true)) });
        }

        foreach (var entry in entries)
        {
            remainder?.Replace(entry.Key, entry.Last!.Seen, entry.Left);
        }

        return new Step(entries, [], null, new SweepResult(0, read, IsDone: true, long.MaxValue));
    }

    private static byte[]? HeaderLeft(PartitionDeletions shown, byte[] header, bool anyRangeLeft)
    {
        var left = new ArrayBufferWriter<byte>();
        return shown.Purge.LastHeader(header, anyRangeLeft, left) switch
        {
            PurgeAction.Keep => header,
            PurgeAction.Remove => null,
            _ => left.WrittenSpan.ToArray(),
        };
    }

    private readonly record struct Work(Step Step, LeafBasis Basis, bool IsVisible, LeafRemainder? Remainder);

    /// <param name="Next">Where to go on; null: at the end.</param>
    private sealed record Step(IReadOnlyList<SweptEntry> Entries, IReadOnlyList<byte[]> Partitions, byte[]? Next, SweepResult Result)
    {
        public static Step Undone(byte[]? next, int swept) => new([], [], next, SweepResult.Nothing with { Swept = swept, IsDone = false });
    }
}
