using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Schema;

namespace Coterie.Cql.Plans;

/// <summary>Operations on lists of row slices, which a read needs sorted and non-overlapping.</summary>
internal static class RowSlices
{
    /// <summary>
    /// The slice of rows whose key equals <paramref name="key"/>, with its last value in any encoding (1.0, 1.00). These rows are adjacent,
    /// because the encodings differ only in their last bytes.
    /// </summary>
    public static RowSlice EqualTo(ColumnSchema column, ReadOnlySpan<byte> value, byte[] key)
    {
        var spelling = value.IsEmpty ? 0 : column.Type.SpellingBytes;
        var end = new ArrayBufferWriter<byte>(key.Length + 1);
        end.Write(key.AsSpan(0, key.Length - spelling));
        end.GetSpan(spelling)[..spelling].Fill(byte.MaxValue);
        end.Advance(spelling);
        EntryKey.EndBound(after: true, end);
        return new RowSlice(key.AsMemory(0, key.Length - spelling), end.WrittenMemory);
    }

    /// <summary>Adds the intersection of two sorted slice lists, merging adjacent slices.</summary>
    public static void AddCommon(List<RowSlice> left, List<RowSlice> right, List<RowSlice> common)
    {
        var (i, j) = (0, 0);
        while (i < left.Count && j < right.Count)
        {
            var start = left[i].Start.Span.SequenceCompareTo(right[j].Start.Span) > 0 ? left[i].Start : right[j].Start;
            var leftEndsFirst = left[i].End.Span.SequenceCompareTo(right[j].End.Span) < 0;
            var end = leftEndsFirst ? left[i].End : right[j].End;
            if (start.Span.SequenceCompareTo(end.Span) < 0)
            {
                if (common.Count > 0 && common[^1].End.Span.SequenceEqual(start.Span))
                {
                    common[^1] = new RowSlice(common[^1].Start, end);
                }
                else
                {
                    common.Add(new RowSlice(start, end));
                }
            }

            (i, j) = leftEndsFirst ? (i + 1, j) : (i, j + 1);
        }
    }

    /// <summary>Truncates bounds to the length that replicas accept. Stored keys are shorter, so the same rows are selected.</summary>
    public static List<RowSlice> Shortened(List<RowSlice> slices)
    {
        return slices.TrueForAll(static slice => Math.Max(slice.Start.Length, slice.End.Length) <= Limits.EntryKeyBytesMax)
            ? slices
            : [.. slices.Select(static slice => new RowSlice(Cut(slice.Start), Cut(slice.End))).Where(static slice => !slice.Start.Span.SequenceEqual(slice.End.Span))];

        static ReadOnlyMemory<byte> Cut(ReadOnlyMemory<byte> bound) => bound[..Math.Min(bound.Length, Limits.EntryKeyBytesMax)];
    }

    /// <exception cref="CqlInvalidException">There are more slices than one read may have.</exception>
    public static List<RowSlice> Checked(List<RowSlice> slices) => slices.Count <= Limits.ReadSlicesMax
        ? slices
        : throw new CqlInvalidException($"The restrictions on clustering columns make {slices.Count} ranges of rows; at most {Limits.ReadSlicesMax} are supported");
}
