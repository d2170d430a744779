using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Threading;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Merkle;

/// <summary>The Merkle tree leaves of all tables. They are updated in the writer loop, so that each write and its leaf's dirty mark commit atomically. See
/// docs/decisions/0004-trees.md.</summary>
/// <remarks>Invariant: a leaf that is clean on disk has a hash that matches its entries on disk. A write to a clean leaf marks it dirty in the same batch. A
/// leaf is marked clean only if no batch, including the current one, has written to it since it was hashed, except for writes that the new hash includes. If a
/// later optimistic write in the same batch (such as a repeated sweep) changes the leaf, the leaves that replace it are marked dirty again. If a batch is
/// rejected for lack of space, its dirty marks are undone in memory, so that the next write stores them again.</remarks>
public sealed class MerkleLeaves
{
    private const int TableBytes = sizeof(uint);

    private readonly TrackedLock _lock = new();
    private readonly SortedDictionary<uint, LeafIndex> _tables = [];
    private readonly RecentWrites _recent;
    private readonly RehashQueue _unknown;
    private readonly LeafLoading _loading;
    private readonly int _leavesMax;

    // The state of the batch being filled. Used only on the writer loop.
    private readonly List<OptimisticWrite> _deferred = [];
    private readonly List<LeafRecordsWrite> _recordWrites = [];
    private readonly List<Leaf> _marked = [];
    private readonly List<(LeafIndex Index, Leaf Old, IReadOnlyList<Leaf> New)> _replaced = [];
    private readonly LeafUpdates _updates = new();
    private readonly LeafCuts _cuts = new();
    private readonly long _start;
    private LeafIndex? _last;
    private long _filled;
    private long _committed;
    private long _filledBefore;
    private long _settled;

    public MerkleLeaves(IStorageEngine engine, TimeProvider time, MerkleLeavesOptions options, ILogger<MerkleLeaves> logger)
    {
        _recent = new RecentWrites(time, options.RecentWindow, options.RecentMax);
        _unknown = new RehashQueue(_tables);
        _loading = new LeafLoading(engine, logger);
        _leavesMax = options.LeavesMax;
        _start = time.GetUtcNow().Ticks;
        Survey = new LeafSurvey(_lock, _tables, IndexOf);
        Tracker = new LeafTracker(engine, _lock, _tables, _unknown, options.LoggedBytesMax);
    }

    /// <summary>The last durable and visible batch. A leaf written by a later batch must not be hashed yet.</summary>
    public long CommittedBatch => Volatile.Read(ref _committed);

    /// <summary>The last batch that is too old for its writes to be still on their way to other replicas.</summary>
    public long SettledBatch => Volatile.Read(ref _settled);

    /// <summary>A key starts a leaf if its hash ends in this many zero bits. Each further bit doubles the size of leaves.</summary>
    public int Bits { get; private set; } = EntryHash.LeafBitsMin;

    /// <summary>The number of leaf records that could not be decoded at startup. Their ranges are hashed again.</summary>
    public long DamagedRecords => _loading.Damaged;

    /// <summary>Queries the leaves from outside the writer loop.</summary>
    public LeafSurvey Survey { get; }

    public LeafTracker Tracker { get; }

    /// <summary>Loads the leaves from disk. Call it before the writer starts.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public void Load()
    {
        _loading.Load(_tables);
        foreach (var leaf in _tables.Values.SelectMany(static index => index.All()).Where(static leaf => !leaf.IsClean))
        {
            _unknown.Add(leaf);
        }

        TryEnlarge();
    }

    /// <summary>Raises <see cref="Bits"/> if the node's entries would otherwise need too many leaves. Returns whether it did.</summary>
    public bool TryEnlarge()
    {
        using (_lock.Enter())
        {
            var before = Bits;
            var entries = _tables.Values.Select(static index => index.Totals.Describe())
                .Sum(static table => Math.Max(table.Entries, (table.Dirty - 1L) << EntryHash.LeafBitsMin));
            while (entries >> Bits > _leavesMax)
            {
                Bits++;
            }

            return Bits > before;
        }
    }

    /// <summary>Ages the record of recent writes. Called about once a second.</summary>
    public void Tick()
    {
        using (_lock.Enter())
        {
            if (_recent.TryRotate())
            {
                Volatile.Write(ref _settled, _filledBefore);
                _filledBefore = _filled;
                _unknown.Period++;
                foreach (var index in _tables.Values)
                {
                    index.WritesInPeriod = 0;
                }
            }
        }
    }

    /// <summary>The number of the last batch that changed each table, for the tables without recent writes.</summary>
    public TableMarks Marks()
    {
        using (_lock.Enter())
        {
            return new TableMarks(_start, _tables.Where(table => table.Value.LastBatch <= _settled).ToDictionary(static table => table.Key, static table => table.Value.LastBatch));
        }
    }

    /// <summary>Reports for each key whether it was written recently.</summary>
    public void AreRecent(ReadOnlySpan<ulong> keyHashes, Span<bool> recent)
    {
        using (_lock.Enter())
        {
            for (var i = 0; i < keyHashes.Length; i++)
            {
                recent[i] = _recent.Contains(keyHashes[i]);
            }
        }
    }

    /// <summary>
    /// Takes leaves with an unknown hash that are due to be read: those that are not hot (<see cref="LeafHeat"/>), and those that are far
    /// too large. Each is handed out once; a caller that cannot hash it gives it back with <see cref="LeafTracker.Abandon"/>.
    /// </summary>
    /// <param name="entriesMax">The approximate limit on the total number of entries.</param>
    /// <param name="isCompared">Whether a table's hashes are needed. If not, only oversized leaves are taken, to be split.</param>
    public List<LeafView> TakeDirty(long entriesMax, Func<uint, bool> isCompared)
    {
        using (_lock.Enter())
        {
            return _unknown.Take(entriesMax, isCompared, _settled, Bits);
        }
    }

    /// <summary>
    /// Begins a scan for the leaf's oldest purgeable data. Returns false if the scan could miss a write: the leaf's last one is not visible
    /// yet, or the leaf has taken over the range of an empty successor.
    /// </summary>
    public bool TryBeginAgeScan(in LeafView view)
    {
        using (_lock.Enter())
        {
            var leaf = view.Leaf;
            if (leaf.LastBatch > _committed || !leaf.IsInIndex || !IndexOf(TableOf(leaf.Start)).EndOf(leaf).SequenceEqual(view.End))
            {
                return false;
            }

            leaf.OldestNoted = long.MaxValue;
            return true;
        }
    }

    /// <summary>Ends the scan of the whole leaf, with the time (milliseconds) of the oldest purgeable data that it found.</summary>
    public void EndAgeScan(Leaf leaf, long oldest)
    {
        using (_lock.Enter())
        {
            leaf.SetOldest(Math.Min(oldest, leaf.OldestNoted));
        }
    }

    /// <summary>The storage id that the key begins with.</summary>
    public static uint TableOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key);

    /// <summary>The exclusive upper bound of a table's keys.</summary>
    public static byte[] EndOfTable(uint table)
    {
        var end = new byte[TableBytes];
        BinaryPrimitives.WriteUInt32BigEndian(end, checked(table + 1));
        return end;
    }

    /// <summary>Forgets a dropped table once its rows and leaves are deleted from disk. It must not be written to afterwards.</summary>
    public void Forget(uint table)
    {
        using (_lock.Enter())
        {
            _tables.Remove(table, out var index);
            foreach (var leaf in index?.All() ?? [])
            {
                leaf.MoveTo(null);
            }

            _last = null;
        }
    }

    internal void Defer(OptimisticWrite write) => _deferred.Add(write);

    internal void Defer(LeafRecordsWrite write) => _recordWrites.Add(write);

    /// <summary>The successor of a current leaf; null if it is the last. For writes that are being decided.</summary>
    internal Leaf? After(Leaf leaf) => IndexOf(TableOf(leaf.Start)).After(leaf);

    /// <summary>Replaces a leaf with others once the current batch is durable. For optimistic writes, on the writer loop.</summary>
    public void Replace(Leaf old, IReadOnlyList<Leaf> leaves)
    {
        if (old.IsCurrent)
        {
            old.IsBeingReplaced = true;
            _replaced.Add((IndexOf(TableOf(old.Start)), old, leaves));
        }
    }

    /// <summary>Marks a filled batch's leaves dirty, and decides its optimistic writes. Runs on the writer loop.</summary>
    internal void AppendMarks(StorageBatch batch)
    {
        using (_lock.Enter())
        {
            Tracker.BeginBatch(++_filled);
            MarkFrom(batch, 0);
            foreach (var write in _deferred)
            {
                var from = batch.Bytes;
                write.Decide(batch, IsUnchanged(write.Basis));
                if (write.LeafAfter is { } after)
                {
                    _updates.Add(write.Basis.Leaves[0].Leaf, after);
                    IndexOf(TableOf(after.Start)).LastBatch = _filled;
                }
                else
                {
                    MarkFrom(batch, from);
                }
            }

            _deferred.Clear();
            foreach (var (old, leaves) in _cuts.Take())
            {
                Replace(old, leaves);
            }

            MarkReplacements(batch);
            _updates.PutRecords(batch);
            foreach (var write in _recordWrites)
            {
                write.Decide(batch);
            }
        }
    }

    /// <summary>
    /// Records the batch's keys as recent writes. Runs on the writer loop during the commit, where it adds no latency. The batch's leaves
    /// are not hashed before <see cref="OnBatchEnded"/>.
    /// </summary>
    internal void NoteRecent(StorageBatch batch)
    {
        using (_lock.Enter())
        {
            foreach (var item in batch.From(0))
            {
                if (item.Area == StorageArea.Data && item.Operation == BatchOperation.Merge)
                {
                    _recent.Add(EntryHash.OfKey(DataKey.RowOf(item.Key)));
                }
            }
        }
    }

    /// <summary>Applies the batch's leaf changes if it is durable, or else undoes its marks. Runs on the writer loop.</summary>
    internal void OnBatchEnded(bool durable)
    {
        using (_lock.Enter())
        {
            foreach (var (index, old, leaves) in _replaced)
            {
                old.IsBeingReplaced = false;
                if (durable && old.IsInIndex)
                {
                    CompleteReplacement(index, old, leaves);
                }
            }

            if (durable)
            {
                _recordWrites.ForEach(static write => write.OnDurable());
                Volatile.Write(ref _committed, _filled);
            }
            else
            {
                _marked.ForEach(static leaf => leaf.SetState(LeafState.Clean));
            }

            _updates.End(durable, _filled);
            _recordWrites.Clear();
            _replaced.Clear();
            _marked.Clear();
            Tracker.EndBatch(durable);
        }
    }

    private void CompleteReplacement(LeafIndex index, Leaf old, IReadOnlyList<Leaf> leaves)
    {
        index.Replace(old, leaves);
        index.LastBatch = _filled;
        foreach (var leaf in leaves)
        {
            (leaf.LastBatch, leaf.Heat) = (Math.Max(leaf.LastBatch, old.LastBatch), old.Heat);
            if (leaf.State == LeafState.Tracked && old.State == LeafState.Rehashing)
            {
                Tracker.Track(leaf);
            }
            else if (!leaf.IsClean)
            {
                _unknown.Add(leaf);
            }
        }
    }

    private static bool IsUnchanged(LeafBasis basis)
    {
        foreach (var (leaf, lastBatch) in basis.Leaves)
        {
            if (leaf.LastBatch != lastBatch || leaf.IsUpdating || !leaf.IsCurrent)
            {
                return false;
            }
        }

        return true;
    }

    private void MarkFrom(StorageBatch batch, int from)
    {
        var marked = _marked.Count;
        foreach (var item in batch.From(from))
        {
            if (item.Area != StorageArea.Data)
            {
                continue;
            }

            if (item.Operation == BatchOperation.DeleteRange)
            {
                MarkRange(batch, item.Key.ToArray(), item.Value.ToArray());
                continue;
            }

            var index = IndexOf(TableOf(item.Key));
            index.LastBatch = _filled;
            var leaf = index.Find(item.Key);
            if (LeafHeat.IsBurst(++index.WritesInPeriod, index.Totals.Entries))
            {
                leaf.Heat = new LeafHeat(Level: 1, _unknown.Period);
            }

            var isMerge = item.Operation is BatchOperation.Merge or BatchOperation.MergeSettled;
            Mark(leaf, DataKey.RowOf(item.Key), isMerge ? batch.OldestCreated : long.MaxValue);
            if (item.Operation == BatchOperation.MergeSettled)
            {
                _cuts.Note(leaf, item.Key, Bits);
            }
        }

        for (; marked < _marked.Count; marked++)
        {
            _marked[marked].PutDirty(batch);
        }
    }

    /// <summary>Marks replacement leaves dirty if the same batch also writes to the leaf that they replace, which makes their hashes stale. All the
    /// replacements are marked, because the case is too rare to be worth finding the one that the write affects.</summary>
    private void MarkReplacements(StorageBatch batch)
    {
        for (var i = 0; i < _replaced.Count; i++)
        {
            var (index, old, leaves) = _replaced[i];
            if (old.LastBatch != _filled)
            {
                continue;
            }

            if (leaves.Count == 0 || !leaves[0].Start.AsSpan().SequenceEqual(old.Start))
            {
                // The old leaf was empty, so its range was to pass to the preceding leaf, which may be clean. Put a dirty leaf in its place instead.
                leaves = [Leaf.Dirty(old.Start, old.OldestPurgeable), .. leaves];
                _replaced[i] = (index, old, leaves);
            }

            foreach (var leaf in leaves.Where(static leaf => leaf.State != LeafState.Tracked))
            {
                leaf.SetState(LeafState.Unknown);
                leaf.PutDirty(batch);
            }
        }
    }

    private void MarkRange(StorageBatch batch, byte[] lower, byte[] upper)
    {
        // A dropped table is deleted together with its leaves; a dirty mark would recreate one of its leaf records.
        var isDropped = lower.Length == TableBytes && DeletesLeaves(batch, lower);
        if (!isDropped && _tables.GetValueOrDefault(TableOf(lower)) is { } index)
        {
            index.LastBatch = _filled;
            foreach (var leaf in index.Covering(lower, upper))
            {
                Mark(leaf, key: [], long.MaxValue);
            }
        }
    }

    private static bool DeletesLeaves(StorageBatch batch, byte[] table)
    {
        foreach (var item in batch)
        {
            if (item is { Area: StorageArea.Trees, Operation: BatchOperation.DeleteRange } && item.Key.SequenceEqual(table))
            {
                return true;
            }
        }

        return false;
    }

    /// <param name="key">The written row; empty if a range was removed.</param>
    private void Mark(Leaf leaf, ReadOnlySpan<byte> key, long oldest)
    {
        if (leaf.IsClean)
        {
            _marked.Add(leaf);
        }

        leaf.WritesSince++;
        var isLogged = !key.IsEmpty && Tracker.TryLog(leaf, key);

        // A leaf whose hash is not needed has left the queue, and returns when it must be split.
        if (!isLogged && (leaf.State != LeafState.Unknown || RehashQueue.IsOversize(leaf, Bits)))
        {
            _unknown.Add(leaf);
        }

        leaf.LastBatch = _filled;
        leaf.NoteCreated(oldest);
    }

    private LeafIndex IndexOf(uint table)
    {
        if (_last is { } last && last.Table == table)
        {
            return last;
        }

        if (!_tables.TryGetValue(table, out var index))
        {
            index = new LeafIndex(table, []);
            _tables.Add(table, index);
            _unknown.Add(index.First);
        }

        return _last = index;
    }
}
