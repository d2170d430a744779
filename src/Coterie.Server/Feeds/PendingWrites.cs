using System.Buffers;
using Coterie.Coordinator;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;

namespace Coterie.Server.Feeds;

/// <summary>Reads and deletes a feed's pending rows at QUORUM, given their data keys. So a read finds no row whose deletion has succeeded.</summary>
internal sealed class PendingWrites(FeedRows rows)
{
    private const int RequestsAtOnce = 256;

    /// <summary>How many more rows a read of a leader-based partition may return than were offered.</summary>
    private const int EarlierRowsMax = 64;

    private static readonly TimeSpan DrainTimeMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DrainPause = TimeSpan.FromMilliseconds(20);

    public static byte[] KeyOf(ReadOnlyMemory<byte> write)
    {
        var mutation = new MutationReader(write.Span);
        var key = new ArrayBufferWriter<byte>(96);
        PendingRow.WriteKey(mutation, mutation.Mark!.Value, key);
        return key.WrittenSpan.ToArray();
    }

    /// <summary>Reads the rows. Those of a partition that cannot be read now are left out; their replicas offer them again.</summary>
    /// <returns>The mutations of the live rows, by timestamp, and the keys of the rows that are deleted already.</returns>
    /// <exception cref="FeedUnavailableException">No partition could be read.</exception>
    public async Task<(List<ReadOnlyMemory<byte>> Writes, List<byte[]> Deleted)> ReadAsync(IReadOnlyCollection<byte[]> keys)
    {
        var (live, deleted) = (new List<(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Write)>(), new List<byte[]>());
        RequestOutcome? best = null;
        foreach (var some in ByPartition(keys).Chunk(RequestsAtOnce))
        {
            var reads = await rows.ReadAllAsync(rows.Feed.Pending, Array.ConvertAll(some, CommandOf), withDeletions: !rows.IsLeaderBased);
            foreach (var (ofOne, read) in some.Zip(reads))
            {
                best = best is { IsSuccess: true } ? best : read.Outcome;
                foreach (var row in read.Partitions.SelectMany(static partition => partition.Rows))
                {
                    if (rows.ValueOf(row) is { } write)
                    {
                        live.Add((row.EntryKey, write));
                    }
                    else if (PendingRow.IsDeleted(row.Row.Span))
                    {
                        deleted.Add([.. PartitionOf(ofOne[0]), .. row.EntryKey.Span]);
                    }
                }
            }
        }

        FeedUnavailableException.ThrowUnlessSuccess(best.GetValueOrDefault());
        live.Sort(static (left, right) => left.Key.Span.SequenceCompareTo(right.Key.Span));
        return (live.ConvertAll(static row => row.Write), deleted);
    }

    /// <exception cref="FeedUnavailableException">A deletion may not be on a majority.</exception>
    public async Task DeleteAsync(IEnumerable<byte[]> keys)
    {
        foreach (var some in ByPartition(keys).Chunk(RequestsAtOnce))
        {
            // Repeat only the failed deletions, as long as any succeed. A busy replica may never accept all of them at once.
            for (var left = some; left.Length > 0;)
            {
                var outcomes = await Task.WhenAll(left.Select(ofOne =>
                    rows.TryWriteAsync(rows.Feed.Pending, DataKey.TokenOf(ofOne[0]), PendingRow.Deletion(ofOne, rows.Now))));
                FeedUnavailableException.ThrowUnlessSuccess(outcomes.MaxBy(static outcome => outcome.IsSuccess));
                left = [.. left.Where((_, i) => !outcomes[i].IsSuccess)];
            }
        }
    }

    /// <summary>Waits briefly until no write is pending. It gives up silently, since a late write only costs another break.</summary>
    public async Task DrainAsync()
    {
        var any = new ReadCommand
        {
            Table = rows.Feed.Pending.StorageId, NowSeconds = rows.NowSeconds, IsLiveOnly = true,
            Token = Token.Minimum, EndToken = new Token(long.MaxValue), Slices = [RowSlice.All], Limit = 1,
        };
        for (var began = rows.Time.GetTimestamp(); rows.Time.GetElapsedTime(began) < DrainTimeMax; await Task.Delay(DrainPause, rows.Time))
        {
            var read = await rows.ReadAsync(rows.Feed.Pending, any);
            if (read.Partitions.SelectMany(static partition => partition.Rows).All(row => rows.ValueOf(row) is null))
            {
                return;
            }
        }
    }

    private static ReadOnlySpan<byte> PartitionOf(byte[] key) => key.AsSpan(..^PendingRow.EntryKeyBytes);

    private static RowSlice SliceOf(byte[] key) => RowSlice.Of(key.AsMemory(^PendingRow.EntryKeyBytes..));

    /// <summary>Sorts the keys, and groups those of one partition.</summary>
    private static List<List<byte[]>> ByPartition(IEnumerable<byte[]> keys)
    {
        var groups = new List<List<byte[]>>();
        foreach (var key in keys.Order(ByteOrder.Instance))
        {
            if (groups.Count == 0 || !PartitionOf(groups[^1][0]).SequenceEqual(PartitionOf(key)))
            {
                groups.Add([]);
            }

            groups[^1].Add(key);
        }

        return groups;
    }

    /// <summary>
    /// In a leader-based table, timestamps rise in the order of the writes. There the read also covers all earlier rows of the partition,
    /// so that no write overtakes one that has not been offered yet.
    /// </summary>
    private ReadCommand CommandOf(List<byte[]> keys)
    {
        var partitionKey = new ArrayBufferWriter<byte>(32);
        DataKey.Read(keys[0], out _, out _, partitionKey);
        List<RowSlice> slices = rows.IsLeaderBased ? [RowSlice.All with { End = SliceOf(keys[^1]).End }] : keys.ConvertAll(SliceOf);
        return rows.CommandOf(rows.Feed.Pending, partitionKey.WrittenMemory, slices, keys.Count + EarlierRowsMax, isLiveOnly: rows.IsLeaderBased);
    }
}
