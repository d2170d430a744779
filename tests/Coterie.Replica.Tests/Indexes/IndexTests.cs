using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;

namespace Coterie.Replica.Tests.Indexes;

public sealed class IndexTests
{
    private const int Rows = 300;

    private static readonly string[] Words = ["", "new", "open", "done", new('x', 2_000), new string('x', 2_000) + "y"];

    [Fact]
    [Integration]
    public async Task An_index_lookup_matches_a_full_scan()
    {
        var random = new Random(1);
        var store = new IndexFixture();
        await store.KeepAsync();
        for (var time = 1; time <= 10 * Rows; time++)
        {
            WriteAny(store, random, time);
            if (time % Rows == 0)
            {
                for (var i = 0; i < 40; i++)
                {
                    store.Find(random.Next(1, 50), AnyTest(random));
                }

                await store.KeepAsync();
            }
        }

        Assert.NotEmpty(store.Find(1_000, Test(ColumnKind.Regular, IndexFixture.State.Value, TestedPart.Value, ValueRange.Of(Encoding.UTF8.GetBytes("new")))));
    }

    [Fact]
    public async Task An_index_on_a_table_with_rows_is_built_step_by_step_also_over_a_restart()
    {
        var before = new IndexFixture(hasIndexes: false, rowsPerSecond: 4_000);
        for (var i = 0; i < 5_000; i++)
        {
            before.WriteState($"p{i % 50}", i, 1, Words[1 + (i % 3)]);
        }

        before.CreateIndexes();
        var state = before.Indexes[5];
        Assert.True(await before.Keeper.StepAsync());
        Assert.DoesNotContain(before.Indexes, before.Keeper.IsBuilt);
        var after = new IndexFixture(before.Disk);
        await after.KeepAsync();
        Assert.All(after.Indexes, index => Assert.True(after.Keeper.IsBuilt(index)));
        Assert.Equal(5_000, after.EntriesOf(state));
        Assert.Equal(1_667, after.Find(1_000, Of("new")).Count);
    }

    [Fact]
    public async Task Entries_for_overwritten_values_are_swept()
    {
        var store = new IndexFixture();
        await store.KeepAsync();
        var state = store.Indexes[5];
        for (var i = 0; i < 1_000; i++)
        {
            store.WriteState("p", i, 1, "new");
            store.WriteState("p", i, 2, "done");
        }

        Assert.Equal(2_000, store.EntriesOf(state));
        await store.KeepAsync();

        // A few stale entries may remain where a run of live entries meets a run of stale ones.
        Assert.InRange(store.EntriesOf(state), 1_000, 1_064);
        Assert.Empty(store.Find(100, Of("new")));
    }

    [Fact]
    public async Task An_entry_rewritten_after_its_row_was_checked_is_not_swept()
    {
        var store = new IndexFixture();
        await store.KeepAsync();
        store.WriteState("p", 1, 1, "new");
        store.WriteState("p", 1, 2, "done");

        // A sweep writes twice: once before it checks the rows, and once to remove the stale entries that it found.
        var writes = 0;
        store.BeforeKeeperWrites = () =>
        {
            if (++writes % 2 == 0)
            {
                store.WriteState("p", 1, 3, "new");
            }
        };
        await store.Keeper.StepAsync();
        Assert.True(writes >= 2, "nothing was swept");
        Assert.Single(store.Find(100, Of("new")));
    }

    [Fact]
    public void Rows_filtered_out_by_one_read_are_visible_to_the_next()
    {
        var store = new IndexFixture(hasIndexes: false);
        store.WriteState("p", 0, 1, "new");
        for (var i = 1; i < 200; i++)
        {
            store.WriteState("p", i, 1, "done");
        }

        // The second page resumes inside the partition, and finds nothing there.
        Assert.Single(store.Find(1, Of("new")));
        Assert.Equal(199, store.Find(1, Of("done")).Count);
    }

    [Fact]
    public void A_value_that_is_not_of_its_type_has_no_entry_and_is_written_all_the_same()
    {
        var store = new IndexFixture();
        store.Write("p", 1, 1, static (ref RowWriter writer, WriteTimestamp at) => writer.SimpleColumn(IndexFixture.Price, new Cell { Kind = CellKind.Plain, Timestamp = at, Value = [1] }));
        Assert.Equal(0, store.EntriesOf(store.Indexes[4]));
        Assert.Single(store.Find(10, Test(ColumnKind.Clustering, 0, TestedPart.Value, ValueRange.Of(Int(1)))));
    }

    [Fact]
    public async Task Nothing_is_left_of_an_index_that_was_dropped()
    {
        var store = new IndexFixture();
        store.WriteState("p", 1, 1, "new");
        await store.KeepAsync();
        var indexes = store.Indexes;
        store.DropIndexes();
        await store.KeepAsync();
        Assert.All(indexes, index => Assert.Equal(0, store.EntriesOf(index)));
        Assert.DoesNotContain(indexes, store.Keeper.IsBuilt);
    }

    [Fact]
    public async Task A_prefix_search_finds_matching_text()
    {
        var store = new IndexFixture();
        await store.KeepAsync();
        store.WriteState("p", 1, 1, "abc");
        store.WriteState("p", 2, 1, "abd");
        store.WriteState("p", 3, 1, "ac");
        Assert.Equal(2, store.Find(10, Test(ColumnKind.Regular, IndexFixture.State.Value, TestedPart.Value,
            new ValueRange("ab"u8.ToArray(), true, new byte[] { (byte)'a', (byte)'b', 0xFF }, true))).Count);
    }

    private static RowFilter Of(string state) => Test(ColumnKind.Regular, IndexFixture.State.Value, TestedPart.Value, ValueRange.Of(Encoding.UTF8.GetBytes(state)));

    private static RowFilter Test(ColumnKind kind, ushort column, TestedPart part, params ValueRange[] ranges) => new(kind, column, part, default, ranges);

    private static void WriteAny(IndexFixture store, Random random, long time) => store.Write($"p{random.Next(20)}", random.Next(Rows), time, (ref RowWriter writer, WriteTimestamp at) =>
    {
        if (random.Next(10) == 0)
        {
            writer.RowDeletion(new Deletion(at, default));
            return;
        }

        var word = Encoding.UTF8.GetBytes(Words[random.Next(Words.Length)]);
        var (isExpired, isDeleted) = (random.Next(5) == 0, random.Next(5) == 0);
        writer.SimpleColumn(IndexFixture.State, isDeleted ? new Cell { Kind = CellKind.Tombstone, Timestamp = at }
            : isExpired ? new Cell { Kind = CellKind.Expiring, Timestamp = at, ExpiresAtSeconds = IndexFixture.Now + random.Next(-500, 500), TtlSeconds = 100, Value = word }
            : new Cell { Kind = CellKind.Plain, Timestamp = at, Value = word });
        writer.BeginCollection(IndexFixture.Tags, Deletion.None);
        writer.Element(word, new Cell { Kind = CellKind.Plain, Timestamp = at });
        writer.BeginCollection(IndexFixture.Counts, Deletion.None);
        writer.Element(word, new Cell { Kind = CellKind.Plain, Timestamp = at, Value = Int(random.Next(5)) });
        writer.SimpleColumn(IndexFixture.Price, new Cell { Kind = CellKind.Plain, Timestamp = at, Value = Price(random) });
    });

    private static RowFilter AnyTest(Random random)
    {
        var word = Encoding.UTF8.GetBytes(Words[random.Next(Words.Length)]);
        var from = random.Next(Rows);
        return random.Next(9) switch
        {
            0 => Test(ColumnKind.PartitionKey, 0, TestedPart.Value, ValueRange.Of(Encoding.UTF8.GetBytes($"p{random.Next(20)}"))),
            1 => Test(ColumnKind.Clustering, 0, TestedPart.Value, new ValueRange(Int(random.Next(Rows)), random.Next(2) == 0, null, false)),
            8 => Test(ColumnKind.Clustering, 0, TestedPart.Value, new ValueRange(Int(from), random.Next(2) == 0, Int(from + random.Next(40)), random.Next(2) == 0)),
            2 => Test(ColumnKind.Regular, IndexFixture.State.Value, TestedPart.Value, ValueRange.Of(word)),
            3 => Test(ColumnKind.Regular, IndexFixture.State.Value, TestedPart.Value, new ValueRange(null, false, word, random.Next(2) == 0)),
            4 => Test(ColumnKind.Regular, IndexFixture.Tags.Value, TestedPart.Element, ValueRange.Of(word)),
            5 => Test(ColumnKind.Regular, IndexFixture.Counts.Value, TestedPart.Key, ValueRange.Of(word)),
            6 => new RowFilter(ColumnKind.Regular, IndexFixture.Counts.Value, TestedPart.Entry, word, [ValueRange.Of(Int(random.Next(5)))]),
            _ => Test(ColumnKind.Regular, IndexFixture.Price.Value, TestedPart.Value, ValueRange.Of(Price(random)), ValueRange.Of(Price(random))),
        };
    }

    private static byte[] Int(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    /// <summary>Three prices, each spelled in two ways: 1.0 and 1.00.</summary>
    private static byte[] Price(Random random)
    {
        var price = 1 + random.Next(3);
        return random.Next(2) == 0 ? [0, 0, 0, 1, (byte)(price * 10)] : [0, 0, 0, 2, .. price * 100 > 127 ? (byte[])[(byte)(price * 100 >> 8), (byte)(price * 100)] : [100]];
    }
}
