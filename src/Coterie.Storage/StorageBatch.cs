using System.Buffers.Binary;

namespace Coterie.Storage;

public enum BatchOperation : byte
{
    Put = 1,

    /// <summary>Merges the value into the stored row with the row merge function. <see cref="StorageArea.Data"/> only.</summary>
    Merge = 2,
    Delete = 3,

    /// <summary>Removes keys from <c>key</c> up to, not including, <c>value</c>.</summary>
    DeleteRange = 4,

    /// <summary>A <see cref="Merge"/> of older data from another replica, which does not count as a recent write.</summary>
    MergeSettled = 5,
}

/// <summary>
/// An atomic, ordered list of storage operations in one reusable buffer. The writer loop fills it, and the engine reads it.
/// </summary>
public sealed class StorageBatch
{
    // The header of an operation: kind, area, key length, value length.
    private const int HeaderBytes = 1 + 1 + 4 + 4;
    private const int InitialBytes = 64 * 1024;

    // Set in the kind of an operation that was added by MergeDerived.
    private const byte DerivedFlag = 0x80;

    private byte[] _buffer;
    private long? _oldestCreated;

    public StorageBatch()
        : this(new byte[InitialBytes])
    {
    }

    private StorageBatch(byte[] buffer) => _buffer = buffer;

    public int Count { get; private set; }

    public int Bytes { get; private set; }

    /// <summary>Whether the commit waits for fsync. If not, the batch survives a process crash, but survives a power loss only after a later batch is synced.
    /// Set by the writer; true by default.</summary>
    public bool IsSynced { get; set; } = true;

    /// <summary>True if all the batch's writes may use the disk reserve: see <see cref="Writer.IPendingWrite.MayUseReserve"/>.</summary>
    public bool MayUseReserve { get; set; }

    /// <summary>True if the batch needs an fsync in every sync mode: it has node-local state, or a write asked for it.</summary>
    public bool MustBeSynced { get; private set; }

    /// <summary>
    /// A lower bound (milliseconds) on the creation or expiry time of all purgeable data in this batch; <see cref="long.MinValue"/> if
    /// unknown.
    /// </summary>
    public long OldestCreated => _oldestCreated ?? long.MinValue;

    /// <summary>Lowers <see cref="OldestCreated"/> to the earliest creation or expiry time (milliseconds) of the rows being added.</summary>
    public void NoteCreated(long milliseconds) => _oldestCreated = Math.Min(_oldestCreated ?? long.MaxValue, milliseconds);

    public void Put(StorageArea area, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Append(BatchOperation.Put, area, key, value);

    /// <summary>Forces an fsync in every sync mode, for promises to other nodes. Implied by writes to the Local area.</summary>
    public void RequireSync() => MustBeSynced = true;

    public void Merge(StorageArea area, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Check.Request(area == StorageArea.Data);
        Append(BatchOperation.Merge, area, key, value);
    }

    /// <summary>Like <see cref="Merge"/>, for older data from another replica, which does not count as a recent write.</summary>
    public void MergeSettled(StorageArea area, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Check.Request(area == StorageArea.Data);
        Append(BatchOperation.MergeSettled, area, key, value);
    }

    /// <summary>Like <see cref="Merge"/>, for a row that is derived from others in this batch. Only listeners see a difference.</summary>
    public void MergeDerived(StorageArea area, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var kindAt = Bytes;
        Merge(area, key, value);
        _buffer[kindAt] |= DerivedFlag;
    }

    public void Delete(StorageArea area, ReadOnlySpan<byte> key) => Append(BatchOperation.Delete, area, key, []);

    public void DeleteRange(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) => Append(BatchOperation.DeleteRange, area, lower, upper);

    public void Clear()
    {
        Count = 0;
        Bytes = 0;
        _oldestCreated = null;
        IsSynced = true;
        MustBeSynced = MayUseReserve = false;
    }

    public Enumerator GetEnumerator() => new(_buffer.AsSpan(0, Bytes));

    /// <summary>The operations that were added after this byte offset.</summary>
    internal Suffix From(int bytes) => new(_buffer.AsSpan(bytes, Bytes - bytes));

    /// <summary>Rolls the batch back to an earlier operation count and size.</summary>
    internal void Rewind(int count, int bytes)
    {
        Check.That(count <= Count && bytes <= Bytes);
        Count = count;
        Bytes = bytes;
    }

    internal StorageBatch Copy() => new(_buffer.AsSpan(0, Bytes).ToArray()) { Count = Count, Bytes = Bytes };

    private void Append(BatchOperation operation, StorageArea area, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var end = checked(Bytes + HeaderBytes + key.Length + value.Length);
        if (end > _buffer.Length)
        {
            Array.Resize(ref _buffer, Math.Max(end, checked(_buffer.Length * 2)));
        }

        var span = _buffer.AsSpan(Bytes);
        span[0] = (byte)operation;
        span[1] = (byte)area;
        BinaryPrimitives.WriteInt32LittleEndian(span[2..], key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(span[6..], value.Length);
        key.CopyTo(span[HeaderBytes..]);
        value.CopyTo(span[(HeaderBytes + key.Length)..]);
        Bytes = end;
        Count++;
        MustBeSynced |= area == StorageArea.Local;
    }

    internal readonly ref struct Suffix(ReadOnlySpan<byte> operations)
    {
        private readonly ReadOnlySpan<byte> _operations = operations;

        public Enumerator GetEnumerator() => new(_operations);
    }

    /// <summary>Enumerates the operations in the order in which they were added.</summary>
    public ref struct Enumerator
    {
        private ReadOnlySpan<byte> _rest;

        internal Enumerator(ReadOnlySpan<byte> buffer) => _rest = buffer;

        public Item Current { get; private set; }

        public bool MoveNext()
        {
            if (_rest.IsEmpty)
            {
                return false;
            }

            var keyLength = BinaryPrimitives.ReadInt32LittleEndian(_rest[2..]);
            var valueLength = BinaryPrimitives.ReadInt32LittleEndian(_rest[6..]);
            var valueStart = HeaderBytes + keyLength;
            var operation = (BatchOperation)(_rest[0] & ~DerivedFlag);
            Current = new Item(operation, (StorageArea)_rest[1], _rest[HeaderBytes..valueStart], _rest.Slice(valueStart, valueLength))
            {
                IsDerived = (_rest[0] & DerivedFlag) != 0,
            };
            _rest = _rest[(valueStart + valueLength)..];
            return true;
        }
    }

    public readonly ref struct Item(BatchOperation operation, StorageArea area, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        public BatchOperation Operation { get; } = operation;

        public StorageArea Area { get; } = area;

        public ReadOnlySpan<byte> Key { get; } = key;

        public ReadOnlySpan<byte> Value { get; } = value;

        /// <summary>Whether the operation was added by <see cref="MergeDerived"/>.</summary>
        public bool IsDerived { get; init; }
    }
}
