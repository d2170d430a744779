using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Outliers;

/// <summary>Finds huge partitions without reading rows, by splitting key ranges at Merkle tree leaves and asking the store for size estimates. A range below
/// the size limit is skipped. In a larger range, the partitions at the split points are measured, and the subranges between them are searched.</summary>
public sealed class PartitionSizes(
    IStorageEngine engine, MerkleLeaves leaves, LiveTables tables, PartitionOutliers outliers, OutlierOptions options,
    TimeProvider time, ILogger<PartitionSizes> log) : BackgroundLoop
{
    private const int Cuts = 16;

    /// <summary>Appended to a partition's key prefix, this byte sorts after all of its entries, whose keys start with a smaller kind byte.</summary>
    private const byte AfterPartition = 0xFF;

    /// <summary>The delay before the first scan, since a starting node has more urgent reads.</summary>
    private static readonly TimeSpan FirstAfter = TimeSpan.FromMinutes(1);

    protected override async Task RunAsync()
    {
        for (var wait = FirstAfter; options.HugeBytes > 0; wait = options.SizesInterval)
        {
            await Task.Delay(wait, time, Stopping);
            await ReadAsync();
        }
    }

    internal async Task ReadAsync()
    {
        var began = time.GetUtcNow();
        foreach (var table in leaves.Survey.Tables())
        {
            await SearchAsync(new StorageId(table));
        }

        outliers.SizesRead(began);
    }

    /// <summary>Searches a table one range at a time, so that the I/O threads that serve clients are never held for long.</summary>
    private async Task SearchAsync(StorageId table)
    {
        var ranges = new Stack<KeyRange>([KeyRange.Of(table)]);
        while (tables.Contains(table) && ranges.TryPop(out var range))
        {
            Stopping.ThrowIfCancellationRequested();
            try
            {
                if (StorageWork<List<KeyRange>>.TryRun(engine, () => SearchRange(range)) is { } looking)
                {
                    (await looking).ForEach(ranges.Push);
                }
            }
            catch (Exception exception) when (exception is StorageCorruptException or StorageFailedException or MalformedDataException)
            {
                ReplicaLog.SizesNotRead(log, table, exception);
                return;
            }
        }
    }

    /// <returns>The subranges that may contain more huge partitions.</returns>
    private List<KeyRange> SearchRange(KeyRange range)
    {
        if (BytesOf(range) < options.HugeBytes)
        {
            return [];
        }

        var cuts = leaves.Survey.Cut(range.Lower, range.Upper, Cuts);
        if (cuts.Count == 0)
        {
            MeasureEach(range);
            return [];
        }

        var left = new List<KeyRange>();
        var lower = range.Lower;
        foreach (var cut in cuts.Where(cut => cut.AsSpan().SequenceCompareTo(lower) >= 0))
        {
            var partition = PartitionOf(cut);
            left.Add(new KeyRange(lower, partition.Lower));
            Measure(partition);
            lower = partition.Upper;
        }

        left.Add(new KeyRange(lower, range.Upper));
        left.RemoveAll(static one => one.Lower.AsSpan().SequenceCompareTo(one.Upper) >= 0);
        return left;
    }

    /// <summary>Measures every partition in a range that lies within one Merkle tree leaf, and so has at most a few hundred rows.</summary>
    private void MeasureEach(KeyRange range)
    {
        using var cursor = engine.Scan(StorageArea.Data, range.Lower, range.Upper, reverse: false);
        while (cursor.MoveNext())
        {
            var partition = PartitionOf(cursor.Key);
            Measure(partition);
            if (partition.Upper.AsSpan().SequenceCompareTo(range.Upper) >= 0)
            {
                return;
            }

            cursor.SkipTo(partition.Upper);
        }
    }

    private void Measure(KeyRange partition)
    {
        var bytes = BytesOf(partition);
        if (bytes >= options.HugeBytes)
        {
            var key = new ArrayBufferWriter<byte>();
            DataKey.Read(partition.Lower, out var table, out _, key);
            outliers.Huge(table, key.WrittenSpan, bytes);
        }
    }

    private long BytesOf(KeyRange range) => engine.ApproximateBytes(StorageArea.Data, range.Lower, range.Upper);

    private static KeyRange PartitionOf(ReadOnlySpan<byte> key)
    {
        var prefix = key[..DataKey.PartitionLengthOf(key)];
        return new KeyRange(prefix.ToArray(), [.. prefix, AfterPartition]);
    }
}
