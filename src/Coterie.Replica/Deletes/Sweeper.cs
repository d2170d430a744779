using System.Buffers;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Deletes;

/// <summary>The result of sweeping a key range.</summary>
/// <param name="IsDone">True if nothing purgeable is left. False after concurrent writes or a full queue: retry later.</param>
/// <param name="OldestLeft">A lower bound on the purgeable creation and expiry times of the remaining data, in milliseconds.</param>
public readonly record struct SweepResult(long Swept, long Read, bool IsDone, long OldestLeft)
{
    public static SweepResult Nothing => new(0, 0, IsDone: true, long.MaxValue);
}

/// <summary>
/// Removes purgeable tombstones and the data that they shadow from a key range, in steps. Each step reads on the I/O pool, and writes
/// through the writer, which rechecks entries that changed meanwhile. See docs/decisions/0003-safe-deletes.md.
/// </summary>
/// <remarks>
/// A partition or range deletion is removed only after everything that it shadows. That may lie far outside the requested range, so the
/// whole partition is swept. Memory use is that of one step, whatever the partition's size.
/// </remarks>
public sealed class Sweeper(IStorageEngine engine, IStorageWriter writer, MerkleLeaves leaves, Horizons horizons)
{
    private const int BytesPerStep = 1024 * 1024;

    /// <summary>The most attempts per step. Under concurrent writes, an attempt sweeps only the few entries that the writer loop checks again.</summary>
    private const int TriesMax = 8;

    public StepSizes Steps { get; init; } = StepSizes.Default;

    /// <summary>Sweeps from <paramref name="lower"/> to <paramref name="upper"/> (exclusive), up to the group's horizon.</summary>
    /// <exception cref="IOException">The horizon could not be made durable: nothing was swept.</exception>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    /// <exception cref="Model.MalformedDataException">A stored entry is malformed, or this node is not in the group.</exception>
    public Task<SweepResult> SweepAsync(StorageId table, ReplicaGroup group, byte[] lower, byte[] upper, CancellationToken cancellationToken) =>
        SweepAsync(RuleOf(table, group), lower, upper, cancellationToken);

    internal SweepRule RuleOf(StorageId table, ReplicaGroup group) => new HorizonRule(horizons, table, group);

    /// <summary>Sweeps a key range up to the rule's purge limit.</summary>
    /// <exception cref="IOException">The rule's state could not be made durable, so nothing was swept.</exception>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    /// <exception cref="Model.MalformedDataException">A stored entry is malformed.</exception>
    public async Task<SweepResult> SweepAsync(SweepRule rule, byte[] lower, byte[] upper, CancellationToken cancellationToken)
    {
        if (rule.Limit is not { } known)
        {
            return SweepResult.Nothing with { OldestLeft = long.MinValue };
        }

        if (!rule.HasBegun && await IsCleanAsync(known, lower, upper, cancellationToken) is { } clean)
        {
            // There is nothing to sweep, so return without beginning the rule, which would start refusing older repairs.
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

    /// <summary>Reads several leaves of the range in one pass. Returns null if the I/O pool is full.</summary>
    internal Task<List<PassedLeaf>>? TryPass(PurgeLimit limit, KeyRange range, IReadOnlyList<LeafView> views) =>
        StorageWork<List<PassedLeaf>>.TryRun(
            engine, () => new LeafPass(engine, leaves, limit, Steps.SweptPassEntries, new(horizons.Index.Now)).Read(range, views));

    /// <summary>Queues the write of a leaf's swept rows. Returns null if the writer's queue is full.</summary>
    internal SweepWrite? TryWrite(PassedLeaf leaf, SweepScope scope)
    {
        var basis = new LeafBasis([leaf.View]);
        var write = new SweepWrite(engine, leaves, basis, leaf.IsVisible, scope, leaf.Reading!.Entries, leaf.Remainder);
        return writer.TryEnqueue(write) ? write : null;
    }

    /// <summary>Sweeps the partitions in which the reading found a purgeable deletion, after its rows have been swept.</summary>
    internal async Task<SweepResult> SweepPartitionsAsync(SweepReading reading, SweepScope? scope, CancellationToken cancellationToken)
    {
        var total = new SweepResult(reading.Entries.Count, reading.Read, IsDone: true, reading.OldestLeft);
        foreach (var partition in reading.Partitions)
        {
            total = Sum(total, await SweepPartitionAsync(partition, scope!, cancellationToken));
        }

        return total;
    }

    /// <summary>Scans the range without writing. Returns null if there is something to sweep.</summary>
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

    /// <summary>Sweeps all rows of the partition, then its deletions.</summary>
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
            // A retry ends at the same key as the first attempt, although the entries removed since would let the step reach further.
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

    /// <summary>Reads a step's entries. If any can be swept, records the leaves' state and reads the entries again, for an optimistic write.</summary>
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
        // Capture the leaves' state before the read, to tell whether each leaf's last write was visible to the read.
        var basis = leaves.Survey.BasisOf(lower, upper);
        var committed = leaves.CommittedBatch;
        var remainder = basis.Leaves is [var only] ? LeafRemainder.OfClean(only) : null;
        var step = Read(lower, upper, scope, last, shown, remainder);
        return new Work(step, basis, basis.Leaves.All(seen => seen.LastBatch <= committed), remainder);
    }

    private Step Read(byte[] lower, byte[] upper, SweepScope scope, bool last, PartitionDeletions? shown, LeafRemainder? remainder = null) =>
        last ? ReadLast(lower, upper, shown!, remainder) : ReadStep(lower, upper, scope.Limit, shown, remainder: remainder);

    private static SweepResult Sum(SweepResult left, SweepResult right) =>
        new(left.Swept + right.Swept, left.Read + right.Read, left.IsDone && right.IsDone, Math.Min(left.OldestLeft, right.OldestLeft));

    /// <summary>Reads one step's rows, and collects the partitions with a purgeable deletion that are not being swept yet.</summary>
    /// <param name="entriesMax">Stop after finding this many things to sweep.</param>
    /// <param name="remainder">Notified of each row that changes.</param>
    private Step ReadStep(byte[] lower, byte[] upper, PurgeLimit limit, PartitionDeletions? shown, int entriesMax = int.MaxValue, LeafRemainder? remainder = null)
    {
        // Only deletions that were loaded are removed. A partition without rows would otherwise never load its own.
        shown?.MoveTo(lower, purgeableOnly: true);
        var reading = new SweepReading(shown ?? new PartitionDeletions(engine, limit), limit, isOfPartition: shown is not null, remainder);
        using var cursor = engine.ScanOnce(StorageArea.Data, lower, upper);
        byte[]? next = null;
        while (next is null && cursor.MoveNext())
        {
            if (reading.Read == Steps.SweptEntries || reading.Bytes >= BytesPerStep || reading.Entries.Count + reading.Partitions.Count >= entriesMax)
            {
                next = cursor.Key.ToArray();
            }
            else
            {
                // The scan sees every partition from its start, except possibly the first.
                reading.Add(cursor.Key, cursor.Value, follows: reading.Read > 0);
            }
        }

        return new Step(reading.Entries, reading.Partitions, next, new SweepResult(0, reading.Read, IsDone: true, reading.OldestLeft));
    }

    /// <summary>Reads the partition's current header and range tombstones, after all its rows have been swept.</summary>
    private Step ReadLast(byte[] prefix, byte[] upper, PartitionDeletions shown, LeafRemainder? remainder)
    {
        var entries = new List<SweptEntry>();
        byte[]? header = null;
        var anyLeft = false;
        var oldestLeft = long.MaxValue;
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
                    oldestLeft = Math.Min(oldestLeft, RowPurge.OldestPurgeable(cursor.Value));
                    break;
            }
        }

        var left = header is null ? null : HeaderLeft(shown, header, anyLeft);
        if (header is not null && !header.AsSpan().SequenceEqual(left))
        {
            // The header goes first, since entries are in key order.
            entries.Insert(0, new SweptEntry([.. prefix, .. EntryKey.Header], left) { Last = new LastEntry(header, HeaderLeft(shown, header, anyRangeLeft: true)) });
        }

        foreach (var entry in entries)
        {
            remainder?.Replace(entry.Key, entry.Last!.Seen, entry.Left);
        }

        oldestLeft = left is null ? oldestLeft : Math.Min(oldestLeft, RowPurge.OldestPurgeable(left));
        return new Step(entries, [], null, new SweepResult(0, read, IsDone: true, oldestLeft));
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

    /// <param name="Next">The key to continue from; null at the end of the range.</param>
    private sealed record Step(IReadOnlyList<SweptEntry> Entries, IReadOnlyList<byte[]> Partitions, byte[]? Next, SweepResult Result)
    {
        public static Step Undone(byte[]? next, int swept) => new([], [], next, SweepResult.Nothing with { Swept = swept, IsDone = false });
    }
}
