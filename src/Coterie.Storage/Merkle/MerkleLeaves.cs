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
public sealed class MerkleLeaves(IStorageEngine engine, TimeProvider time, MerkleLeavesOptions options, ILogger<MerkleLeaves> logger)
{
    private const int TableBytes = sizeof(uint);

    /// <summary>The maximum number of leaves examined per search for leaves to hash, because the writer loop waits meanwhile.</summary>
    private const int LookedAtMax = 4_096;

    /// <summary>The number of writes after which a leaf is split even though it is still being written to.</summary>
    private const int OversizeWrites = 2_048;

    private readonly TrackedLock _lock = new();
    private readonly SortedDictionary<uint, LeafIndex> _tables = [];
    private readonly RecentWrites _recent = new(time, options.RecentWindow, options.RecentMax);

    // The state of the batch being filled. Used only on the writer loop.
    private readonly List<OptimisticWrite> _deferred = [];
    private readonly List<Leaf> _marked = [];
    private readonly List<(LeafIndex Index, Leaf Old, IReadOnlyList<Leaf> New)> _replaced = [];
    private readonly LeafUpdates _updates = new();
    private readonly LeafCuts _cuts = new();
    private readonly LeafHashBackoff _rest = new();
    private readonly Queue<Leaf> _dirty = [];
    private readonly long _start = time.GetUtcNow().Ticks;
    private LeafIndex? _last;
    private long _filled;
    private long _committed;
    private long _filledBefore;
    private long _settled;

    /// <summary>The last durable and visible batch. A leaf written by a later batch must not be hashed yet.</summary>
    public long CommittedBatch => Volatile.Read(ref _committed);

    /// <summary>The number of leaf records that could not be decoded at startup. Their ranges are hashed again.</summary>
    public long DamagedRecords { get; private set; }

    /// <summary>Queries the leaves from outside the writer loop.</summary>
    public LeafSurvey Survey => field ??= new LeafSurvey(_lock, _tables, IndexOf);

    /// <summary>Loads the leaves from disk. Call it before the writer starts.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public void Load()
    {
        var loading = new LeafLoading(engine, logger);
        loading.Load(_tables);
        DamagedRecords = loading.Damaged;
        foreach (var leaf in _tables.Values.SelectMany(static index => index.All()).Where(static leaf => !leaf.IsClean))
        {
            _dirty.Enqueue(leaf);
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
                _rest.EndPeriod(_filled);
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
    /// Takes dirty leaves that are due for hashing: those that have been quiet long enough (<see cref="LeafHashBackoff"/>), and those that are far
    /// too large. Each is handed out once; a caller that cannot hash it must give it back.
    /// </summary>
    /// <param name="entriesMax">The approximate limit on the total number of entries.</param>
    /// <param name="isCompared">Whether a table's hashes are needed. If not, only oversized leaves are taken, to be split.</param>
    public List<LeafView> TakeDirty(long entriesMax, Func<uint, bool> isCompared)
    {
        var views = new List<LeafView>();
        using (_lock.Enter())
        {
            var entries = 0L;
            for (var left = Math.Min(_dirty.Count, LookedAtMax); left > 0 && entries < entriesMax; left--)
            {
                var leaf = _dirty.Dequeue();
                if (leaf.IsClean || _tables.GetValueOrDefault(TableOf(leaf.Start)) is not { } index || !index.Contains(leaf))
                {
                    continue;
                }

                if (leaf.WritesSince < OversizeWrites && !isCompared(TableOf(leaf.Start)))
                {
                    leaf.IsHashingSkipped = true;
                    continue;
                }

                if (!_rest.HasRested(leaf) && leaf.WritesSince < OversizeWrites)
                {
                    _dirty.Enqueue(leaf);
                    continue;
                }

                entries += leaf.Count + leaf.WritesSince;
                views.Add(LeafView.Of(leaf, index.EndOf(leaf)));
            }
        }

        return views;
    }

    /// <summary>Requeues a dirty leaf that could not be hashed.</summary>
    public void Requeue(Leaf leaf)
    {
        using (_lock.Enter())
        {
            _dirty.Enqueue(leaf);
        }
    }

    /// <summary>Begins a scan for the leaf's oldest purgeable data. Returns false if the leaf's last write is not visible yet.</summary>
    public bool TryBeginAgeScan(Leaf leaf)
    {
        using (_lock.Enter())
        {
            if (leaf.LastBatch > _committed)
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
            _tables.Remove(table);
            _last = null;
        }
    }

    internal void Defer(OptimisticWrite write) => _deferred.Add(write);

    /// <summary>Whether the leaf is in its index and not being replaced. For optimistic writes, on the writer loop.</summary>
    public bool IsCurrent(Leaf leaf) =>
        _tables.GetValueOrDefault(TableOf(leaf.Start)) is { } index && index.Contains(leaf) && !_replaced.Exists(replaced => ReferenceEquals(replaced.Old, leaf));

    /// <summary>Replaces a leaf with others once the current batch is durable. For optimistic writes, on the writer loop.</summary>
    public void Replace(Leaf old, IReadOnlyList<Leaf> leaves)
    {
        if (_tables.GetValueOrDefault(TableOf(old.Start)) is { } index && index.Contains(old))
        {
            _replaced.Add((index, old, leaves));
        }
    }

    /// <summary>Marks a filled batch's leaves dirty, and decides its optimistic writes. Runs on the writer loop.</summary>
    internal void AppendMarks(StorageBatch batch)
    {
        using (_lock.Enter())
        {
            _filled++;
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
            foreach (var (old, leaves) in _cuts.Take().Where(cut => IsCurrent(cut.Old)))
            {
                Replace(old, leaves);
            }

            MarkReplacements(batch);
            _updates.PutRecords(batch, IsCurrent);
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
            if (durable)
            {
                foreach (var (index, old, leaves) in _replaced)
                {
                    if (!index.Contains(old))
                    {
                        continue;
                    }

                    index.Replace(old, leaves);
                    index.LastBatch = _filled;
                    foreach (var leaf in leaves)
                    {
                        leaf.LastBatch = old.LastBatch;
                        _rest.Begin(leaf, old);
                        if (!leaf.IsClean)
                        {
                            _dirty.Enqueue(leaf);
                        }
                    }
                }

                Volatile.Write(ref _committed, _filled);
            }
            else
            {
                foreach (var leaf in _marked)
                {
                    leaf.SetCleanAgain();
                }
            }

            _updates.End(durable, _filled);
            _replaced.Clear();
            _marked.Clear();
        }
    }

    private bool IsUnchanged(LeafBasis basis)
    {
        foreach (var (leaf, lastBatch) in basis.Leaves)
        {
            if (leaf.LastBatch != lastBatch || leaf.IsUpdating || !IsCurrent(leaf))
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
                MarkRange(item.Key.ToArray(), item.Value.ToArray());
                continue;
            }

            var index = IndexOf(TableOf(item.Key));
            index.LastBatch = _filled;
            var leaf = index.Find(item.Key);
            Mark(leaf, item.Operation is BatchOperation.Merge or BatchOperation.MergeSettled ? batch.OldestCreated : long.MaxValue);
            if (item.Operation == BatchOperation.MergeSettled)
            {
                _cuts.Note(leaf, item.Key);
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

            foreach (var leaf in leaves)
            {
                leaf.SetDirty();
                leaf.PutDirty(batch);
            }
        }
    }

    private void MarkRange(byte[] lower, byte[] upper)
    {
        // A whole table is deleted together with its leaves; a dirty mark would recreate one of its leaf records.
        var isTable = lower.Length == TableBytes && upper.AsSpan().SequenceEqual(EndOfTable(TableOf(lower)));
        if (!isTable && _tables.GetValueOrDefault(TableOf(lower)) is { } index)
        {
            index.LastBatch = _filled;
            foreach (var leaf in index.Covering(lower, upper))
            {
                Mark(leaf, long.MaxValue);
            }
        }
    }

    private void Mark(Leaf leaf, long oldest)
    {
        leaf.LastBatch = _filled;
        leaf.WritesSince++;
        leaf.NoteCreated(oldest);
        if (leaf.IsClean)
        {
            _rest.End(leaf);
            leaf.SetDirty();
            _marked.Add(leaf);
            _dirty.Enqueue(leaf);
        }
        else if (leaf.IsHashingSkipped && leaf.WritesSince >= OversizeWrites)
        {
            leaf.IsHashingSkipped = false;
            _dirty.Enqueue(leaf);
        }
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
            _dirty.Enqueue(index.First);
        }

        return _last = index;
    }
}

public sealed record MerkleLeavesOptions
{
    /// <summary>How long a write counts as recent. It must exceed the time that a write may take to reach all its replicas.</summary>
    public TimeSpan RecentWindow { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The number of keys tracked per window.</summary>
    public int RecentMax { get; init; } = Limits.RecentKeysMax;
}
