using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Coterie.Cli.Migrate.Links;
using Coterie.Model;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>Reads the rows of a token range, a page at a time.</summary>
internal sealed class RowReader(CqlReader reader, TableShape shape, KeyOrder order, bool ofSource)
{
    /// <exception cref="MalformedDataException">The rows are out of order. Continuing would delete rows that exist.</exception>
    public async IAsyncEnumerable<StoredRow> ReadAsync(TokenRange range, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        StoredRow? last = null;
        await foreach (var page in reader.PagesAsync(shape.Select(range, ofSource), cancellationToken))
        {
            foreach (var values in page.Rows)
            {
                for (var i = 1 + shape.PartitionKey.Count + shape.Clustering.Count; i < values.Length; i++)
                {
                    if (values[i] is { } value)
                    {
                        values[i] = WireValues.WithoutNullsAtEnd(page.Columns![i].Type, value);
                    }
                }

                foreach (var row in Rows(values, last))
                {
                    if (last is not null && last.Place.CompareTo(row.Place) >= 0)
                    {
                        throw new MalformedDataException($"The rows of {shape.FullName} do not come in the order of their keys, at token {row.Place.Token}");
                    }

                    last = row;
                    yield return row;
                }
            }
        }
    }

    /// <summary>Splits off the static columns, which CQL repeats in every row, as one static row at the start of the partition.</summary>
    private IEnumerable<StoredRow> Rows(ReadOnlyMemory<byte>?[] values, StoredRow? last)
    {
        var token = BinaryPrimitives.ReadInt64BigEndian(values[0]!.Value.Span);
        var keyColumns = shape.PartitionKey.Count + shape.Clustering.Count;
        var partitionKey = values[1..(1 + shape.PartitionKey.Count)].Select(static value => value ?? default).ToArray();
        var partition = order.Place(token, partitionKey, []);
        var cells = Cells(values, 1 + keyColumns);
        var isNew = last is null || last.Place.Token != token || !last.Place.Partition.Span.SequenceEqual(partition.Partition.Span);
        if (isNew && cells.Where((cell, column) => cell is not null && shape.Values[column].IsStatic).Any())
        {
            yield return new StoredRow(partitionKey, partition, IsStatic: true, [.. cells.Select((cell, column) => shape.Values[column].IsStatic ? cell : null)]);
        }

        // A partition with only static values is returned as one row with null clustering columns.
        if (shape.Clustering.Count == 0 || values[1 + shape.PartitionKey.Count] is not null)
        {
            var place = 1 + shape.PartitionKey.Count;
            ReadOnlyMemory<byte>[] key = [.. partitionKey, .. values[place..(1 + keyColumns)].Select(static value => value ?? default)];
            yield return new StoredRow(
                key, order.Place(token, partitionKey, key.AsSpan(partitionKey.Length)), IsStatic: false, [.. cells.Select((cell, column) => shape.Values[column].IsStatic ? null : cell)]);
        }
    }

    private StoredCell?[] Cells(ReadOnlyMemory<byte>?[] values, int at)
    {
        var cells = new StoredCell?[shape.Values.Count];
        for (var i = 0; i < cells.Length; i++)
        {
            var column = shape.Values[i];
            var isStamped = shape.IsStamped(column, ofSource);
            cells[i] = CellReader.Read(column, values[at], isStamped ? values[at + 1] : null, isStamped ? values[at + 2] : null);
            at += isStamped ? 3 : 1;
        }

        return cells;
    }
}
