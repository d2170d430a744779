using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Model;
using Coterie.Model.Schema;
using Coterie.Protocol;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Copy;

/// <summary>An encoded row, with the data needed to retry it or to report its rejection.</summary>
/// <param name="Values">The values for the statement's bind markers, encoded as in an EXECUTE message.</param>
internal sealed record OutgoingRow(long Line, string Statement, ReadOnlyMemory<byte> Values, ReadOnlyMemory<byte> Raw, RowPlace Place)
{
    public int Bytes => Values.Length + Raw.Length;
}

/// <summary>Encodes the fields of a CSV record as the bound values of an INSERT.</summary>
internal sealed class RowEncoder
{
    private readonly FileLayout _layout;

    /// <summary>The number of fields, not counting empty cells at the end of the header.</summary>
    private readonly int _namedCount;
    private readonly CellCodec _codec;
    private readonly IReadOnlyDictionary<string, WireType> _types;
    private readonly Insert _whole;
    private readonly Insert? _static;
    private readonly int[] _clustering;
    private readonly ArrayBufferWriter<byte> _values = new();
    private byte[][] _lastPartition = [];

    /// <param name="types">The types of the columns, by name.</param>
    public RowEncoder(CopyTable table, FileLayout layout, CellCodec codec, IReadOnlyDictionary<string, WireType> types, int? timeToLive)
    {
        _layout = layout;
        _namedCount = layout.FieldNames.Reverse().SkipWhile(static name => name.Length == 0).Count();
        _codec = codec;
        _types = types;
        _whole = new Insert(table, layout.Columns, timeToLive);
        _clustering = [.. layout.Columns.Where(static one => one.Column.Kind == ColumnKind.Clustering).Select(static one => one.Field)];
        _static = _clustering.Length > 0 && layout.Columns.Any(static one => one.Column.Kind == ColumnKind.Static)
            ? new Insert(table, [.. layout.Columns.Where(static one => one.Column.Kind is ColumnKind.PartitionKey or ColumnKind.Static)], timeToLive)
            : null;
    }

    /// <inheritdoc cref="ImportOptions.SkipsNulls"/>
    public bool SkipsNulls { get; init; }

    public static string StatementOf(CopyTable table, IEnumerable<TableColumn> columns, int? timeToLive = null)
    {
        var names = columns.Select(static column => CqlText.QuotedName(column.Name)).ToList();
        return $"INSERT INTO {table.QuotedName} ({string.Join(", ", names)}) VALUES ({string.Join(", ", names.Select(static _ => "?"))}){(timeToLive is { } seconds ? $" USING TTL {seconds}" : "")}";
    }

    /// <exception cref="FormatException">A field is not a valid value for its column. The message is meant for the user.</exception>
    public OutgoingRow Encode(CsvReader record)
    {
        CheckFieldCount(record);

        // If all clustering fields are null, the record is a partition with static values and no rows.
        var insert = _static is not null && Array.TrueForAll(_clustering, field => IsAbsent(record, field)) ? _static : _whole;
        if (insert == _static && _layout.Columns.Any(one => one.Column.Kind == ColumnKind.Regular && !IsAbsent(record, one.Field)))
        {
            throw new FormatException($"{_layout.FieldNames[_clustering[0]]}: a key column must not be empty");
        }

        // A file may give a static value only in the first row of its partition.
        var continues = _static is not null && ContinuesPartition(record);
        _values.ResetWrittenCount();
        BinaryPrimitives.WriteUInt16BigEndian(_values.GetSpan(sizeof(ushort)), (ushort)insert.Columns.Count);
        _values.Advance(sizeof(ushort));
        for (var i = 0; i < insert.Columns.Count; i++)
        {
            var start = _values.WrittenCount + sizeof(int);
            var (field, column) = insert.Columns[i];
            EncodeField(record, field, column, SkipsNulls || (continues && column.Kind == ColumnKind.Static));
            insert.Parts[i] = Math.Min(start, _values.WrittenCount).._values.WrittenCount;
        }

        return _values.WrittenCount < Limits.CqlFrameBytesMax - Limits.StatementBytesMax
            ? new OutgoingRow(record.Line, insert.Statement, _values.WrittenSpan.ToArray(), record.Raw.ToArray(), insert.Places.Find(_values.WrittenSpan, insert.Parts))
            : throw new FormatException($"the row has {_values.WrittenCount} bytes, too many for one request");
    }

    private bool ContinuesPartition(CsvReader record)
    {
        var last = _lastPartition;
        _lastPartition =
        [
            .. from one in _layout.Columns where one.Column.Kind == ColumnKind.PartitionKey select record.Field(one.Field, out _).ToArray(),
        ];
        return last.Length > 0 && last.Zip(_lastPartition).All(static pair => pair.First.AsSpan().SequenceEqual(pair.Second));
    }

    private bool IsAbsent(CsvReader record, int field) =>
        record.Field(field, out var isQuoted) is var text && !isQuoted
        && (text.IsEmpty || _codec.IsNull(_types[_layout.FieldNames[field]], text, isQuoted));

    private void CheckFieldCount(CsvReader record)
    {
        if (record.Problem is { } problem)
        {
            throw new FormatException(problem);
        }

        // Allow extra empty fields: spreadsheets write delimiters for empty columns.
        var hasMore = Enumerable.Range(0, record.FieldCount).Skip(_namedCount).Any(field => !record.Field(field, out _).IsEmpty);
        if (hasMore || record.FieldCount < _layout.FieldNames.Count)
        {
            throw new FormatException($"expected {(hasMore ? _namedCount : _layout.FieldNames.Count)} fields, found {record.FieldCount}");
        }
    }

    private void EncodeField(CsvReader record, int field, TableColumn column, bool skipsNull)
    {
        var type = _types[column.Name];
        var text = record.Field(field, out var isQuoted);
        if (column.IsKey && _codec.IsNull(type, text, isQuoted))
        {
            throw new FormatException($"{column.Name}: a key column must not be empty");
        }

        try
        {
            _codec.Encode(type, text, isQuoted, _values, skipsNull);
        }
        catch (Exception e) when (e is FormatException or MalformedDataException)
        {
            throw new FormatException($"{column.Name}: {e.Message}: '{Quoted.Of(Encoding.UTF8.GetString(text[..Math.Min(text.Length, 300)]))}'", e);
        }
    }

    private sealed class Insert(CopyTable table, IReadOnlyList<(int Field, TableColumn Column)> columns, int? timeToLive)
    {
        public IReadOnlyList<(int Field, TableColumn Column)> Columns { get; } = columns;

        /// <summary>The byte range of each column's value in the encoded values, without its length prefix.</summary>
        public Range[] Parts { get; } = new Range[columns.Count];

        public RowPlaces Places { get; } = new(table, [.. columns.Select(static one => one.Column)]);

        public string Statement { get; } = StatementOf(table, columns.Select(static one => one.Column), timeToLive);
    }
}
