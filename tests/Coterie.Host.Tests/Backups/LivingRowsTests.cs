using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Backups.Restores;
using Coterie.Model.Counters;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Coterie.Storage;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests how a restore merges the rows that the replicas backed up.</summary>
public sealed class LivingRowsTests
{
    private const long NowSeconds = 1_000;

    private static readonly ColumnId Column = new(3);
    private static readonly CreationTime Now = new(NowSeconds * 1_000);

    [Fact]
    public void The_newest_version_of_a_row_is_restored_with_its_timestamp()
    {
        var restored = Restore([Row("p", "a", Cell(5, "old")), Row("p", "b", Cell(1, "b"))], [Row("p", "a", Cell(7, "new"))], [Row("q", "a", Cell(2, "c"))]);
        Assert.Equal(["p a new@7", "p b b@1", "q a c@2"], restored);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(NowSeconds * 2_000)]
    public void Neither_a_deleted_cell_nor_its_tombstone_is_restored(long created)
    {
        var deleted = new Cell { Kind = CellKind.Tombstone, Timestamp = new WriteTimestamp(9), Created = new CreationTime(created) };
        Assert.Equal(["p b b@1"], Restore([Row("p", "a", Cell(5, "a")), Row("p", "b", Cell(1, "b"))], [Row("p", "a", deleted)]));
    }

    [Fact]
    public void Partition_and_range_tombstones_remove_older_data()
    {
        var deletion = new Deletion(new WriteTimestamp(5), new CreationTime(1));
        var header = Entry("p", EntryKey.Header, (ref writer) => writer.RowDeletion(deletion));
        var range = new ArrayBufferWriter<byte>();
        EntryKey.WriteRangeTombstone(RowKey("a"), RowKey("c"), range);
        var ranges = Entry("q", range.WrittenSpan, (ref writer) => writer.RowDeletion(deletion));
        var restored = Restore(
            [Row("p", "a", Cell(5, "a")), Row("p", "b", Cell(6, "b")), Row("q", "a", Cell(4, "a")), Row("q", "b", Cell(6, "b")), Row("q", "d", Cell(1, "d"))], [header, ranges]);
        Assert.Equal(["p b b@6", "q b b@6", "q d d@1"], restored);
    }

    [Fact]
    public void Expired_cells_are_dropped_and_expiring_cells_keep_their_expiry_time()
    {
        Cell Expiring(long at) => new() { Kind = CellKind.Expiring, Timestamp = new WriteTimestamp(1), ExpiresAtSeconds = at, TtlSeconds = 60, Value = "v"u8 };
        Assert.Equal([$"p b v@1 until {NowSeconds + 1}"], Restore([Row("p", "a", Expiring(NowSeconds - 1)), Row("p", "b", Expiring(NowSeconds + 1))]));
    }

    [Fact]
    public void A_row_that_is_too_large_for_one_mutation_goes_in_parts_and_counts_once()
    {
        var large = Entry("p", RowKey("a"), static (ref writer) =>
        {
            writer.BeginCollection(Column, Deletion.None);
            for (var i = 0; i < 100; i++)
            {
                writer.Element([(byte)i], new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(1), Value = new byte[100] });
            }
        });
        var parts = Mutations([[large]], content: null, rowBytesMax: 1_000);
        Assert.InRange(parts.Count, 8, 20);
        Assert.Equal(1, parts.Sum(static part => part.Rows));
        Assert.All(parts, static part => Assert.InRange(part.Mutation.Length, 1, 1_500));
    }

    /// <summary>A replica may reuse its old counting identity in the new table, and must not continue from its old sum.</summary>
    [Fact]
    public void A_counter_becomes_one_sum_under_an_identity_of_its_own()
    {
        var (one, two, restoring) = (new CountingId(new Guid(1, 0, 0, new byte[8])), new CountingId(new Guid(2, 0, 0, new byte[8])), new CountingId(new Guid(9, 0, 0, new byte[8])));
        var table = new TableSchema(
            "shop",
            "hits",
            Guid.Empty,
            new StorageId(1),
            [new ColumnSchema("id", ColumnKind.PartitionKey, NativeType.Text, 0, false, default), new ColumnSchema("n", ColumnKind.Regular, NativeType.Counter, 0, false, Column)],
            TableOptions.Default);
        var restored = Assert.Single(Mutations(
            [[Counted((one, 4, 5), (two, 1, 2))], [Counted((one, 6, 7))]], RowContent.Of(table, table, restoring, written: null),
            rowBytesMax: 1_000));
        var mutation = new MutationReader(restored.Mutation.Span);
        Assert.True(mutation.MoveNext());
        var row = new RowReader(mutation.Row);
        Assert.True(row.MoveNext() && row.MoveNext());
        Assert.Equal(CounterElement.KeyOf(restoring), row.ElementKey);
        Assert.Equal((9, 6), (CounterElement.Read(row.Cell.Value), row.Cell.Timestamp.Microseconds));
        Assert.False(row.MoveNext());
    }

    /// <summary>The leader assigns new positions to list elements each time they are written.</summary>
    [Fact]
    public void Restoring_a_list_twice_with_leader_timestamps_replaces_it()
    {
        var table = new TableSchema(
            "ledger", "items", Guid.Empty, new StorageId(1), [new ColumnSchema("l", ColumnKind.Regular, new ListType(NativeType.Int, frozen: false), 0, false, Column)], TableOptions.Default);
        var list = Entry("p", RowKey("a"), static (ref writer) =>
        {
            writer.BeginCollection(Column, Deletion.None);
            writer.Element([1], Cell(3, "a"));
            writer.Element([2], Cell(900, "b"));
        });
        var mutation = new MutationReader(
            Assert.Single(Mutations([[list]], RowContent.Of(table, table, default, Now), rowBytesMax: 1_000)).Mutation.Span);
        Assert.True(mutation.MoveNext());
        var row = new RowReader(mutation.Row);
        Assert.True(row.MoveNext());
        var written = Now.Milliseconds * 1_000;
        Assert.Equal(new Deletion(new WriteTimestamp(written - 1), Now), row.CollectionDeletion);
        Assert.True(row.MoveNext() && row.Cell.Timestamp.Microseconds == written);
        Assert.True(row.MoveNext() && row.Cell.Timestamp.Microseconds == written);
    }

    private delegate void Write(ref RowWriter writer);

    private static (byte[] Key, byte[] Row) Counted(params (CountingId Id, long Time, long Sum)[] counts) => Entry("p", RowKey("a"), (ref writer) =>
    {
        writer.BeginCollection(Column, Deletion.None);
        foreach (var (id, time, sum) in counts)
        {
            var value = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(value, sum);
            writer.Element(CounterElement.KeyOf(id), new Cell { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(time), Value = value });
        }
    });

    private static Cell Cell(long time, string value) => new() { Kind = CellKind.Plain, Timestamp = new WriteTimestamp(time), Value = Encoding.UTF8.GetBytes(value) };

    private static byte[] RowKey(string name) => [(byte)EntryKind.Row, .. Encoding.UTF8.GetBytes(name)];

    private static (byte[] Key, byte[] Row) Row(string partition, string name, Cell cell)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        writer.SimpleColumn(Column, cell);
        writer.Finish();
        return (KeyOf(partition, RowKey(name)), row.WrittenSpan.ToArray());
    }

    private static (byte[] Key, byte[] Row) Entry(string partition, ReadOnlySpan<byte> key, Write write)
    {
        var row = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(row);
        write(ref writer);
        writer.Finish();
        return (KeyOf(partition, key), row.WrittenSpan.ToArray());
    }

    private static byte[] KeyOf(string partition, ReadOnlySpan<byte> entry)
    {
        var key = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(new StorageId(1), new Token(partition[0]), Encoding.UTF8.GetBytes(partition), key);
        key.Write(entry);
        return key.WrittenSpan.ToArray();
    }

    /// <param name="replicas">Each replica's rows, in key order.</param>
    private static List<RestoredRows> Mutations(IEnumerable<(byte[] Key, byte[] Row)[]> replicas, RowContent? content, int rowBytesMax)
    {
        using var merged = new MergedRows([.. replicas.Select(static rows => new ListedRows(rows))]);
        var living = new LiveRowMutations(merged, content, new StorageId(2), Now, rowBytesMax);
        var mutations = new List<RestoredRows>();
        while (living.Next() is { } mutation)
        {
            mutations.Add(mutation);
        }

        return mutations;
    }

    private static List<string> Restore(params (byte[] Key, byte[] Row)[][] replicas)
    {
        var restored = new List<string>();
        foreach (var rows in Mutations(replicas, content: null, rowBytesMax: 1_000))
        {
            var mutation = new MutationReader(rows.Mutation.Span);
            Assert.Equal(2u, mutation.Table.Value);
            while (mutation.MoveNext())
            {
                var row = new RowReader(mutation.Row);
                Assert.True(row.RowDeletion.IsNone && row.MoveNext());
                var until = row.Cell.Kind == CellKind.Expiring ? $" until {row.Cell.ExpiresAtSeconds}" : "";
                restored.Add(
                    $"{Encoding.UTF8.GetString(mutation.PartitionKey)} {Encoding.UTF8.GetString(mutation.EntryKey[1..])} "
                    + $"{Encoding.UTF8.GetString(row.Cell.Value)}@{row.Cell.Timestamp.Microseconds}{until}");
            }
        }

        return restored;
    }

    private sealed class ListedRows((byte[] Key, byte[] Row)[] rows) : IStorageCursor
    {
        private int _place = -1;

        public ReadOnlySpan<byte> Key => rows[_place].Key;

        public ReadOnlySpan<byte> Value => rows[_place].Row;

        public bool MoveNext() => ++_place < rows.Length;

        public void SkipTo(ReadOnlySpan<byte> key) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
