using Coterie.Coordinator.Reads;
using Coterie.Model.Feeds;

namespace Coterie.Server.Feeds;

/// <summary>Reads one shard's records for one client's read. It returns only unbroken runs of numbers, however stale its replicas are.</summary>
/// <param name="client">The client's read whose consistency level applies; null for QUORUM.</param>
internal sealed class ShardReader(FeedRows rows, int shard, IRecordSink records, ReadRequest? client)
{
    private const int FirstRows = 4;
    private const int RowsMax = 256;

    private readonly ShardLog _log = new(rows, shard);
    private int _rows;
    private long _numbers;
    private long _bytes;

    /// <summary>The number at which the last read ended: the first that it has not added.</summary>
    public long Next { get; private set; }

    /// <summary>Whether the last read ended because it found a break at <see cref="Next"/>.</summary>
    public bool IsAtBreak { get; private set; }

    /// <summary>No number up to this one may be read: it may have been given twice. 0 without a takeover or a rollback.</summary>
    private long LossBreak => rows.Feed.Options.LossBreak;

    /// <summary>Adds the records from one number on, as far as they follow each other, until there are <paramref name="limit"/> in all.</summary>
    /// <param name="first">Null to begin at the oldest record that is kept.</param>
    /// <returns>Whether it has reached <paramref name="last"/>.</returns>
    /// <exception cref="InvalidCursorException">The first number has expired or is a break, or the one before is not given.</exception>
    public async Task<bool> ReadAsync(long? first, long last, int limit)
    {
        if (LossBreak > 0 && first <= LossBreak)
        {
            var cause = rows.Feed.Options.Offset > 0 ? "a restore, a rollback or a takeover" : "a takeover";
            throw Refusal(first.Value, $"is at a break: {cause} may have lost changes. The later records follow the cursor {LossBreak}");
        }

        if (first is { } given)
        {
            return await TryReadAsync(given, last, limit) ?? throw Expired(given);
        }

        // The oldest record may expire between the search and the read.
        for (var tried = 0L; ;)
        {
            var (oldest, _) = await BoundsAsync();
            tried = oldest > tried ? oldest : throw Expired(oldest);
            if (await TryReadAsync(oldest, last, limit) is { } hasReachedLast)
            {
                return hasReachedLast;
            }
        }
    }

    /// <summary>Finds the numbers that are kept, at QUORUM. If none is, <c>Oldest</c> is the next to be given.</summary>
    public async Task<(long Oldest, long Newest)> BoundsAsync()
    {
        // A binary search, since records expire in their order. All before the head's batch are published.
        var head = await HeadAsync();
        var (low, high) = _log.IsKept(head) ? (1L, head.First) : (head.Last + 1, head.Last + 1);
        (low, high) = (Math.Max(low, LossBreak + 1), Math.Max(high, LossBreak + 1));
        for (var number = low; low < high; number = low + ((high - low) / 2))
        {
            (low, high) = (await _log.RowsFromAsync(number, 1)).Rows switch
            {
                [] => (FeedLogKeys.LastOf(FeedLogKeys.SegmentOf(number)) + 1, high),
                [var row, ..] when !_log.IsKept(row) => (row.Last + 1, high),
                [var row, ..] => (row.First > number ? row.First : low, Math.Min(high, row.First)),
            };
        }

        // A break is not a record, so the oldest number is never one.
        while (head.Period > 0 && high <= head.Last
            && (head.IsBreak(high) || ((await _log.RowsFromAsync(high, 1)).Rows is [var oldest, ..] && oldest.IsBreak(high))))
        {
            high++;
        }

        return (high, head.Last);
    }

    /// <summary>Reads the head's position at QUORUM. A shard without writes since its feed was off gets its break here.</summary>
    private Task<FeedBatch> HeadAsync() => new ShardSequencer(shard, rows.Time).BeginPeriodAsync(rows);

    /// <returns>Whether it has reached <paramref name="last"/>. Null if the first record is no longer kept.</returns>
    private async Task<bool?> TryReadAsync(long from, long last, int limit)
    {
        var next = Next = await RunAsync(from, last, limit, client);
        if (next > from || from > last || records.Count >= limit || records.IsFull)
        {
            return next > last;
        }

        if (IsAtBreak)
        {
            throw Broken(from);
        }

        // There may be nothing new, but the replicas may also be stale, or the cursor invalid.
        var position = await _log.PositionAsync(client);
        if (position.Last == from - 1 && position.Period >= rows.Feed.Options.Period)
        {
            return false;
        }

        try
        {
            var head = await HeadAsync();
            if (from > head.Last + 1)
            {
                throw Refusal(from, $"is beyond the shard's newest record, {head.Last}: it is of another table, or of an earlier one with this name");
            }

            // Only the head's batch can be unpublished.
            next = Next = await RunAsync(from, last, limit, level: null);
            if (next == from && (IsAtBreak || head.IsBreak(from)))
            {
                throw Broken(from);
            }

            return next > from || from > head.Last || (from >= head.First && _log.IsKept(head)) ? next > last : null;
        }
        catch (FeedUnavailableException)
        {
            // The client may have asked for less than a quorum. It gets what is certain, and asks again.
            return false;
        }
    }

    /// <param name="level">The client's read whose consistency level applies; null for QUORUM.</param>
    /// <returns>The first number that it has not added.</returns>
    private async Task<long> RunAsync(long next, long last, int limit, ReadRequest? level)
    {
        last = Math.Min(last, next + (limit - records.Count) - 1);
        while (next <= last && !records.IsFull)
        {
            var segment = FeedLogKeys.SegmentOf(next);
            var (found, isAll) = await _log.RowsFromAsync(next, RowsFor(last - next + 1), level);
            foreach (var row in found.TakeWhile(_ => next <= last && !records.IsFull))
            {
                IsAtBreak = row.IsBreak(next);
                if (IsAtBreak || row.First > next || !_log.IsKept(row))
                {
                    return next;
                }

                next = records.Add(row, next, last);
                (_rows, _numbers, _bytes) = (_rows + 1, _numbers + (row.Last - row.First + 1), _bytes + row.Bytes);
            }

            if ((isAll || found.Count == 0) && FeedLogKeys.SegmentOf(next) == segment)
            {
                break;
            }
        }

        return next;
    }

    /// <summary>Estimates from the rows so far how many more hold that many records. A row has from one to thousands.</summary>
    private int RowsFor(long count) => _rows == 0
        ? (int)Math.Min(count, FirstRows)
        : (int)Math.Min(RowsMax, 1 + Math.Min(count * _rows / _numbers, IRecordSink.BytesEnough * (long)_rows / _bytes));

    private InvalidCursorException Expired(long number) =>
        Refusal(number, $"is before the oldest record that is kept: records expire after {rows.Feed.Options.KeepSeconds} seconds", hasExpired: true);

    private InvalidCursorException Broken(long number) => Refusal(
        number, $"is at a break: the feed was turned off, so changes may be missing. The later records follow the cursor {number}");

    private InvalidCursorException Refusal(long number, string why, bool hasExpired = false) =>
        new($"Feed cursor {number - 1} of {rows.Feed.Table.Keyspace}.{rows.Feed.Table.Name}, shard {shard}, {why}", hasExpired);
}

/// <summary>A read begins before a shard's oldest record, at a break, or beyond its newest record.</summary>
internal sealed class InvalidCursorException(string message, bool hasExpired) : Exception(message)
{
    public bool HasExpired => hasExpired;
}
