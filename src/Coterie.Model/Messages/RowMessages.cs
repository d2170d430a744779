using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>A replica's summary of one entry, so that replicas can compare entries without sending them.</summary>
/// <param name="Key">The storage engine key.</param>
/// <param name="Digest">The entry's hash, salted for this exchange (<see cref="EntryHash.Short"/>).</param>
/// <param name="Newest">The entry's newest timestamp in microseconds, which decides which side's version is sent first.</param>
/// <param name="IsRecent">Whether the entry was just written on this replica.</param>
/// <param name="HasOldTombstone">Whether the entry has a tombstone or expired cell from before <see cref="TreeRequestHead.Cut"/>.</param>
public readonly record struct RowSummary(byte[] Key, ulong Digest, long Newest, bool IsRecent, bool HasOldTombstone) : IWritable
{
    private const byte RecentFlag = 1;
    private const byte OldTombstoneFlag = 2;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteBlock(Key);
        destination.WriteUInt64(Digest);
        destination.WriteInt64(Newest);
        destination.WriteByte((byte)((IsRecent ? RecentFlag : 0) | (HasOldTombstone ? OldTombstoneFlag : 0)));
    }

    /// <exception cref="MalformedDataException">Not a summary of an entry in the range.</exception>
    public static RowSummary Read(ref ByteReader reader, KeyRange range)
    {
        var key = reader.ReadBlock(Limits.DataKeyBytesMax, "key");
        if (!range.Contains(key))
        {
            throw new MalformedDataException("a row outside of the range asked for");
        }

        var digest = reader.ReadUInt64();
        var newest = reader.ReadInt64();
        var flags = reader.ReadByte();
        return flags <= (RecentFlag | OldTombstoneFlag)
            ? new RowSummary(key.ToArray(), digest, newest, (flags & RecentFlag) != 0, (flags & OldTombstoneFlag) != 0)
            : throw new MalformedDataException($"unknown flags {flags} of a row");
    }
}

/// <summary>The summaries of all rows in a range or, if they do not fit in one reply, the key at which to split the range.</summary>
/// <param name="CutAt">The key at which to split the range; null if the reply is complete.</param>
/// <param name="Rows">The summaries, in key order.</param>
/// <param name="RowsRead">The number of entries read from the store for this reply.</param>
public sealed record RowSummaries(byte[]? CutAt, IReadOnlyList<RowSummary> Rows, long RowsRead) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(RowsRead);
        destination.WriteBlock(CutAt ?? []);
        destination.WriteVariable((uint)Rows.Count);
        foreach (var row in Rows)
        {
            row.Write(destination);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid or does not match the range.</exception>
    public static RowSummaries Read(ReadOnlySpan<byte> body, KeyRange range)
    {
        var reader = new ByteReader(body);
        var summaries = Read(ref reader, range);
        reader.ExpectEnd("the digests");
        return summaries;
    }

    /// <summary>Reads summaries that are embedded in a longer reply.</summary>
    /// <exception cref="MalformedDataException">The reply is invalid or does not match the range.</exception>
    public static RowSummaries Read(ref ByteReader reader, KeyRange range)
    {
        var rowsRead = reader.ReadInt64();
        var cutAt = reader.ReadBlock(Limits.DataKeyBytesMax, "cut");
        if (rowsRead is < 0 or > Limits.TreeRowsReadMax || (!cutAt.IsEmpty && (cutAt.SequenceCompareTo(range.Lower) <= 0 || cutAt.SequenceCompareTo(range.Upper) >= 0)))
        {
            throw new MalformedDataException("a cut outside of the range asked for, or more rows read than any answer reads");
        }

        var count = reader.ReadCount(Limits.TreeRowsMax, "rows");

        var rows = new List<RowSummary>(count);
        for (var i = 0; i < count; i++)
        {
            var row = RowSummary.Read(ref reader, range);
            if (i > 0 && row.Key.AsSpan().SequenceCompareTo(rows[i - 1].Key) <= 0)
            {
                throw new MalformedDataException("rows out of order");
            }

            rows.Add(row);
        }

        // A conditional expression over spans would turn a null split key into an empty one.
        byte[]? cut = cutAt.IsEmpty ? null : cutAt.ToArray();
        return new RowSummaries(cut, rows, rowsRead);
    }
}

/// <summary>Sends one replica's row digests for a range, so that the other replica can compute the difference.</summary>
public sealed record RowDifferenceRequest(TreeRequestHead Head, KeyRange Range, ulong[] Digests) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        Head.Write(destination);
        Range.Write(destination);
        destination.WriteVariable((uint)Digests.Length);
        foreach (var digest in Digests)
        {
            destination.WriteUInt64(digest);
        }
    }

    /// <exception cref="MalformedDataException">The request is invalid.</exception>
    public static RowDifferenceRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var head = TreeRequestHead.Read(ref reader);
        var range = KeyRange.Read(ref reader, head.Table);
        var count = reader.ReadCount(Limits.TreeRowsMax, "digests");

        var digests = new ulong[count];
        for (var i = 0; i < digests.Length; i++)
        {
            digests[i] = reader.ReadUInt64();
        }

        reader.ExpectEnd("the digests");
        return new RowDifferenceRequest(head, range, digests);
    }
}

/// <summary>The reply to a row difference request: the rows that only one of the two replicas has.</summary>
/// <param name="Unknown">Ascending indexes of the request's digests that match none of the replying replica's rows.</param>
/// <param name="Others">The replying replica's rows whose digests were not in the request.</param>
public sealed record RowDifference(IReadOnlyList<int> Unknown, RowSummaries Others) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        Others.Write(destination);
        destination.WriteVariable((uint)Unknown.Count);
        foreach (var index in Unknown)
        {
            destination.WriteVariable((uint)index);
        }
    }

    /// <exception cref="MalformedDataException">The reply is invalid, or does not match the range or the digest count.</exception>
    public static RowDifference Read(ReadOnlySpan<byte> body, KeyRange range, int digests)
    {
        var reader = new ByteReader(body);
        var others = RowSummaries.Read(ref reader, range);
        var count = reader.ReadVariable();
        if (count > (uint)digests)
        {
            throw new MalformedDataException("more unknown rows than were asked about");
        }

        var unknown = new int[count];
        var least = 0u;
        for (var i = 0; i < unknown.Length; i++)
        {
            var index = reader.ReadVariable();
            if (index < least || index >= (uint)digests)
            {
                throw new MalformedDataException("an unknown row that was not asked about");
            }

            unknown[i] = (int)index;
            least = index + 1;
        }

        reader.ExpectEnd("the difference");
        return new RowDifference(unknown, others);
    }
}

/// <summary>The salted digests of the rows that a <see cref="RowFetchRequest"/> names, in its order. Zero stands for no row.</summary>
public sealed record KeyDigests(ulong[] Digests) : IWritable
{
    public void Write(IBufferWriter<byte> destination) => Array.ForEach(Digests, destination.WriteUInt64);

    /// <exception cref="MalformedDataException">The reply has another number of digests.</exception>
    public static KeyDigests Read(ReadOnlySpan<byte> body, int keys)
    {
        var reader = new ByteReader(body);
        var digests = new ulong[keys];
        for (var i = 0; i < keys; i++)
        {
            digests[i] = reader.ReadUInt64();
        }

        reader.ExpectEnd("the digests");
        return new KeyDigests(digests);
    }
}

/// <summary>Encodes a list of entries sent between replicas, each as its stored key and row. In a repair message, the list follows the tombstone GC horizon of
/// the replica that read the entries.</summary>
public static class EntryList
{
    public static void Write(IBufferWriter<byte> destination, ReadOnlySpan<byte> key, ReadOnlySpan<byte> row)
    {
        destination.WriteBlock(key);
        destination.WriteBlock(row);
    }

    /// <summary>Returns false at the end of the list.</summary>
    /// <exception cref="MalformedDataException">The next bytes are not a valid entry.</exception>
    public static bool TryRead(ref ByteReader reader, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> row)
    {
        key = row = default;
        if (reader.Remaining == 0)
        {
            return false;
        }

        key = reader.ReadBlock(Limits.DataKeyBytesMax, "key");
        row = reader.ReadBlock(Limits.PeerFrameBytesMax, "row");
        return true;
    }
}

/// <summary>Requests the rows with the given keys.</summary>
public sealed record RowFetchRequest(TreeRequestHead Head, IReadOnlyList<byte[]> Keys) : IWritable
{
    /// <summary>Returns as many keys as fit in one request, at least one, starting at the given index.</summary>
    public static List<byte[]> NextBatch(IReadOnlyList<byte[]> keys, int from, int countMax = Limits.TreeRowsMax)
    {
        var some = new List<byte[]>();
        var bytes = 0;
        for (var i = from; i < keys.Count && some.Count < countMax && bytes < Limits.TreeKeyBytesMax; i++)
        {
            some.Add(keys[i]);
            bytes += keys[i].Length;
        }

        return some;
    }

    public void Write(IBufferWriter<byte> destination)
    {
        Head.Write(destination);
        destination.WriteVariable((uint)Keys.Count);
        foreach (var key in Keys)
        {
            destination.WriteBlock(key);
        }
    }

    /// <exception cref="MalformedDataException">The request is invalid, or has a key of another table.</exception>
    public static RowFetchRequest Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var head = TreeRequestHead.Read(ref reader);
        var count = reader.ReadCount(Limits.TreeRowsMax, "keys");

        var keys = new List<byte[]>(count);
        for (var i = 0; i < count; i++)
        {
            var key = reader.ReadBlock(Limits.DataKeyBytesMax, "key");
            if (key.Length < DataKey.TokenStartBytes || BinaryPrimitives.ReadUInt32BigEndian(key) != head.Table.Value)
            {
                throw new MalformedDataException("a key of another table");
            }

            keys.Add(key.ToArray());
        }

        reader.ExpectEnd("the keys");
        return new RowFetchRequest(head, keys);
    }
}
