using System.Buffers.Binary;
using Coterie.Model.Formats;

namespace Coterie.Storage.Merkle;

/// <summary>What is known about a Merkle leaf's entries, and its stored form. See "Merkle trees" in docs/formats.md.</summary>
/// <param name="Sum">The hash, which is valid unless the state is unknown, and the counts of the leaf's last reading.</param>
/// <param name="Writes">The number of writes since the entries were counted. Each may have added one.</param>
public readonly record struct LeafRecord(LeafState State, LeafSum Sum, long Writes = 0)
{
    private const int CleanBytes = 1 + 16 + 8 + 8;
    private const int TombstonesBytes = CleanBytes + 8;
    private const int SummedBytes = TombstonesBytes + 8;

    private const byte DirtyTag = 0;

    /// <summary>
    /// Clean leaves at format level 0, without and with a tombstone count. Their hashes cover the rows' encoding, which is no longer
    /// compared, so they are loaded as dirty. Nothing else in them is used, because writes do not update such a record.
    /// </summary>
    private const byte EncodingTag = 1, EncodingTombstonesTag = 2;

    /// <summary>Clean leaves, without and with a tombstone count.</summary>
    private const byte CleanTag = 3, TombstonesTag = 4;

    private const byte SummedTag = 5;

    public static FormatLevel SummedSince { get; } = new(13);

    public bool HasHash => State != LeafState.Unknown;

    /// <param name="writes">The estimated number of entries.</param>
    public static LeafRecord Dirty(long oldestPurgeable = long.MinValue, long writes = 0) =>
        new(LeafState.Unknown, LeafSum.Empty with { OldestPurgeable = oldestPurgeable }, Math.Max(0, writes));

    /// <exception cref="MalformedDataException">The bytes are not a valid leaf record.</exception>
    public static LeafRecord Read(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [DirtyTag] => Dirty(),
        [EncodingTag, ..] and { Length: CleanBytes } or [EncodingTombstonesTag, ..] and { Length: TombstonesBytes } => Dirty(),
        [CleanTag, ..] and { Length: CleanBytes } or [TombstonesTag, ..] and { Length: TombstonesBytes } =>
            new(LeafState.Clean, ReadSum(bytes)),
        [SummedTag, ..] and { Length: SummedBytes } =>
            new(LeafState.Summed, ReadSum(bytes), BinaryPrimitives.ReadInt64BigEndian(bytes[TombstonesBytes..])),
        _ => throw new MalformedDataException($"A leaf's record of {bytes.Length} bytes."),
    };

    /// <summary>Stores the record for the leaf that starts at this key.</summary>
    public void Put(StorageBatch batch, ReadOnlySpan<byte> start)
    {
        Span<byte> bytes = stackalloc byte[SummedBytes];
        (bytes[0], var length) = State switch
        {
            LeafState.Unknown => (DirtyTag, 1),
            LeafState.Summed => (SummedTag, SummedBytes),
            _ => Sum.Tombstones > 0 ? (TombstonesTag, TombstonesBytes) : (CleanTag, CleanBytes),
        };
        BinaryPrimitives.WriteUInt128BigEndian(bytes[1..], Sum.Hash);
        BinaryPrimitives.WriteInt64BigEndian(bytes[17..], Sum.Count);
        BinaryPrimitives.WriteInt64BigEndian(bytes[25..], Sum.OldestPurgeable);
        BinaryPrimitives.WriteInt64BigEndian(bytes[CleanBytes..], Sum.Tombstones);
        BinaryPrimitives.WriteInt64BigEndian(bytes[TombstonesBytes..], Writes);
        batch.Put(StorageArea.Trees, start, bytes[..length]);
    }

    /// <summary>
    /// The record after a merge into one of the leaf's entries. The entry may have existed, so the count stays. It may have had a tombstone
    /// too, so those are counted only up to the number of entries.
    /// </summary>
    /// <param name="splits">Whether the entry starts a new leaf. The hash is then lost, because it cannot be divided.</param>
    internal LeafRecord AfterMerge(in LeafSum operand, bool splits) => new(
        HasHash && !splits ? LeafState.Summed : LeafState.Unknown,
        Sum.Plus(operand with { Count = 0, Tombstones = Sum.Tombstones < Sum.Count ? operand.Tombstones : 0 }),
        Writes + 1);

    /// <summary>The record after a change whose effect on the hash is not known.</summary>
    /// <param name="oldestPurgeable">A lower bound for the data that the change adds.</param>
    internal LeafRecord AfterOtherChange(long oldestPurgeable) =>
        new(LeafState.Unknown, Sum.Plus(LeafSum.Empty with { OldestPurgeable = oldestPurgeable }), Writes + 1);

    /// <summary>The record of this leaf and its successor together.</summary>
    internal LeafRecord Plus(in LeafRecord next) => new(State < next.State ? State : next.State, Sum.Plus(next.Sum), Writes + next.Writes);

    private static LeafSum ReadSum(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt128BigEndian(bytes[1..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[17..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[25..]),
        bytes.Length > CleanBytes ? BinaryPrimitives.ReadInt64BigEndian(bytes[CleanBytes..]) : 0);
}
