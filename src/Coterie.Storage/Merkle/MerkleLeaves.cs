using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Storage.Merkle;

/// <summary>
/// The Merkle tree leaves of all tables. They are updated in the writer loop, so that each write and its leaf's record commit atomically.
/// See docs/decisions/0004-trees.md.
/// </summary>
/// <remarks>
/// Invariant, in memory and on disk: a leaf's hash is that of some multiset of rows whose merge is the leaf's content. So only an ordinary
/// merge is added to a hash. Any other change makes the leaf dirty, unless it supplies the hash of the entries that it leaves.
/// </remarks>
public sealed class MerkleLeaves
{
    private const int TableBytes = sizeof(uint);

    private readonly TrackedLock _lock = new();
    private readonly SortedDictionary<uint, LeafIndex> _tables = [];
    private readonly RecentWrites _recent;
    private readonly RehashQueue _unknown;
    private readonly HotLeaves _hot;
    private readonly LeafLoading _loading;
    private readonly MerkleLeavesOptions _options;
    private readonly TimeProvider _time;
    private readonly long _start;

    // The state of the batch being filled. Used only on the writer loop.
    private readonly List<OptimisticWrite> _deferred = [];
    private readonly List<LeafRecordsWrite> _recordWrites = [];
    private readonly List<(LeafIndex Index, Leaf Old, IReadOnlyList<Leaf> New)> _replaced = [];
    private readonly LeafChanges _changes = new();
    private readonly MergedOperands _merged = new();
    private readonly LeafCuts _cuts = new();
    private LeafSnapshot? _reading;
    private CreationTime _soon;
    private LeafIndex? _last;
    private long _filled;
    private long _committed;
    private long _filledBefore;
    private long _settled;

    public MerkleLeaves(IStorageEngine engine, TimeProvider time, MerkleLeavesOptions options, ILogger<MerkleLeaves> logger)
    {
        _recent = new RecentWrites(time, options.RecentWindow, options.RecentMax);
        _unknown = new RehashQueue(_tables);
        _hot = new HotLeaves(options.HotMax, options.HotRepeats);
        _loading = new LeafLoading(engine, logger);
        (_options, _time) = (options, time);
        _start = time.GetUtcNow().Ticks;
        Survey = new LeafSurvey(_lock, _tables, IndexOf);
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

    /// <summary>Returns how a table's leaves are kept current. It is called for each write, under the leaves' lock.</summary>
    public Func<uint, LeafUpkeep> UpkeepOf { get; set; } = static _ => LeafUpkeep.Reading;

    /// <summary>Loads the leaves from disk. Call it before the writer starts.</summary>
    /// <exception cref="StorageCorruptException">The data on disk is corrupt.</exception>
    public void Load()
    {
        _loading.Load(_tables);
        foreach (var leaf in _tables.Values.SelectMany(static index => index.All()))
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
            while (entries >> Bits > _options.LeavesMax)
            {
                Bits++;
            }

            return Bits > before;
        }
    }

    public long EstimateEntries(uint table)
    {
        var described = Survey.Describe(table);
        return EstimateEntries(described.Leaves, described.Entries, described.Writes);
    }

    /// <summary>
    /// Estimates the entries of some leaves. Each write since they were counted may have added one. The leaves' starts are a sample of the
    /// keys, and show how many did.
    /// </summary>
    public long EstimateEntries(int leaves, long counted, long writes) => Math.Clamp((long)leaves << Bits, counted, counted + writes);

    /// <summary>Ages the record of recent writes. Called about once a second.</summary>
    public void Tick()
    {
        using (_lock.Enter())
        {
            if (_recent.TryRotate())
            {
                Volatile.Write(ref _settled, _filledBefore);
                _filledBefore = _filled;
                _merged.Age();
            }
        }
    }

    /// <summary>For each table without recent writes, a number that rises whenever its replicas should be compared again.</summary>
    /// <param name="only">The one table to look at; null for all.</param>
    public TableMarks Marks(StorageId? only = null)
    {
        using (_lock.Enter())
        {
            var idle = _tables.Values.Where(index => index.LastBatch <= _settled && (only?.Value ?? index.Table) == index.Table);
            return new TableMarks(_start, idle.ToDictionary(static index => index.Table, static index => index.LastBatch + index.Checks));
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
    /// Takes dirty leaves that are due to be read (<see cref="LeafUpkeep"/>). Each is handed out once, for a <see cref="LeafSnapshot"/>.
    /// </summary>
    /// <param name="entriesMax">The approximate limit on the total number of entries.</param>
    public List<LeafView> TakeDirty(long entriesMax)
    {
        using (_lock.Enter())
        {
            return _unknown.Take(entriesMax, UpkeepOf, _settled, Bits);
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
            leaf.Record = leaf.Record with { Sum = leaf.Record.Sum with { OldestPurgeable = Math.Min(oldest, leaf.OldestNoted) } };
        }
    }

    /// <summary>
    /// Takes the counts, but not the hash, from a reading of a summed leaf. If the hash is that of the rows, the leaf is clean. Both are
    /// stored with the leaf's next write.
    /// </summary>
    /// <param name="awaitsCheck">True to have the next comparison of replicas verify the leaf.</param>
    public void Recount(in LeafView view, in LeafSum read, bool awaitsCheck)
    {
        using (_lock.Enter())
        {
            if (view.Leaf is not { Record: { State: LeafState.Summed } record, IsInIndex: true } leaf)
            {
                return;
            }

            var sum = record.Sum with { Count = read.Count, Tombstones = read.Tombstones };
            leaf.Record = record != view.Record ? record with { Sum = sum, Writes = Math.Max(1, record.Writes - view.Record.Writes) }
                : new LeafRecord(read.Hash == sum.Hash ? LeafState.Clean : LeafState.Summed, sum);
            leaf.AwaitsCheck |= awaitsCheck;
            IndexOf(TableOf(leaf.Start)).Checks += awaitsCheck ? 1 : 0;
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

    internal void EndHot() => _hot.End();

    internal void Defer(OptimisticWrite write) => _deferred.Add(write);

    internal void Defer(LeafRecordsWrite write) => _recordWrites.Add(write);

    /// <summary>The successor of a current leaf; null if it is the last. For writes that are being decided.</summary>
    internal Leaf? After(Leaf leaf) => IndexOf(TableOf(leaf.Start)).After(leaf);

    /// <summary>The leaf's record once the current batch is durable. For writes that are being decided.</summary>
    internal LeafRecord RecordOf(Leaf leaf) => _changes.RecordOf(leaf);

    /// <summary>Whether a merge makes a further leaf necessary. An entry without content starts none.</summary>
    internal bool Splits(Leaf leaf, ReadOnlySpan<byte> key, in LeafSum operand) => operand.Count > 0 && leaf.IsSplitBy(key, Bits);

    /// <summary>Stores other leaves, which replace a current one once the batch is durable. For writes that are being decided.</summary>
    internal void Replace(Leaf old, IReadOnlyList<Leaf> leaves, StorageBatch batch)
    {
        old.IsBeingReplaced = true;
        _replaced.Add((IndexOf(TableOf(old.Start)), old, leaves));
        foreach (var leaf in leaves)
        {
            leaf.Record.Put(batch, leaf.Start);
        }
    }

    /// <summary>From now on, tells the snapshot of all changes. Called under the lock, between two batches.</summary>
    internal List<LeafView> BeginReading(LeafSnapshot snapshot, IReadOnlyList<Leaf> chosen)
    {
        Check.That(_reading is null, "leaves are read from one snapshot at a time");
        _reading = snapshot;
        return [.. chosen.Where(static leaf => leaf.IsInIndex).Select(leaf => LeafView.Of(leaf, IndexOf(TableOf(leaf.Start)).EndOf(leaf)))];
    }

    internal void EndReading(IReadOnlyList<Leaf> chosen)
    {
        using (_lock.Enter())
        {
            _reading = null;
            foreach (var leaf in chosen)
            {
                _unknown.Add(leaf);
            }
        }
    }

    /// <summary>Decides a filled batch's deferred writes, and adds its leaves' records. Runs on the writer loop.</summary>
    internal void AppendMarks(StorageBatch batch)
    {
        using (_lock.Enter())
        {
            // A tombstone counts as one even if its coordinator's clock is a little ahead.
            _soon = new CreationTime(_time.GetUtcNow().AddSeconds(1).ToUnixTimeMilliseconds());
            _filled++;
            MarkFrom(batch, 0);
            foreach (var write in _deferred)
            {
                var from = batch.Bytes;
                write.Decide(batch, IsUnchanged(write.Basis));
                if (write.SumAfter is { } sum)
                {
                    _merged.Clear();
                    _reading?.Abandon(write.Basis.Leaves[0].Leaf);
                    Change(write.Basis.Leaves[0].Leaf, new LeafRecord(LeafState.Clean, sum), long.MaxValue);
                }
                else
                {
                    MarkFrom(batch, from);
                }
            }

            _deferred.Clear();
            _hot.PutRecords(_changes, _settled, batch);
            foreach (var (old, leaves) in _cuts.Take(_changes))
            {
                Replace(old, leaves, batch);
            }

            foreach (var write in _recordWrites)
            {
                write.Decide(batch);
            }
        }
    }

    /// <summary>
    /// Records the batch's keys as recent writes. Runs on the writer loop during the commit, where it adds no latency. No hash includes
    /// the batch before <see cref="OnBatchEnded"/>.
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

    /// <summary>Applies the batch's changes to the leaves if it is durable, or else drops them. Runs on the writer loop.</summary>
    internal void OnBatchEnded(bool durable)
    {
        using (_lock.Enter())
        {
            foreach (ref readonly var change in _changes.All)
            {
                if (durable)
                {
                    CompleteChange(change.Leaf, change.Record);
                }
                else
                {
                    _merged.Clear();
                    _reading?.Abandon(change.Leaf);
                }
            }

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
                Volatile.Write(ref _committed, _filled);
                _recordWrites.ForEach(static write => write.OnDurable());
            }
            else
            {
                // The batch may have been the one that was to store a hot leaf as dirty.
                _hot.Clear();
            }

            _changes.Clear();
            _recordWrites.Clear();
            _replaced.Clear();
        }
    }

    private void CompleteChange(Leaf leaf, in LeafRecord record)
    {
        var hadHash = leaf.Record.HasHash;
        leaf.Record = record;
        leaf.AwaitsCheck &= record.State == LeafState.Summed;

        // A leaf whose hash is not needed has left the queue, and returns when it must be split.
        if (hadHash || RehashQueue.IsOversize(leaf, Bits))
        {
            _unknown.Add(leaf);
        }
    }

    private void CompleteReplacement(LeafIndex index, Leaf old, IReadOnlyList<Leaf> leaves)
    {
        index.Replace(old, leaves);
        index.LastBatch = _filled;
        foreach (var leaf in leaves)
        {
            leaf.LastBatch = Math.Max(leaf.LastBatch, old.LastBatch);
            _unknown.Add(leaf);
        }
    }

    private static bool IsUnchanged(LeafBasis basis) =>
        basis.Leaves.All(static seen => seen.Leaf.LastBatch == seen.LastBatch && seen.Leaf.IsCurrent);

    private void MarkFrom(StorageBatch batch, int from)
    {
        foreach (var item in batch.From(from))
        {
            if (item.Area != StorageArea.Data)
            {
                continue;
            }

            var isMerge = item.Operation is BatchOperation.Merge or BatchOperation.MergeSettled;
            if (!isMerge)
            {
                _merged.Clear();
            }

            if (item.Operation == BatchOperation.DeleteRange)
            {
                MarkRange(batch, item.Key.ToArray(), item.Value.ToArray());
                continue;
            }

            var leaf = IndexOf(TableOf(item.Key)).Find(item.Key);

            // Copied rows are not summed: they may be ingested after their batch's records, and a crash can come in between.
            if (item.Operation != BatchOperation.Merge || !TrySum(leaf, item.Key, item.Value))
            {
                MarkDirty(leaf, isMerge ? batch.OldestCreated : long.MaxValue);
            }

            if (item.Operation == BatchOperation.MergeSettled)
            {
                _cuts.Note(leaf, item.Key, Bits);
            }
        }
    }

    /// <summary>Adds a merge operand to its leaf's hash, and to one that is being read. Returns false if there is neither.</summary>
    private bool TrySum(Leaf leaf, ReadOnlySpan<byte> recordKey, ReadOnlySpan<byte> row)
    {
        var record = _changes.RecordOf(leaf);
        if ((!record.HasHash && _reading?.WritesTo(leaf) is null) || UpkeepOf(TableOf(recordKey)) != LeafUpkeep.Summing)
        {
            return false;
        }

        try
        {
            var key = DataKey.RowOf(recordKey);
            var operand = LeafSum.Of(key, row, _soon);
            if (operand.Count == 0 || _merged.TryAdd(operand.Hash))
            {
                Change(leaf, record.AfterMerge(operand, Splits(leaf, key, operand)), operand.OldestPurgeable);
                _reading?.Note(leaf, key, operand, _options.LaterBytesMax);
            }

            return true;
        }
        catch (MalformedDataException)
        {
            // The engine drops and counts such an operand. It must not stop the writer.
            return false;
        }
    }

    /// <param name="oldest">A lower bound on the purgeable times of the data that is added.</param>
    private void MarkDirty(Leaf leaf, long oldest)
    {
        Change(leaf, _changes.RecordOf(leaf).AfterOtherChange(oldest), oldest);
        _reading?.Abandon(leaf);
    }

    private void Change(Leaf leaf, in LeafRecord record, long oldest)
    {
        _changes.Set(leaf, record);
        leaf.LastBatch = IndexOf(TableOf(leaf.Start)).LastBatch = _filled;
        leaf.OldestNoted = Math.Min(leaf.OldestNoted, oldest);
    }

    private void MarkRange(StorageBatch batch, byte[] lower, byte[] upper)
    {
        if (lower.Length == TableBytes && DeletesLeaves(batch, lower))
        {
            // A dropped table is deleted together with its leaves, so none of their records may be stored again.
            _hot.Forget(TableOf(lower));
        }
        else if (_tables.GetValueOrDefault(TableOf(lower)) is { } index)
        {
            foreach (var leaf in index.Covering(lower, upper))
            {
                MarkDirty(leaf, long.MaxValue);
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
