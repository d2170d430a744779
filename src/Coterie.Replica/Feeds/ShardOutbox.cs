using System.Buffers;
using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Feeds;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Storage;

namespace Coterie.Replica.Feeds;

/// <summary>Offers this replica's pending rows of one shard to the shard's sequencer, until they are deleted.</summary>
/// <remarks>
/// Rows are noted as they are written, so tombstones cost nothing here. The store is scanned only for rows that could not be noted: those
/// from before the start, those that arrived while the queue was full, and stuck ones that were evicted to make room.
/// </remarks>
/// <param name="bytesMax">Returns the memory that the queue may take.</param>
internal sealed class ShardOutbox(Feed feed, int shard, ClusterContext cluster, IStorageEngine engine, Func<long> bytesMax) : BackgroundLoop
{
    private const int ScanRowsMax = 4 * FeedOffer.RowsMax;
    private const int ScanBytesMax = 4 * FeedOffer.BytesEnough;

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(500));
    private static readonly TimeSpan OfferTimeout = TimeSpan.FromSeconds(3);

    private readonly TrackedLock _lock = new();
    private readonly PendingQueue _queue = new(repeatAfter: cluster.Time.TimestampFrequency);
    private readonly KeyRange _range = KeyRange.OfTokens(feed.Options.Id, feed.TokensOf(shard).After, feed.TokensOf(shard).Last);

    /// <summary>The rows that arrived unnoted since the last scan began. Null if there were none.</summary>
    private Unnoted? _missed = new(0, cluster.Time.GetTimestamp());

    /// <summary>The rows that the running scan has yet to find, and where it continues. Null if no scan runs.</summary>
    private (Unnoted Rows, byte[] From)? _scan;

    /// <summary>The memory for noted keys, and again for those that a scan finds. So neither kind holds up the other.</summary>
    private long Half => bytesMax() / 2;

    /// <summary>The writes that wait here, estimated while a scan is due, and when the oldest arrived.</summary>
    public (long Writes, long? Since) Backlog()
    {
        using (_lock.Enter())
        {
            Unnoted?[] unnoted = [_missed, _scan?.Rows];
            var oldest = unnoted.Where(static rows => rows?.Count > 0).Select(static rows => rows?.Since).Append(_queue.OldestArrival).Min();
            return (_queue.Count + unnoted.Sum(static rows => rows?.Count ?? 0), oldest);
        }
    }

    /// <inheritdoc cref="PendingQueue.IsApplied"/>
    public bool IsApplied(byte[] key)
    {
        using (_lock.Enter())
        {
            return _queue.IsApplied(key);
        }
    }

    /// <summary>Notes that a pending row or its deletion has been stored. Called on the writer loop.</summary>
    /// <param name="isApplied">Whether the row's write was stored in the same batch.</param>
    public void Stored(ReadOnlySpan<byte> key, ReadOnlySpan<byte> row, bool isApplied)
    {
        bool wakes;
        using (_lock.Enter())
        {
            wakes = !_queue.HasNew;
            if (PendingRow.IsDeleted(row))
            {
                _queue.Remove(key);
                wakes &= _missed is not null || _scan is not null;
            }
            else if (_queue.Bytes - _queue.ScannedBytes < Half)
            {
                _queue.Add(key, row.Length, cluster.Time.GetTimestamp(), isApplied);
            }
            else
            {
                Miss(cluster.Time.GetTimestamp());
            }
        }

        if (wakes)
        {
            Signal();
        }
    }

    protected override async Task RunAsync()
    {
        for (var failures = 0; !Stopping.IsCancellationRequested;)
        {
            var untilScan = await ScanAsync();
            var rows = await NextOfferAsync();
            if (rows.Count == 0)
            {
                await WaitAsync(untilScan ?? UntilDue());
            }
            else if (await OfferAsync(rows, failures))
            {
                failures = 0;
            }
            else
            {
                await Task.Delay(Backoff.After(failures++), cluster.Time, Stopping);
            }
        }
    }

    /// <summary>Leaves a row to the next scan. Call it under the lock.</summary>
    private void Miss(long arrivedAt) => _missed = new Unnoted((_missed?.Count ?? 0) + 1, Math.Min(_missed?.Since ?? arrivedAt, arrivedAt));

    /// <summary>The time until the next repeat, or zero if a scan has got room or rows since its last step.</summary>
    private TimeSpan? UntilDue()
    {
        using (_lock.Enter())
        {
            if ((_scan is not null || _missed is not null) && _queue.ScannedBytes < Half)
            {
                return TimeSpan.Zero;
            }

            var now = cluster.Time.GetTimestamp();
            return _queue.RepeatAt is { } due ? cluster.Time.GetElapsedTime(now, Math.Max(now, due)) : null;
        }
    }

    /// <summary>Takes the next rows to offer. A row is looked up before it is repeated, since its deletion may have arrived before it.</summary>
    private async Task<List<(byte[] Key, int Bytes)>> NextOfferAsync()
    {
        List<byte[]> repeats;
        using (_lock.Enter())
        {
            repeats = _queue.Repeats(cluster.Time.GetTimestamp());
        }

        var gone = repeats.Count > 0 ? await TryReadAsync(() => repeats.FindAll(IsGone)) : null;
        using (_lock.Enter())
        {
            gone?.ForEach(key => _queue.Remove(key));

            // Stuck rows take turns in a crowded queue. Otherwise they would fill it, and no later write would be offered.
            if (_queue.Bytes >= Half)
            {
                _queue.EvictStuck(repeats).ForEach(Miss);
            }

            return _queue.Take(repeats, cluster.Time.GetTimestamp());
        }
    }

    private bool IsGone(byte[] key)
    {
        var row = new ArrayBufferWriter<byte>();
        return engine.Get(StorageArea.Data, key, row, cachedOnly: false) != GetResult.Found || PendingRow.IsDeleted(row.WrittenSpan);
    }

    /// <summary>Sends the offer to the first healthy replica of the shard's head, or after failures to a later one. Any node may act as sequencer.</summary>
    private async Task<bool> OfferAsync(List<(byte[] Key, int Bytes)> rows, int failures)
    {
        var head = Partitioner.TokenOf(FeedLogKeys.HeadOf(shard).Span);
        var candidates = cluster.Liveness.Preferred(cluster.Maps.For(feed.Table.Keyspace)?.Lookup(head).Nodes ?? []);
        var sequencer = candidates.Count > 0 ? candidates[failures % candidates.Count] : cluster.Self;
        var offer = new FeedOffer(feed.Options.Id, shard, rows).ToBytes();

        // A round reads, appends and publishes the rows. A second sequencer would only contend with it.
        var timeout = OfferTimeout + (3 * TransferTime.Of(rows.Sum(static row => (long)row.Bytes)));
        if ((await cluster.Messenger.AskAsync(sequencer, Verb.FeedOffer, offer, timeout, Stopping)).Status == ReplyStatus.Ok)
        {
            return true;
        }

        using (_lock.Enter())
        {
            _queue.Return(rows);
        }

        return false;
    }

    /// <summary>Takes the next step of a scan, if one is due and the queue has room.</summary>
    /// <returns>The time until the next step; null if there is none until the loop is signalled.</returns>
    private async Task<TimeSpan?> ScanAsync()
    {
        byte[] from;
        long room;
        using (_lock.Enter())
        {
            if (_scan is null && _missed is { } missed)
            {
                (_scan, _missed) = ((missed, _range.Lower), null);
            }

            if (_scan is not { } scan || _queue.ScannedBytes >= Half)
            {
                return null;
            }

            (from, room) = (scan.From, Half - _queue.ScannedBytes);
        }

        if (await TryReadAsync(() => Scan(from, room)) is not var (found, next))
        {
            return Backoff.Longest;
        }

        using (_lock.Enter())
        {
            var rows = _scan!.Value.Rows;
            var added = found.Count(row => _queue.Add(row.Key, row.Bytes, rows.Since, isScanned: true));
            _scan = next is null ? null : (rows with { Count = Math.Max(0, rows.Count - added) }, next);

            // The scan also finds rows that were missed after it began.
            _missed = _missed is { } later ? later with { Count = Math.Max(0, later.Count - Math.Max(0, added - rows.Count)) } : null;
        }

        return TimeSpan.Zero;
    }

    /// <returns>Null if the engine is too busy, or the rows are damaged. The rows that are noted must still be offered then.</returns>
    private async Task<T?> TryReadAsync<T>(Func<T> read)
        where T : class
    {
        try
        {
            return StorageWork<T>.TryRun(engine, read) is { } reading ? await reading : null;
        }
        catch (Exception e) when (e is StorageCorruptException or StorageFailedException)
        {
            return null;
        }
    }

    private ScanStep Scan(byte[] from, long room)
    {
        var found = new List<(byte[], int)>();
        using var cursor = engine.ScanOnce(StorageArea.Data, from, _range.Upper);
        for (var (rows, bytes) = (0, 0); cursor.MoveNext(); rows++)
        {
            if (rows == ScanRowsMax || found.Count == FeedOffer.RowsMax || bytes > ScanBytesMax || room <= 0)
            {
                return new ScanStep(found, cursor.Key.ToArray());
            }

            bytes += cursor.Key.Length + cursor.Value.Length;
            if (!PendingRow.IsDeleted(cursor.Value))
            {
                found.Add((cursor.Key.ToArray(), cursor.Value.Length));
                room -= PendingQueue.BytesOf(cursor.Key);
            }
        }

        return new ScanStep(found, null);
    }

    /// <param name="Next">The key at which the scan continues; null at its end.</param>
    private sealed record ScanStep(List<(byte[] Key, int Bytes)> Found, byte[]? Next);

    /// <summary>Rows that are in the store but not in the queue.</summary>
    /// <param name="Since">When the first of them arrived.</param>
    private readonly record struct Unnoted(long Count, long Since);
}
