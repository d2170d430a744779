using Coterie.Model.Threading;

namespace Coterie.Cluster.Transport;

/// <summary>The sink and slot that await the reply to a request removed from the pending table.</summary>
internal readonly record struct PendingReply(IReplySink Sink, int Slot);

/// <summary>
/// One connection's pending requests, stored in a slab to avoid an object per request. A request id is a slab index plus a generation, so a
/// late reply to an abandoned request is recognized and dropped.
/// </summary>
/// <remarks>
/// Invariant: each request is removed exactly once: by its reply, its deadline or <see cref="Close"/>. The remover notifies the sink, never
/// under the lock.
/// </remarks>
internal sealed class PendingRequests(int countMax)
{
    private const int InitialEntries = 64;
    private const int NoEntry = -1;

    private readonly TrackedLock _lock = new();
    private Entry[] _entries = new Entry[InitialEntries];
    private int _used;
    private int _free = NoEntry;
    private int _count;
    private long _earliest = long.MaxValue;
    private bool _closed;

    public int Count => Volatile.Read(ref _count);

    public AppendResult TryAdd(IReplySink sink, int slot, long deadline, out ulong id)
    {
        id = 0;
        using (_lock.Enter())
        {
            if (_closed)
            {
                return AppendResult.Closed;
            }

            if (_count == countMax)
            {
                return AppendResult.Full;
            }

            var index = TakeFreeEntry();
            ref var entry = ref _entries[index];
            entry.Sink = sink;
            entry.Slot = slot;
            entry.Deadline = deadline;
            entry.Generation++;
            _count++;
            _earliest = Math.Min(_earliest, deadline);
            id = ((ulong)entry.Generation << 32) | (uint)index;
            return AppendResult.Appended;
        }
    }

    /// <summary>Removes the request. Returns false if it was already removed or never existed.</summary>
    public bool TryTake(ulong id, out PendingReply reply)
    {
        var index = (uint)id;
        using (_lock.Enter())
        {
            if (index < (uint)_used && _entries[index].Sink is not null && _entries[index].Generation == (uint)(id >> 32))
            {
                reply = Take((int)index);
                return true;
            }
        }

        reply = default;
        return false;
    }

    /// <summary>Whether a request's deadline may be at or before <paramref name="now"/>.</summary>
    public bool IsDue(long now) => Volatile.Read(ref _earliest) <= now;

    /// <summary>Removes all requests whose deadline is at or before <paramref name="now"/>. Cheap if there are none.</summary>
    /// <returns>A lower bound on the remaining deadlines.</returns>
    public long TakeExpired(long now, List<PendingReply> into)
    {
        using (_lock.Enter())
        {
            if (_count == 0)
            {
                _earliest = long.MaxValue;
            }

            if (now < _earliest)
            {
                return _earliest;
            }

            _earliest = long.MaxValue;
            for (var index = 0; index < _used; index++)
            {
                if (_entries[index].Sink is null)
                {
                    continue;
                }

                if (_entries[index].Deadline <= now)
                {
                    into.Add(Take(index));
                }
                else
                {
                    _earliest = Math.Min(_earliest, _entries[index].Deadline);
                }
            }

            return _earliest;
        }
    }

    /// <summary>Removes all requests and rejects new ones.</summary>
    public void Close(List<PendingReply> into)
    {
        using (_lock.Enter())
        {
            _closed = true;
            for (var index = 0; index < _used; index++)
            {
                if (_entries[index].Sink is not null)
                {
                    into.Add(Take(index));
                }
            }
        }
    }

    private int TakeFreeEntry()
    {
        if (_free != NoEntry)
        {
            var index = _free;
            _free = _entries[index].NextFree;
            return index;
        }

        if (_used == _entries.Length)
        {
            Array.Resize(ref _entries, _entries.Length * 2);
        }

        return _used++;
    }

    private PendingReply Take(int index)
    {
        ref var entry = ref _entries[index];
        var reply = new PendingReply(entry.Sink!, entry.Slot);
        entry.Sink = null;
        entry.NextFree = _free;
        _free = index;
        _count--;
        return reply;
    }

    private struct Entry
    {
        /// <summary>Null if the entry is free.</summary>
        public IReplySink? Sink;
        public int Slot;
        public uint Generation;
        public int NextFree;
        public long Deadline;
    }
}
