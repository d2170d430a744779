using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>The header of every Merkle tree request in an anti-entropy exchange. See docs/decisions/0003-safe-deletes.md.</summary>
/// <param name="Table">The table's storage id.</param>
/// <param name="Cut">The creation time, in milliseconds, up to which both replicas will have the same deletions once the exchange has finished.</param>
/// <param name="Salt">The salt for short digests, new for each exchange.</param>
/// <param name="WithRecent">Whether to compare recent writes like any others, instead of flagging them as possibly in flight. Set when one replica has lost
/// writes, since a recent write may then be the only remaining copy of an acknowledged one.</param>
public readonly record struct TreeRequestHead(StorageId Table, long Cut, ulong Salt, bool WithRecent) : IWritable
{
    private const byte WithRecentFlag = 1;

    /// <summary>Always set. Requests without it, at format level 0, asked for hashes of the rows' encoding.</summary>
    private const byte MeaningFlag = 2;

    private const byte OfRowsFlag = 4;

    /// <summary>Asks for the hashes of the rows, even in summed leaves, which stay as they are. Since format level 13.</summary>
    public bool OfRows { get; init; }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteUInt32(Table.Value);
        destination.WriteInt64(Cut);
        destination.WriteUInt64(Salt);
        destination.WriteByte((byte)((WithRecent ? WithRecentFlag : 0) | (OfRows ? OfRowsFlag : 0) | MeaningFlag));
    }

    /// <exception cref="MalformedDataException">The header is truncated or has unknown flags.</exception>
    public static TreeRequestHead Read(ref ByteReader reader)
    {
        var (table, cut, salt, flags) = (new StorageId(reader.ReadUInt32()), reader.ReadInt64(), reader.ReadUInt64(), reader.ReadByte());
        return (flags & ~(WithRecentFlag | OfRowsFlag)) == MeaningFlag
            ? new TreeRequestHead(table, cut, salt, (flags & WithRecentFlag) != 0) { OfRows = (flags & OfRowsFlag) != 0 }
            : throw new MalformedDataException($"unknown flags {flags} of a request about a tree");
    }
}

/// <summary>A request about one key range: for its split points, its row summaries or its rows.</summary>
public sealed record TreeRangeRequest(TreeRequestHead Head, KeyRange Range) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        Head.Write(destination);
        Range.Write(destination);
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static TreeRangeRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var head = TreeRequestHead.Read(ref reader);
        var range = KeyRange.Read(ref reader, head.Table);
        reader.ExpectEnd("the request about a range");
        return new TreeRangeRequest(head, range);
    }
}

/// <summary>Requests the Merkle tree hashes of key ranges.</summary>
public sealed record TreeHashRequest(TreeRequestHead Head, IReadOnlyList<KeyRange> Ranges) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        Head.Write(destination);
        destination.WriteVariable((uint)Ranges.Count);
        foreach (var range in Ranges)
        {
            range.Write(destination);
        }
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static TreeHashRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var head = TreeRequestHead.Read(ref reader);
        var count = reader.ReadVariable();
        if (count is 0 or > Limits.TreeRangesMax)
        {
            throw new MalformedDataException($"{count} ranges in a request; the limit is {Limits.TreeRangesMax}");
        }

        var ranges = new List<KeyRange>((int)count);
        for (var i = 0; i < count; i++)
        {
            ranges.Add(KeyRange.Read(ref reader, head.Table));
        }

        reader.ExpectEnd("the request for ranges");
        return new TreeHashRequest(head, ranges);
    }
}

/// <summary>A replica's hash of a key range.</summary>
/// <param name="IsKnown">
/// False if too many Merkle tree leaves have changed to rehash for one reply; the caller must split the range.
/// </param>
/// <param name="Hash">The sum of the entries' hashes.</param>
/// <param name="Count">The number of entries.</param>
/// <param name="HasRecent">Some of the entries were written a moment ago.</param>
/// <param name="IsSummed">
/// The hash includes writes as they arrived, so it may differ between replicas with the same entries. The count is then an estimate.
/// </param>
/// <param name="AwaitsCheck">The replica asks for a part of the range to be read anew on all replicas, to verify its rows.</param>
public readonly record struct RangeHash(
    bool IsKnown, UInt128 Hash, long Count, bool HasRecent, bool IsSummed = false, bool AwaitsCheck = false)
{
    public bool IsEmpty => IsKnown && Count == 0;

    public static RangeHash Unknown => default;

    /// <summary>Whether the two hashes prove that their replicas have the same entries.</summary>
    public bool Matches(in RangeHash other) => IsKnown && other.IsKnown && Hash == other.Hash;
}

/// <summary>A summed leaf's hash, and that of its rows at the same moment. On healthy replicas, the first determines the second.</summary>
public readonly record struct ReplacedSum(UInt128 Summed, UInt128 OfRows);

/// <summary>The reply to a request for hashes.</summary>
/// <param name="Hashes">One hash per requested range.</param>
/// <param name="RowsRead">The number of entries read from the store for this reply.</param>
public sealed record RangeHashes(IReadOnlyList<RangeHash> Hashes, long RowsRead) : IWritable
{
    private const byte UnknownState = 0;
    private const byte KnownState = 1;
    private const byte HasRecentState = 2;

    // Added to a known state, from format level 13.
    private const byte SummedFlag = 4;
    private const byte AwaitsCheckFlag = 8;

    /// <summary>The summed leaves that the request had read anew.</summary>
    public IReadOnlyList<ReplacedSum> Replaced { get; init; } = [];

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(RowsRead);
        destination.WriteVariable((uint)Hashes.Count);
        foreach (var hash in Hashes)
        {
            var flags = (hash.IsSummed ? SummedFlag : 0) | (hash.AwaitsCheck ? AwaitsCheckFlag : 0);
            destination.WriteByte(hash.IsKnown ? (byte)((hash.HasRecent ? HasRecentState : KnownState) | flags) : UnknownState);
            if (hash.IsKnown)
            {
                destination.WriteUInt128(hash.Hash);
                destination.WriteInt64(hash.Count);
            }
        }

        foreach (var (summed, ofRows) in Replaced)
        {
            destination.WriteUInt128(summed);
            destination.WriteUInt128(ofRows);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid, or has the wrong number of ranges.</exception>
    public static RangeHashes Read(ReadOnlySpan<byte> body, int ranges)
    {
        var reader = new ByteReader(body);
        var rowsRead = reader.ReadInt64();
        if (reader.ReadVariable() != (uint)ranges || rowsRead is < 0 or > Limits.TreeRowsReadMax)
        {
            throw new MalformedDataException("hashes of another number of ranges than asked for, or more rows read than any answer reads");
        }

        var hashes = new RangeHash[ranges];
        for (var i = 0; i < ranges; i++)
        {
            hashes[i] = ReadHash(ref reader);
        }

        var replaced = new List<ReplacedSum>();
        while (reader.Remaining > 0 && replaced.Count < Limits.TreeRangesMax)
        {
            replaced.Add(new ReplacedSum(reader.ReadUInt128(), reader.ReadUInt128()));
        }

        reader.ExpectEnd("the hashes");
        return new RangeHashes(hashes, rowsRead) { Replaced = replaced };
    }

    private static RangeHash ReadHash(ref ByteReader reader)
    {
        var flags = reader.ReadByte();
        if (flags == UnknownState)
        {
            return RangeHash.Unknown;
        }

        if ((flags & ~(SummedFlag | AwaitsCheckFlag)) is not ((KnownState or HasRecentState) and var state))
        {
            throw new MalformedDataException($"a range in state {flags}");
        }

        var (hash, count) = (reader.ReadUInt128(), reader.ReadInt64());
        return count >= 0
            ? new RangeHash(true, hash, count, state == HasRecentState, (flags & SummedFlag) != 0, (flags & AwaitsCheckFlag) != 0)
            : throw new MalformedDataException($"a range of {count} rows");
    }
}

/// <summary>The reply to a request to split a range.</summary>
/// <param name="Bounds">The split points, in order and inside the range; empty if the range is a single leaf.</param>
public sealed record RangeBounds(IReadOnlyList<byte[]> Bounds) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteVariable((uint)Bounds.Count);
        foreach (var bound in Bounds)
        {
            destination.WriteBlock(bound);
        }
    }

    /// <exception cref="MalformedDataException">The bounds are out of order or outside the range.</exception>
    public static RangeBounds Read(ReadOnlySpan<byte> body, KeyRange range)
    {
        var reader = new ByteReader(body);
        var count = reader.ReadCount(Limits.TreeRangesMax, "bounds");

        var bounds = new List<byte[]>(count);
        for (var i = 0; i < count; i++)
        {
            var bound = reader.ReadBlock(Limits.DataKeyBytesMax, "bound");
            if (bound.SequenceCompareTo(i > 0 ? bounds[^1] : range.Lower) <= 0 || bound.SequenceCompareTo(range.Upper) >= 0)
            {
                throw new MalformedDataException("bounds out of order");
            }

            bounds.Add(bound.ToArray());
        }

        reader.ExpectEnd("the bounds");
        return new RangeBounds(bounds);
    }
}
