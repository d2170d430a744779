using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Schema;

/// <summary>A row of a system table, accessed by column name because the columns vary between Cassandra versions.</summary>
internal sealed class SchemaRow(IReadOnlyList<CqlColumn> columns, ReadOnlyMemory<byte>?[] values)
{
    public static IReadOnlyList<SchemaRow> Of(CqlResult result) => [.. result.Rows.Select(row => new SchemaRow(result.Columns ?? [], row))];

    public IEnumerable<string> ColumnNames => columns.Select(static column => column.Name);

    /// <summary>Returns a text value, or "" if it is null or the column does not exist.</summary>
    public string Text(string column) => Value(column) is { } value ? Encoding.UTF8.GetString(value.Span) : "";

    public int? Number(string column) => Value(column) is { Length: sizeof(int) } value ? BinaryPrimitives.ReadInt32BigEndian(value.Span) : null;

    public bool Flag(string column) => Value(column) is { Length: 1 } value && value.Span[0] != 0;

    public Guid Uuid(string column) => Value(column) is { Length: 16 } value ? new Guid(value.Span, bigEndian: true) : Guid.Empty;

    /// <summary>The elements of a list or a set.</summary>
    public IReadOnlyList<string> Texts(string column) => Elements(column, 1);

    public IReadOnlyDictionary<string, string> Map(string column) =>
        Elements(column, 2).Chunk(2).ToDictionary(static pair => pair[0], static pair => pair[1], StringComparer.Ordinal);

    /// <summary>Returns the value as a CQL literal, or null if it is null or the column does not exist.</summary>
    public string? Literal(string column)
    {
        var place = IndexOf(column);
        return place < 0 || values[place] is null ? null
            : columns[place].Type.Id == WireTypeId.Varchar ? CqlText.Text(Text(column))
            : columns[place].Type.Id == WireTypeId.Map ? CqlText.Map(Map(column))
            : ValueText.Format(columns[place].Type, values[place]);
    }

    private List<string> Elements(string column, int width)
    {
        var elements = new List<string>();
        if (Value(column) is { } value)
        {
            var reader = new CollectionReader(value.Span, width);
            while (reader.MoveNext())
            {
                elements.Add(Encoding.UTF8.GetString(reader.Current));
            }
        }

        return elements;
    }

    private ReadOnlyMemory<byte>? Value(string column) => IndexOf(column) is var place and >= 0 ? values[place] : null;

    private int IndexOf(string column)
    {
        for (var i = 0; i < columns.Count; i++)
        {
            if (columns[i].Name == column)
            {
                return i;
            }
        }

        return -1;
    }
}
