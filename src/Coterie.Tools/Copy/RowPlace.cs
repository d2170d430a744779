using System.Buffers;
using System.Buffers.Binary;
using Coterie.Model.Ids;
using Coterie.Model.Keys;

namespace Coterie.Tools.Copy;

/// <summary>The token and hashes by which a row is sorted and batched.</summary>
/// <param name="Token">The token of the row's partition.</param>
/// <param name="KeyHash">A hash of the row's full primary key.</param>
/// <param name="StaticHash">A hash of the row's values for static columns, which all rows of a partition share.</param>
internal readonly record struct RowPlace(Token Token, long KeyHash, long StaticHash);

/// <summary>Computes the token and hashes of a row from its encoded values.</summary>
internal sealed class RowPlaces
{
    private readonly int[] _partitionKey;
    private readonly int[] _key;
    private readonly int[] _static;
    private readonly ArrayBufferWriter<byte> _joined = new();

    /// <param name="columns">The columns whose values are sent, in that order.</param>
    public RowPlaces(CopyTable table, IReadOnlyList<TableColumn> columns)
    {
        _partitionKey = IndexesOf(static column => column.Kind == ColumnKind.PartitionKey);
        _key = IndexesOf(static column => column.IsKey);
        _static = IndexesOf(static column => column.Kind == ColumnKind.Static);

        int[] IndexesOf(Func<TableColumn, bool> isWanted) => [.. table.Columns.Where(column => isWanted(column) && columns.Contains(column)).Select(column => columns.ToList().IndexOf(column))];
    }

    /// <param name="parts">The byte range of each column's value.</param>
    public RowPlace Find(ReadOnlySpan<byte> values, ReadOnlySpan<Range> parts)
    {
        var token = Partitioner.TokenOf(Join(_partitionKey, values, parts));
        var key = _key.Length > _partitionKey.Length ? Partitioner.TokenOf(Join(_key, values, parts)) : token;
        return new RowPlace(token, key.Value, _static.Length == 0 ? 0 : Partitioner.TokenOf(Join(_static, values, parts)).Value);
    }

    /// <summary>Serializes the columns' values in the form in which a partition key is hashed.</summary>
    private ReadOnlySpan<byte> Join(int[] columns, ReadOnlySpan<byte> values, ReadOnlySpan<Range> parts)
    {
        if (columns is [var only])
        {
            return values[parts[only]];
        }

        _joined.ResetWrittenCount();
        foreach (var column in columns)
        {
            var part = values[parts[column]];
            BinaryPrimitives.WriteUInt16BigEndian(_joined.GetSpan(sizeof(ushort)), (ushort)part.Length);
            _joined.Advance(sizeof(ushort));
            _joined.Write(part);
            _joined.Write([0]);
        }

        return _joined.WrittenSpan;
    }
}
