using Coterie.Model.Keys;
using Coterie.Model.Reads;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests;

/// <summary>Tests reads from the cached first rows of a partition. The fixture compares each answer with an uncached read.</summary>
public sealed class FirstRowsReadTests
{
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };
    private long _nowSeconds = 1_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_newest_events_are_read_without_the_store_while_more_arrive(bool reversed)
    {
        for (var number = 1; number < 200; number++)
        {
            _replica.Apply("p", (RowKey((byte)(reversed ? number : 255 - number)), Value(1, "event")));
            var expected = _replica.ReadUnremembered(Command(20, reversed), ReadRequestHead.Data);
            _replica.Disk.IsDamaged = (_, _) => number > 20;
            Assert.Equal(expected, _replica.ReadRaw(ReplicaFixture.Request(Command(20, reversed), ReadRequestHead.Data)).Body);
            _replica.Disk.IsDamaged = null;
        }
    }

    [Fact]
    public void A_scan_that_skips_dead_rows_does_not_hide_them_from_other_reads()
    {
        _replica.Apply("p", [.. Enumerable.Range(0, 100).Select(static row => (RowKey((byte)row), Deletion(1, ReplicaFixture.Now)))]);
        _replica.Apply("p", (RowKey(200), Value(1, "live")));
        _replica.Read(Command(1, reversed: false));
        Assert.Equal(101, _replica.Read(Command(1, reversed: false)).Partitions[0].Rows.Count);
    }

    [Fact]
    public void Answers_are_the_same_while_cached_rows_change_expire_and_are_deleted()
    {
        var random = new Random(1);
        for (var timestamp = 1; timestamp < 1_500; timestamp++, _nowSeconds++)
        {
            var (key, row) = ($"p{timestamp / 60}", (byte)random.Next(15));
            _replica.Apply(key, random.Next(40) switch
            {
                0 => [(EntryKey.Header.ToArray(), Deletion(timestamp))],
                1 => [(EntryKey.Header.ToArray(), HasRanges()), (RangeKey(row, (byte)(row + 2)), Deletion(timestamp))],
                2 => [(RowKey(row), Deletion(timestamp))],
                3 => [(EntryKey.Static.ToArray(), Value(timestamp, "static"))],
                < 8 => [(RowKey(row), Expiring(timestamp, _nowSeconds + 3))],
                _ => [(RowKey(row), Value(timestamp, new string('v', random.Next(30))))],
            });
            _replica.Read(Command(random.Next(1, 8), reversed: timestamp % 100 < 50, key));
        }
    }

    private ReadCommand Command(int limit, bool reversed, string key = "p") => new()
    {
        Table = ReplicaFixture.Table,
        NowSeconds = _nowSeconds,
        PartitionKey = ReplicaFixture.Key(key),
        Token = Partitioner.TokenOf(ReplicaFixture.Key(key)),
        Slices = [RowSlice.All],
        Reversed = reversed,
        WithStatic = true,
        Limit = limit,
    };
}
