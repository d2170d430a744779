using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Tests.Indexes;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Replica.Tests.Deletes;

public sealed class DroppedColumnTests
{
    private static readonly StorageId Table = new(7);

    [Fact]
    public async Task Only_the_cells_of_a_dropped_column_are_deleted()
    {
        var store = new IndexFixture(hasIndexes: false);
        for (var i = 0; i < 3_000; i++)
        {
            store.Write("p", i, 1 + i, static (ref RowWriter writer, WriteTimestamp at) =>
            {
                writer.SimpleColumn(IndexFixture.State, Value(at));
                writer.BeginCollection(IndexFixture.Tags, Deletion.None);
                writer.Element("a"u8, Value(at));
                writer.Element("b"u8, Value(at));
                writer.SimpleColumn(IndexFixture.Price, Value(at));
            });
        }

        store.DropColumns("state", "tags");
        await using var dropped = new DroppedColumns(store.Engine, store, store.Tables, store.Time, NullLogger<DroppedColumns>.Instance);
        await StepAsync(store, dropped);
        Assert.Equal((3_000, 6_000, 3_000), Live(store));

        // The cleanup waits, because nodes that have not seen the drop yet may still write.
        store.Time.Advance(TimeSpan.FromMinutes(2));
        await StepAsync(store, dropped);
        Assert.Equal((0, 0, 3_000), Live(store));

        store.WriteState("p", 1, 10_000, "late");
        await StepAsync(store, dropped);
        Assert.Equal((1, 0, 3_000), Live(store));
        store.Time.Advance(TimeSpan.FromDays(2));
        await StepAsync(store, dropped);
        Assert.Equal((0, 0, 3_000), Live(store));
    }

    private static Cell Value(WriteTimestamp at) => new() { Kind = CellKind.Plain, Timestamp = at, Value = "x"u8 };

    private static async Task StepAsync(IndexFixture store, DroppedColumns dropped)
    {
        for (var step = dropped.StepAsync(); !step.IsCompleted; await Task.Yield())
        {
            store.Time.Advance(TimeSpan.FromMilliseconds(20));
        }
    }

    private static (int State, int Tags, int Price) Live(IndexFixture store)
    {
        var live = new Dictionary<ColumnId, int> { [IndexFixture.State] = 0, [IndexFixture.Tags] = 0, [IndexFixture.Price] = 0 };
        using var cursor = store.Engine.Scan(StorageArea.Data, [0, 0, 0, 7], MerkleLeaves.EndOfTable(Table.Value), reverse: false);
        while (cursor.MoveNext())
        {
            var row = new RowReader(cursor.Value);
            while (row.MoveNext())
            {
                live[row.Column] += row.Part != RowPart.Collection && row.Cell.Kind == CellKind.Plain ? 1 : 0;
            }
        }

        return (live[IndexFixture.State], live[IndexFixture.Tags], live[IndexFixture.Price]);
    }
}
