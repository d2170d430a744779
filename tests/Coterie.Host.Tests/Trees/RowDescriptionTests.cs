using System.Buffers;
using System.Text;
using Coterie.Host.Admin.Trees;
using Coterie.Model;
using Coterie.Model.Counters;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;

namespace Coterie.Host.Tests.Trees;

/// <summary>Tests the human-readable descriptions of stored keys and rows.</summary>
public sealed class RowDescriptionTests
{
    private static readonly TableSchema Table = new("ks", "t", Guid.Empty, new StorageId(7),
    [
        new ColumnSchema("a", ColumnKind.PartitionKey, NativeType.Int, 0, false, default),
        new ColumnSchema("b", ColumnKind.PartitionKey, NativeType.Text, 1, false, default),
        new ColumnSchema("c", ColumnKind.Clustering, NativeType.Int, 0, true, default),
        new ColumnSchema("m", ColumnKind.Regular, new MapType(NativeType.Text, NativeType.Int, frozen: false), 0, false, new ColumnId(1)),
        new ColumnSchema("v", ColumnKind.Regular, NativeType.Text, 0, false, new ColumnId(2)),
        new ColumnSchema("w", ColumnKind.Regular, new SetType(NativeType.Text, frozen: false), 0, false, new ColumnId(3)),
        new ColumnSchema("x", ColumnKind.Regular, NativeType.Counter, 0, false, new ColumnId(4)),
    ],
    TableOptions.Default);

    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(100);

    private static readonly byte[] Partition = [0, 4, 0, 0, 0, 1, 0, 0, 1, (byte)'x', 0];

    [Fact]
    public void A_key_is_described_by_its_columns()
    {
        Assert.Equal("(1, x), 2", RowDescription.KeyOf(Table, Key(static entry =>
        {
            EntryKey.BeginRow(entry);
            EntryKey.WriteClustering(Table.Clustering[0], [0, 0, 0, 2], entry);
        })));
        Assert.Equal("(1, x): its static columns", RowDescription.KeyOf(Table, Key(static entry => entry.Write(EntryKey.Static))));
        Assert.Equal("(1, x): deletion of the whole partition", RowDescription.KeyOf(Table, Key(static entry => entry.Write(EntryKey.Header))));
    }

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 0, 9 })]
    [InlineData(new byte[] { 0, 4, 0, 0, 0, 1, 0 })]
    public void A_key_that_does_not_fit_the_table_is_malformed(byte[] partition)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(Table.StorageId, default, partition, key);
        EntryKey.BeginRow(key);
        Assert.Throws<MalformedDataException>(() => RowDescription.KeyOf(Table, key.WrittenSpan.ToArray()));
    }

    [Fact]
    public void Cells_have_their_timestamps_and_tombstones_are_shown()
    {
        var row = Row(static writer =>
        {
            writer.RowDeletion(new Deletion(new WriteTimestamp(3), new CreationTime(1)));
            writer.BeginCollection(new ColumnId(1), Deletion.None);
            writer.Element("k"u8, new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(10), Value = [0, 0, 0, 5] });
            writer.SimpleColumn(new ColumnId(2), new Cell { Kind = CellKind.Tombstone, Timestamp = new WriteTimestamp(11), Created = new CreationTime(1) });
            writer.SimpleColumn(new ColumnId(9), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(12), Value = [1, 2] });
            return writer;
        });

        var version = RowDescription.VersionOf(Table, [1], row, Now);

        Assert.Equal(
        [
            new RowCellReport("everything written earlier", null, "deletion", "3") { Id = "-deletion" },
            new RowCellReport("m[k]", "5", "value", "10") { Id = "0001/6b" },
            new RowCellReport("v", null, "tombstone", "11") { Id = "0002" },
            new RowCellReport("a dropped column (9)", "0x0102", "value", "12") { Id = "0009" },
        ], version.Cells);
        Assert.Equal(32, version.Hash.Length);
    }

    [Fact]
    public void A_large_row_is_truncated_and_marked_as_such()
    {
        var row = Row(static writer =>
        {
            writer.BeginCollection(new ColumnId(1), Deletion.None);
            for (var i = 0; i < RowDescription.CellsMax + 7; i++)
            {
                writer.Element(Encoding.UTF8.GetBytes($"k{i:D4}"), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(10), Value = [0, 0, 0, 5] });
            }

            writer.SimpleColumn(new ColumnId(2), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(11), Value = new byte[RowDescription.TextMax * 2] });
            return writer;
        });

        var version = RowDescription.VersionOf(Table, [1], row, Now);

        Assert.Equal((RowDescription.CellsMax, 8), (version.Cells.Count, version.LeftOut));
        var text = Row(static writer =>
        {
            writer.SimpleColumn(new ColumnId(2), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(11), Value = Encoding.UTF8.GetBytes(new string('x', RowDescription.TextMax * 2)) });
            return writer;
        });
        Assert.Equal(RowDescription.TextMax + 1, Assert.Single(RowDescription.VersionOf(Table, [1], text, Now).Cells).Value!.Length);
    }

    [Fact]
    public void Long_elements_that_begin_alike_have_different_ids_and_are_not_cut_within_a_character()
    {
        var beginning = new string('x', RowDescription.TextMax - 1);
        var row = Row(writer =>
        {
            writer.BeginCollection(new ColumnId(3), Deletion.None);
            writer.Element(Encoding.UTF8.GetBytes($"{beginning}😀a"), Plain(10, []));
            writer.Element(Encoding.UTF8.GetBytes($"{beginning}😀b"), Plain(10, []));
            return writer;
        });

        var cells = RowDescription.VersionOf(Table, [1], row, Now).Cells;

        Assert.Equal([$"{beginning}…", $"{beginning}…"], cells.Select(static cell => cell.Value));
        Assert.NotEqual(cells[0].Id, cells[1].Id);
    }

    [Fact]
    public void A_counter_shows_the_sum_of_its_live_parts()
    {
        var row = Row(static writer =>
        {
            writer.BeginCollection(new ColumnId(4), Deletion.None);
            writer.Element(PartKey(1), Plain(12, [0, 0, 0, 0, 0, 0, 0, 44]));
            writer.Element(PartKey(2), Plain(10, [255, 255, 255, 255, 255, 255, 255, 254]));
            writer.Element(PartKey(3), new Cell { Kind = CellKind.Tombstone, Timestamp = new(13), Created = new CreationTime(1) });
            return writer;
        });

        Assert.Equal(
            ["x: 42 sum 12", "x, part 00000001: 44 value 12", "x, part 00000002: -2 value 10", "x, part 00000003:  tombstone 13"],
            RowDescription.VersionOf(Table, [1], row, Now).Cells
                .Select(static one => $"{one.Name}: {one.Value} {one.Kind} {one.Timestamp}"));

        static byte[] PartKey(byte last) => CounterElement.KeyOf(new Guid(0, 0, 0, [0, 0, 0, 0, 0, 0, 0, last]));
    }

    [Theory]
    [InlineData(101, "expiring")]
    [InlineData(100, "expired")]
    public void A_value_whose_time_has_run_out_is_marked(long expiresAt, string kind)
    {
        var row = Row(writer =>
        {
            writer.SimpleColumn(
                new ColumnId(2), Plain(10, "tea"u8) with { Kind = CellKind.Expiring, ExpiresAtSeconds = expiresAt, TtlSeconds = 5 });
            return writer;
        });

        Assert.Equal(kind, Assert.Single(RowDescription.VersionOf(Table, [1], row, Now).Cells).Kind);
    }

    private static Cell Plain(long timestamp, ReadOnlySpan<byte> value) =>
        new() { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(timestamp), Value = value };

    private static byte[] Key(Action<ArrayBufferWriter<byte>> entry)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(Table.StorageId, default, Partition, key);
        entry(key);
        return key.WrittenSpan.ToArray();
    }

    private static byte[] Row(Func<RowWriter, RowWriter> fill)
    {
        var row = new ArrayBufferWriter<byte>();
        fill(new RowWriter(row)).Finish();
        return row.WrittenSpan.ToArray();
    }
}
