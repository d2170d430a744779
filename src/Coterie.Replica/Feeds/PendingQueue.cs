using System.IO.Hashing;
using Coterie.Model.Messages;

namespace Coterie.Replica.Feeds;

/// <summary>
/// The keys of one shard's pending rows on this replica, in the order in which they are to be offered. Pure, and not thread-safe.
/// A key stays until its row is deleted or it is evicted, and is offered again after <paramref name="repeatAfter"/>.
/// </summary>
/// <param name="repeatAfter">In the unit of the timestamps that the methods are given.</param>
internal sealed class PendingQueue(long repeatAfter)
{
    /// <summary>The memory of an entry, besides its key.</summary>
    private const int EntryBytes = 160;

    /// <summary>Repeats take only a part of an offer, so that rows of an unavailable range do not hold up the others.</summary>
    private const int RepeatsMax = FeedOffer.RowsMax / 8;

    /// <summary>A row that is still pending after this many answered offers is stuck: it is too old, or its range is unavailable.</summary>
    private const int OffersUntilStuck = 3;

    private readonly Dictionary<UInt128, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _new = [];
    private readonly LinkedList<Entry> _offered = [];

    public int Count => _entries.Count;

    /// <summary>The memory that the queue takes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The part of <see cref="Bytes"/> for the keys that a scan has found.</summary>
    public long ScannedBytes { get; private set; }

    public bool HasNew => _new.Count > 0;

    /// <summary>When the next repeat is due; null if no row awaits one.</summary>
    public long? RepeatAt => _offered.First?.Value.OfferedAt + repeatAfter;

    /// <summary>When the oldest row arrived; null if there is none.</summary>
    public long? OldestArrival => _entries.Values.Min(static node => (long?)node.Value.ArrivedAt);

    /// <summary>The memory that a key takes in the queue.</summary>
    public static int BytesOf(ReadOnlySpan<byte> key) => EntryBytes + key.Length;

    /// <param name="bytes">The size of the row.</param>
    /// <param name="isApplied">Whether the row was stored together with its write. Repair copies a pending row alone.</param>
    /// <param name="isScanned">Whether a scan has found the row.</param>
    /// <returns>False if the key is there already.</returns>
    public bool Add(ReadOnlySpan<byte> key, int bytes, long arrivedAt, bool isApplied = false, bool isScanned = false)
    {
        var hash = XxHash128.HashToUInt128(key);
        var node = new LinkedListNode<Entry>(new Entry(key.ToArray(), bytes, arrivedAt, 0, isApplied, isScanned));
        if (!_entries.TryAdd(hash, node))
        {
            _entries[hash].ValueRef.IsApplied |= isApplied;
            return false;
        }

        _new.AddLast(node);
        Bytes += BytesOf(key);
        ScannedBytes += isScanned ? BytesOf(key) : 0;
        return true;
    }

    /// <summary>Whether the row's write is known to be in this replica's table.</summary>
    public bool IsApplied(byte[] key) => Find(key) is { Value.IsApplied: true };

    public void Remove(ReadOnlySpan<byte> key)
    {
        if (_entries.Remove(XxHash128.HashToUInt128(key), out var node))
        {
            node.List!.Remove(node);
            Bytes -= BytesOf(key);
            ScannedBytes -= node.Value.IsScanned ? BytesOf(key) : 0;
        }
    }

    /// <summary>Removes those of the keys whose rows are stuck, and returns when each arrived.</summary>
    public List<long> EvictStuck(List<byte[]> keys)
    {
        var stuck = keys.Select(Find).OfType<LinkedListNode<Entry>>().Where(static node => node.Value.Offers >= OffersUntilStuck).ToList();
        stuck.ForEach(node => Remove(node.Value.Key));
        return stuck.ConvertAll(static node => node.Value.ArrivedAt);
    }

    /// <summary>The keys that the next offer repeats.</summary>
    public List<byte[]> Repeats(long now) =>
        [.. _offered.TakeWhile(entry => entry.OfferedAt + repeatAfter <= now).Take(RepeatsMax).Select(static entry => entry.Key)];

    /// <summary>Takes the rows of the next offer: those of the <see cref="Repeats"/> that are still there, then new ones.</summary>
    public List<(byte[] Key, int Bytes)> Take(List<byte[]> repeats, long now)
    {
        var (rows, bytes) = (new List<(byte[], int)>(), 0);
        for (var i = 0; rows.Count < FeedOffer.RowsMax && bytes < FeedOffer.BytesEnough && (i < repeats.Count || HasNew); i++)
        {
            if ((i < repeats.Count ? Find(repeats[i]) : _new.First) is { } node)
            {
                node.ValueRef.OfferedAt = now;
                node.ValueRef.Offers++;
                Move(node, _offered);
                rows.Add((node.Value.Key, node.Value.Bytes));
                bytes += node.Value.Key.Length + node.Value.Bytes;
            }
        }

        return rows;
    }

    /// <summary>Puts the rows of an offer that failed behind the new ones.</summary>
    public void Return(IReadOnlyList<(byte[] Key, int Bytes)> rows)
    {
        foreach (var node in rows.Select(row => Find(row.Key)).OfType<LinkedListNode<Entry>>())
        {
            node.ValueRef.Offers--;
            Move(node, _new);
        }
    }

    private static void Move(LinkedListNode<Entry> node, LinkedList<Entry> to)
    {
        node.List!.Remove(node);
        to.AddLast(node);
    }

    private LinkedListNode<Entry>? Find(byte[] key) => _entries.GetValueOrDefault(XxHash128.HashToUInt128(key));

    private record struct Entry(byte[] Key, int Bytes, long ArrivedAt, long OfferedAt, bool IsApplied, bool IsScanned, int Offers = 0);
}
