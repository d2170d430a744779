using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;

namespace Coterie.Repair.Exchanges;

/// <summary>Tracks differing rows that were written so recently that the write may still be in flight, in which case no repair is needed. Saves each side's
/// version and checks it against the other side a few times, until any such write must have arrived.</summary>
/// <remarks>A version has arrived if merging it into the other side's row would change nothing. Testing for equality would not work, because a constantly
/// written row may never be equal on both sides. Nor would deferring to the next exchange, because a row written every few seconds would never be
/// repaired.</remarks>
internal sealed class InFlightRows(
    ExchangeTopic topic, ReplicaRequests replicas, ExchangeFigures figures, TreeRequestHead head, ExchangeClock clock)
{
    private const int RowsMax = 16_384;
    private const int BytesMax = 16 * 1024 * 1024;

    /// <summary>Longer than a write can take to reach all replicas. Equals the time for which replicas flag a row as recent.</summary>
    private static readonly TimeSpan InFlightMax = TimeSpan.FromSeconds(5);

    /// <summary>When to check the rows, measured from the last row added. In a healthy cluster, nearly all writes arrive by the first check.</summary>
    private static readonly TimeSpan[] CheckDelays = [TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1), InFlightMax];

    private readonly SortedDictionary<byte[], Held> _held = new(ByteOrder.Instance);
    private int _bytes;
    private TimeSpan _added;

    /// <summary>Whether the tracked rows must be resolved before more are added.</summary>
    public bool IsFull => _held.Count >= RowsMax / topic.Lanes || _bytes >= BytesMax / topic.Lanes;

    /// <summary>Saves both sides' versions of the rows, from the given index until this tracker is full. Returns the index to continue at.</summary>
    public async Task<int> AddAsync(IReadOnlyList<byte[]> keys, int from)
    {
        var pages = Pages(keys, from);
        while (!IsFull && await pages.NextAsync() is { } row)
        {
            var held = new Held(row.Local, row.Peer);
            _held[row.Key] = held;
            _bytes += row.Key.Length + held.Bytes;
        }

        _added = clock.Now();
        return pages.Done;
    }

    /// <summary>Waits until the tracked writes arrive or time out, then stops tracking them. Returns the keys that each side lacks, in order.</summary>
    public async Task<(IReadOnlyList<byte[]> PeerLacks, IReadOnlyList<byte[]> LocalLacks)> SettleAsync()
    {
        // A move runs its comparisons one after another, so their waits add up. Sending a row that is still in flight costs less.
        foreach (var look in topic.Group.IsMoving ? CheckDelays[..1] : CheckDelays)
        {
            if (_held.Count == 0)
            {
                break;
            }

            if (look - (clock.Now() - _added) is { Ticks: > 0 } left)
            {
                await clock.WaitAsync(left);
            }

            await ForgetArrivedAsync();
        }

        var lacking = _held.ToList();
        _held.Clear();
        _bytes = 0;
        return (
            [.. lacking.Where(static row => row.Value.Local is not null).Select(static row => row.Key)],
            [.. lacking.Where(static row => row.Value.Peer is not null).Select(static row => row.Key)]);
    }

    private async Task ForgetArrivedAsync()
    {
        var pages = Pages([.. _held.Keys], 0);
        while (await pages.NextAsync() is { } row)
        {
            var left = _held[row.Key].Without(row.Local, row.Peer);
            if (left.IsNothing)
            {
                _held.Remove(row.Key);
            }
            else
            {
                _held[row.Key] = left;
            }
        }
    }

    private RowPages Pages(IReadOnlyList<byte[]> keys, int from) =>
        new(keys, from, new RowPages.Side(topic.Driver, FetchAsync), new RowPages.Side(topic.Peer, FetchAsync));

    private async Task<FetchedRows> FetchAsync(NodeId node, IReadOnlyList<byte[]> keys, int from)
    {
        var fetched = await replicas.FetchAsync(node, head, keys, from);
        figures.Count(rowsRead: fetched.Rows);
        return fetched;
    }

    /// <summary>Each side's saved version of a row; null if it had none, or once the other side contains it.</summary>
    private readonly record struct Held(byte[]? Local, byte[]? Peer)
    {
        public bool IsNothing => Local is null && Peer is null;

        public int Bytes => (Local?.Length ?? 0) + (Peer?.Length ?? 0);

        public Held Without(byte[]? local, byte[]? peer) => new(
            Local is null || Contains(peer, Local) ? null : Local,
            Peer is null || Contains(local, Peer) ? null : Peer);

        private static bool Contains(byte[]? row, byte[] other)
        {
            if (row is null)
            {
                return false;
            }

            var merged = new ArrayBufferWriter<byte>(row.Length + other.Length);
            RowMerge.Merge(row, other, merged);
            return merged.WrittenSpan.SequenceEqual(row);
        }
    }
}
