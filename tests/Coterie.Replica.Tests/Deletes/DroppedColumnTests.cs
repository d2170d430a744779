using Coterie.Model.Ids;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Tests.Indexes;
using Coterie.Storage;
using Coterie.Storage.Merkle;
using Coterie.Storage.Writer;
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

        // There is no third pass.
        store.WriteState("p", 1, 20_000, "later");
        store.Time.Advance(TimeSpan.FromDays(2));
        await StepAsync(store, dropped);
        Assert.Equal((1, 0, 3_000), Live(store));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pass_whose_write_is_refused_or_fails_is_repeated(bool isRefused)
    {
        var store = WithDroppedCells(rows: 1);
        await using var dropped = new DroppedColumns(
            store.Engine, new FailsFirst(store, isRefused), store.Tables, store.Time, NullLogger<DroppedColumns>.Instance);
        await StepAsync(store, dropped);
        Assert.Equal(1, Live(store).State);
        await StepAsync(store, dropped);
        Assert.Equal(0, Live(store).State);
    }

    [Fact]
    public async Task A_pass_writes_in_steps_and_only_for_cells_that_are_still_alive()
    {
        var store = WithDroppedCells(rows: 1_025);
        var writes = 0;
        store.BeforeKeeperWrites = () => writes++;
        await using var dropped = new DroppedColumns(store.Engine, store, store.Tables, store.Time, NullLogger<DroppedColumns>.Instance);

        // Each pass also records that it is done.
        await StepAsync(store, dropped);
        Assert.Equal(3, writes);
        store.Time.Advance(TimeSpan.FromDays(2));
        await StepAsync(store, dropped);
        Assert.Equal(4, writes);
    }

    [Fact]
    public async Task A_dropped_collection_is_deleted_up_to_its_newest_element()
    {
        var store = WithDroppedCells(rows: 0);
        store.Write("p", 1, 5, static (ref RowWriter writer, WriteTimestamp at) =>
        {
            writer.BeginCollection(IndexFixture.Tags, Deletion.None);
            writer.Element("a"u8, Value(at.Plus(1)));
            writer.Element("b"u8, Value(at));
        });
        await using var dropped = new DroppedColumns(store.Engine, store, store.Tables, store.Time, NullLogger<DroppedColumns>.Instance);
        await StepAsync(store, dropped);
        Assert.Equal(0, Live(store).Tags);
    }

    /// <summary>Returns a store in which the first pass is due.</summary>
    private static IndexFixture WithDroppedCells(int rows)
    {
        var store = new IndexFixture(hasIndexes: false);
        for (var i = 0; i < rows; i++)
        {
            store.WriteState("p", i, 1, "x");
        }

        store.DropColumns("state", "tags");
        store.Time.Advance(TimeSpan.FromMinutes(2));
        return store;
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

    private sealed class FailsFirst(IStorageWriter writer, bool isRefused) : IStorageWriter
    {
        private int _writes;

        public bool TryEnqueue(IPendingWrite write)
        {
            if (_writes++ > 0)
            {
                return writer.TryEnqueue(write);
            }

            if (!isRefused)
            {
                write.Completed(WriteResult.Failed);
            }

            return !isRefused;
        }
    }
}
