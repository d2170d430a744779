using System.Buffers;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Model.Wire;

namespace Coterie.Model.Reads;

/// <summary>The part of a column that a <see cref="RowFilter"/> compares with its values. Part of the wire format of reads.</summary>
public enum TestedPart : byte
{
    /// <summary>The whole value.</summary>
    Value = 0,

    /// <summary>Any element of a list or a set, any value of a map.</summary>
    Element = 1,

    /// <summary>Any key of a map.</summary>
    Key = 2,

    /// <summary>The value of a map under one key.</summary>
    Entry = 3,
}

/// <summary>A range of column values. A null bound leaves that side unbounded.</summary>
public readonly record struct ValueRange(ReadOnlyMemory<byte>? Lower, bool IncludesLower, ReadOnlyMemory<byte>? Upper, bool IncludesUpper)
{
    public static ValueRange Of(ReadOnlyMemory<byte> value) => new(value, true, value, true);

    /// <summary>Whether the range contains exactly one value.</summary>
    public bool IsSingle => Lower is { } lower && Upper is { } upper && IncludesLower && IncludesUpper && lower.Span.SequenceEqual(upper.Span);

    /// <summary>The intersection of two ranges; null if it is empty.</summary>
    public ValueRange? Intersect(in ValueRange other, CqlType type)
    {
        var (lower, includesLower) = IsNarrower(Lower, IncludesLower, other.Lower, other.IncludesLower, type, sign: 1) ? (Lower, IncludesLower) : (other.Lower, other.IncludesLower);
        var (upper, includesUpper) = IsNarrower(Upper, IncludesUpper, other.Upper, other.IncludesUpper, type, sign: -1) ? (Upper, IncludesUpper) : (other.Upper, other.IncludesUpper);
        var order = lower is { } from && upper is { } to ? type.CompareValues(from.Span, to.Span) : -1;
        return order < 0 || (order == 0 && includesLower && includesUpper) ? new ValueRange(lower, includesLower, upper, includesUpper) : null;
    }

    /// <param name="sign">1 to compare lower bounds, -1 to compare upper bounds.</param>
    private static bool IsNarrower(ReadOnlyMemory<byte>? end, bool includes, ReadOnlyMemory<byte>? other, bool otherIncludes, CqlType type, int sign)
    {
        if (end is not { } one || other is not { } two)
        {
            return end is not null;
        }

        var order = type.CompareValues(one.Span, two.Span) * sign;
        return order > 0 || (order == 0 && (!includes || otherIncludes));
    }
}

/// <summary>
/// A filter on one column, pushed down so that replicas send only matching rows. A replica's data may be stale, so rows on which the
/// replies differ are read again without the filter.
/// </summary>
/// <param name="Kind">The column's kind. Never static, since a static column applies to all rows of its partition.</param>
/// <param name="Column">The id of a regular column, or the position of a key column.</param>
/// <param name="Key">The map key when filtering on a map entry; otherwise empty.</param>
/// <param name="Ranges">The value must be in one of these ranges. Never empty.</param>
public sealed record RowFilter(ColumnKind Kind, ushort Column, TestedPart Part, ReadOnlyMemory<byte> Key, IReadOnlyList<ValueRange> Ranges) : IWritable
{
    private const byte LowerFlag = 1;
    private const byte IncludesLowerFlag = 2;
    private const byte UpperFlag = 4;
    private const byte IncludesUpperFlag = 8;

    /// <summary>Whether the filter matches a single value, whose rows are adjacent in an index.</summary>
    public bool IsOfOneValue => Ranges is [{ IsSingle: true }];

    /// <summary>Whether both filters restrict the same single value of a row, rather than any of several elements.</summary>
    public bool RestrictsSameValue(RowFilter other) => Kind == other.Kind && Column == other.Column && Part == other.Part
        && (Part == TestedPart.Value || (Part == TestedPart.Entry && Key.Span.SequenceEqual(other.Key.Span)));

    /// <summary>Whether an index on this part of the column finds every row that passes the filter.</summary>
    public bool IsAnsweredBy(ColumnSchema column, IndexTarget target) => Kind == column.Kind
        && Column == (column.IsKey ? column.Position : column.Id.Value)
        && Part switch
        {
            TestedPart.Key => target == IndexTarget.Keys,
            TestedPart.Entry => target == IndexTarget.Entries,
            TestedPart.Element => target == IndexTarget.Values && column.Type is CollectionType,
            _ => column.Type is not CollectionType || target == IndexTarget.Full,
        };

    /// <summary>Writes kind, column (2 bytes), part, key (block), count (varint), then each range's flags and bounds (blocks).</summary>
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte((byte)Kind);
        destination.WriteUInt16(Column);
        destination.WriteByte((byte)Part);
        destination.WriteBlock(Key.Span);
        destination.WriteVariable((uint)Ranges.Count);
        foreach (var range in Ranges)
        {
            destination.WriteByte((byte)(
                (range.Lower is null ? 0 : LowerFlag) | (range.IncludesLower ? IncludesLowerFlag : 0) | (range.Upper is null ? 0 : UpperFlag) | (range.IncludesUpper ? IncludesUpperFlag : 0)));
            if (range.Lower is { } lower)
            {
                destination.WriteBlock(lower.Span);
            }

            if (range.Upper is { } upper)
            {
                destination.WriteBlock(upper.Span);
            }
        }
    }

    /// <exception cref="MalformedDataException">The filter is invalid or exceeds a limit.</exception>
    public static RowFilter Read(ref ByteReader reader)
    {
        var kind = (ColumnKind)reader.ReadByte();
        var column = reader.ReadUInt16();
        var part = (TestedPart)reader.ReadByte();
        if (kind is ColumnKind.Static or > ColumnKind.Regular || part > TestedPart.Entry)
        {
            throw new MalformedDataException($"a test of a column of kind {(byte)kind}, of its part {(byte)part}");
        }

        var key = reader.ReadBlock(Limits.TestedValueBytesMax, "key").ToArray();
        var ranges = new ValueRange[reader.ReadCount(Limits.TestedRangesMax, "ranges")];
        for (var i = 0; i < ranges.Length; i++)
        {
            var flags = reader.ReadByte();
            ranges[i] = new ValueRange(ReadEnd(ref reader, flags & LowerFlag), (flags & IncludesLowerFlag) != 0, ReadEnd(ref reader, flags & UpperFlag), (flags & IncludesUpperFlag) != 0);
        }

        return ranges.Length > 0 ? new RowFilter(kind, column, part, key, ranges) : throw new MalformedDataException("a test without values");
    }

    private static ReadOnlyMemory<byte>? ReadEnd(ref ByteReader reader, int isThere) => isThere == 0
        ? (ReadOnlyMemory<byte>?)null
        : reader.ReadBlock(Limits.TestedValueBytesMax, "value").ToArray();
}
