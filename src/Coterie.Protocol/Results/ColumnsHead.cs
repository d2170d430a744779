using Coterie.Model;

namespace Coterie.Protocol;

/// <summary>The part of a result's metadata that precedes its column specifications (native protocol v4 §4.2.5.2).</summary>
/// <param name="Count">The number of columns.</param>
public readonly record struct ColumnsHead(int Flags, int Count, ReadOnlyMemory<byte>? PagingState)
{
    private const int GlobalTable = 1;
    private const int HasMorePages = 2;
    private const int NoMetadata = 4;

    /// <summary>Whether the specifications of both results are laid out alike, so that equal bytes mean equal columns.</summary>
    public bool HasLayoutOf(ColumnsHead other) => (Flags | HasMorePages) == (other.Flags | HasMorePages) && Count == other.Count;

    public static ColumnsHead Read(ref BodyReader reader)
    {
        var (flags, count) = (reader.ReadInt(), reader.ReadInt());
        return count is >= 0 and <= ushort.MaxValue
            ? new ColumnsHead(flags, count, (flags & HasMorePages) != 0 ? reader.ReadBytes() : null)
            : throw new MalformedDataException($"A result of {count} columns");
    }

    /// <summary>Reads the column specifications. Returns none if the request asked to skip them.</summary>
    public List<CqlColumn> ReadColumns(ref BodyReader reader)
    {
        var columns = new List<CqlColumn>();
        while ((Flags & NoMetadata) == 0 && columns.Count < Count)
        {
            if (columns.Count == 0 || (Flags & GlobalTable) == 0)
            {
                reader.ReadStringBytes();
                reader.ReadStringBytes();
            }

            columns.Add(new CqlColumn(reader.ReadString(), WireType.Read(ref reader)));
        }

        return columns;
    }

    /// <summary>Reads the number of rows, and checks that the rest of the body can hold them.</summary>
    public int ReadRowCount(ref BodyReader reader)
    {
        var rows = reader.ReadInt();
        return rows >= 0 && (long)rows * Math.Max(Count, 1) * sizeof(int) <= reader.Remaining
            ? rows
            : throw new MalformedDataException($"{rows} rows cannot be in the {reader.Remaining} bytes that are left");
    }
}
