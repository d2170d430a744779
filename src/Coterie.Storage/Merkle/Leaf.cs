using System.Buffers.Binary;

namespace Coterie.Storage.Merkle;

/// <summary>
/// A Merkle tree leaf: the entries of one table from its start key to the next leaf's. Only the writer loop changes it; other threads hold
/// the index's lock, or compare <see cref="LastBatch"/> before and after reading.
/// </summary>
public sealed class Leaf
{
    private const int RecordBytes = 1 + 16 + 8 + 8;
    private const int TombstonesRecordBytes = RecordBytes + 8;
    private const byte DirtyState = 0;

    /// <summary>
    /// The state bytes of clean leaves at format level 0, without and with a tombstone count. Their hashes cover the rows' encoding, which
    /// is no longer compared, so they are loaded as dirty. Nothing else in them is used, because writes do not update such a record.
    /// </summary>
    private const byte EncodingState = 1, EncodingTombstonesState = 2;

    private const byte CleanState = 3;

    /// <summary>The state byte of a clean leaf whose record ends with a tombstone count. Leaves without tombstones omit the count.</summary>
    private const byte TombstonesState = 4;

    /// <summary>The totals of the index that the leaf is in; null before it is added and after it is replaced.</summary>
    private LeafTotals? _totals;

    /// <summary>Like <see cref="OldestPurgeable"/>, for the entries that <see cref="Hash"/> covers. Blind writes do not lower it.</summary>
    private long _hashedOldest;

    private Leaf(byte[] start)
    {
        Start = start;
        Prefix = PrefixOf(start);
    }

    /// <summary>The leaf's inclusive lower bound. For a table's first leaf, it is just the table's storage id.</summary>
    public byte[] Start { get; }

    /// <summary>True if the hash matches the leaf's entries. A write makes the leaf dirty until it is hashed again.</summary>
    public bool IsClean => State == LeafState.Clean;

    public LeafState State { get; private set; }

    /// <summary>The sum of the entries' hashes; valid only while the leaf is clean or tracked.</summary>
    public UInt128 Hash { get; private set; }

    /// <summary>The number of entries when the leaf was last hashed.</summary>
    public long Count { get; private set; }

    /// <summary>The number of entries with a tombstone or an expired cell when the leaf was last hashed.</summary>
    public long Tombstones { get; private set; }

    /// <summary>
    /// A lower bound (milliseconds) on the creation or expiry time of the leaf's purgeable data. <see cref="long.MaxValue"/> if there is
    /// none; <see cref="long.MinValue"/> if unknown.
    /// </summary>
    public long OldestPurgeable { get; private set; } = long.MinValue;

    /// <summary>The number of the last batch that wrote to the leaf; 0 if none has since the node started.</summary>
    public long LastBatch { get; internal set; }

    /// <summary>The number of writes since the leaf was last hashed, as an estimate of its growth.</summary>
    public int WritesSince { get; internal set; }

    /// <summary>Whether the leaf is in its index and not being replaced. For optimistic writes, on the writer loop.</summary>
    public bool IsCurrent => IsInIndex && !IsBeingReplaced;

    internal LeafSum Sum => new(Hash, Count, OldestPurgeable, Tombstones);

    internal LeafHeat Heat { get; set; }

    internal bool IsInIndex => _totals is not null;

    internal bool IsQueuedToRehash { get; set; }

    internal bool IsQueuedToSave { get; set; }

    /// <summary>True if the batch being written replaces the leaf.</summary>
    internal bool IsBeingReplaced { get; set; }

    /// <summary>True if the batch being written changes the leaf and carries its new hash: see <see cref="LeafUpdates"/>.</summary>
    internal bool IsUpdating { get; set; }

    /// <summary>The token in <see cref="Start"/>. Lookups compare it before the full key, because most leaves have different tokens.</summary>
    internal ulong Prefix { get; }

    /// <param name="writes">The estimated number of entries.</param>
    public static Leaf Dirty(byte[] start, long oldestPurgeable = long.MinValue, long writes = 0) =>
        new(start) { OldestPurgeable = oldestPurgeable, WritesSince = (int)Math.Clamp(writes, 0, int.MaxValue) };

    public static Leaf Clean(byte[] start, UInt128 hash, long count, long oldestPurgeable, long tombstones = 0) =>
        Clean(start, new LeafSum(hash, count, oldestPurgeable, tombstones));

    public static Leaf Clean(byte[] start, in LeafSum sum)
    {
        var leaf = new Leaf(start);
        leaf.SetClean(sum);
        return leaf;
    }

    /// <summary>A leaf that has been written to since its sum was computed.</summary>
    /// <param name="oldestWritten">A lower bound on the purgeable times of those writes.</param>
    public static Leaf Written(byte[] start, in LeafSum sum, LeafState state, long oldestWritten)
    {
        var leaf = Clean(start, sum);
        leaf.SetState(state);
        leaf.NoteCreated(oldestWritten);
        return leaf;
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid leaf record.</exception>
    public static Leaf Decode(ReadOnlySpan<byte> start, ReadOnlySpan<byte> record)
    {
        if (record is [DirtyState] or ([EncodingState, ..] and { Length: RecordBytes })
            or ([EncodingTombstonesState, ..] and { Length: TombstonesRecordBytes }))
        {
            return new Leaf(start.ToArray());
        }

        var hasTombstones = record.Length == TombstonesRecordBytes && record[0] == TombstonesState;
        if (!hasTombstones && (record.Length != RecordBytes || record[0] != CleanState))
        {
            throw new MalformedDataException($"A leaf's record of {record.Length} bytes.");
        }

        return Clean(
            start.ToArray(),
            BinaryPrimitives.ReadUInt128BigEndian(record[1..]),
            BinaryPrimitives.ReadInt64BigEndian(record[17..]),
            BinaryPrimitives.ReadInt64BigEndian(record[25..]),
            hasTombstones ? BinaryPrimitives.ReadInt64BigEndian(record[RecordBytes..]) : 0);
    }

    public void PutRecord(StorageBatch batch)
    {
        if (IsClean)
        {
            PutClean(batch);
        }
        else
        {
            PutDirty(batch);
        }
    }

    internal void PutClean(StorageBatch batch)
    {
        Span<byte> record = stackalloc byte[TombstonesRecordBytes];
        record[0] = Tombstones > 0 ? TombstonesState : CleanState;
        BinaryPrimitives.WriteUInt128BigEndian(record[1..], Hash);
        BinaryPrimitives.WriteInt64BigEndian(record[17..], Count);
        BinaryPrimitives.WriteInt64BigEndian(record[25..], OldestPurgeable);
        BinaryPrimitives.WriteInt64BigEndian(record[RecordBytes..], Tombstones);
        batch.Put(StorageArea.Trees, Start, Tombstones > 0 ? record : record[..RecordBytes]);
    }

    internal static ulong PrefixOf(ReadOnlySpan<byte> key) =>
        key.Length >= sizeof(uint) + sizeof(ulong) ? BinaryPrimitives.ReadUInt64BigEndian(key[sizeof(uint)..]) : 0;

    internal void PutDirty(StorageBatch batch) => batch.Put(StorageArea.Trees, Start, [DirtyState]);

    internal void SetState(LeafState state)
    {
        _hashedOldest = IsClean ? OldestPurgeable : _hashedOldest;
        Set(state, Count, Tombstones);
    }

    /// <summary>Counts the leaf in these totals instead of its present ones.</summary>
    internal void MoveTo(LeafTotals? totals)
    {
        _totals?.Remove(this);
        _totals = totals;
        _totals?.Add(this);
    }

    /// <summary>Like <see cref="OldestPurgeable"/>, but only for data written since the current scan of the leaf began.</summary>
    internal long OldestNoted { get; set; } = long.MaxValue;

    internal void NoteCreated(long oldest)
    {
        OldestPurgeable = Math.Min(OldestPurgeable, oldest);
        OldestNoted = Math.Min(OldestNoted, oldest);
    }

    internal void SetOldest(long oldest) => OldestPurgeable = oldest;

    /// <summary>Takes the better of the two lower bounds. Call it only while the hash covers all writes.</summary>
    internal void AdoptHashedOldest() => OldestPurgeable = Math.Max(OldestPurgeable, _hashedOldest);

    internal void SetClean(in LeafSum sum)
    {
        (Hash, OldestPurgeable, WritesSince) = (sum.Hash, sum.OldestPurgeable, 0);
        Set(LeafState.Clean, sum.Count, sum.Tombstones);
    }

    /// <summary>Adds the difference that a write has made to one entry.</summary>
    internal void Add(in LeafSum difference)
    {
        Hash += difference.Hash;
        WritesSince = 0;
        _hashedOldest = Math.Min(_hashedOldest, difference.OldestPurgeable);
        NoteCreated(difference.OldestPurgeable);

        // A cell that expired after it was hashed is subtracted as a tombstone, but was not counted as one.
        Set(State, Count + difference.Count, Math.Max(0, Tombstones + difference.Tombstones));
    }

    /// <summary>Compares the leaf's start with a key: negative if the start is before it, zero if equal, positive if after.</summary>
    internal int CompareStartTo(ulong prefix, ReadOnlySpan<byte> key)
    {
        var order = Prefix.CompareTo(prefix);
        return order != 0 ? order : Start.AsSpan().SequenceCompareTo(key);
    }

    private void Set(LeafState state, long count, long tombstones)
    {
        _totals?.Remove(this);
        (State, Count, Tombstones) = (state, count, tombstones);
        _totals?.Add(this);
    }
}
