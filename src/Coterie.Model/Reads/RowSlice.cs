using Coterie.Model.Keys;

namespace Coterie.Model.Reads;

/// <summary>Rows with <c>Start ≤ entry key &lt; End</c>: bounds as <see cref="EntryKey"/> writes them. A single row is [key, key + 0x00).</summary>
public readonly record struct RowSlice(ReadOnlyMemory<byte> Start, ReadOnlyMemory<byte> End)
{
    private static readonly byte[] AllStart = [(byte)EntryKind.Row];
    private static readonly byte[] AllEnd = [(byte)EntryKind.Row + 1];

    /// <summary>Every row of a partition.</summary>
    public static RowSlice All => new(AllStart, AllEnd);

    /// <summary>The one row with this entry key.</summary>
    public static RowSlice Of(ReadOnlyMemory<byte> entryKey) => new(entryKey, (byte[])[.. entryKey.Span, 0x00]);

    /// <summary>Whether the bounds enclose exactly one key, so that a point lookup is enough.</summary>
    public static bool IsSingleRow(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        end.Length == start.Length + 1 && end[^1] == 0 && end.StartsWith(start);

    /// <summary>Whether the bounds are those of <see cref="All"/>.</summary>
    public static bool IsAll(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        start.SequenceEqual(AllStart) && end.SequenceEqual(AllEnd);

    /// <summary>The rows that are in any of the slices, as sorted slices that do not overlap.</summary>
    public static List<RowSlice> Union(List<RowSlice> slices)
    {
        slices.Sort(static (left, right) => left.Start.Span.SequenceCompareTo(right.Start.Span));
        var union = new List<RowSlice>(slices.Count);
        foreach (var slice in slices)
        {
            if (union.Count > 0 && slice.Start.Span.SequenceCompareTo(union[^1].End.Span) <= 0)
            {
                var last = union[^1];
                union[^1] = last.End.Span.SequenceCompareTo(slice.End.Span) < 0 ? new RowSlice(last.Start, slice.End) : last;
            }
            else
            {
                union.Add(slice);
            }
        }

        return union;
    }
}
