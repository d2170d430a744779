using System.Buffers;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Time;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests;

/// <summary>Tests the range tombstones and dead ranges that reads cache per partition. The fixture compares each answer with an uncached read.</summary>
public sealed class PartitionNoteTests
{
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };
    private long _timestamp = 1;
    private long _nowSeconds = 1_000;
    private bool _isLiveOnly;

    [Fact]
    public void Rows_shadowed_by_a_range_deletion_are_skipped_except_newer_writes()
    {
        Fill();
        Delete(10, 250);
        Assert.Empty(Known());
        Read(reversed: false, limit: 20);
        Assert.Equal(["0A-FA"], Known());
        _replica.Apply("p", (RowKey(100), Value(++_timestamp, "new")));
        Assert.Equal(["0A-64", "6400-FA"], Known());
        Assert.Equal(16, _replica.Read(Command(reversed: false, 1_000, RowSlice.All)).Partitions[0].Rows.Count);
    }

    [Fact]
    public void The_range_deletions_covering_a_row_are_found_among_many()
    {
        Fill();
        for (byte start = 0; start < 200; start += 2)
        {
            Delete(start, (byte)(start + 1));
        }

        Delete(0, 120);
        Delete(90, 91);
        for (var round = 0; round < 2; round++)
        {
            for (var clustering = 0; clustering < 255; clustering++)
            {
                Read(reversed: false, limit: 1, Only((byte)clustering));
            }
        }

        // A new range deletion is visible at once, without rereading the others.
        Delete(201, 202);
        Assert.Equal(102, _replica.Notes.RangesOf(Prefix())!.Count);
        Assert.Empty(_replica.Read(Command(reversed: false, 10, Only(201))).Partitions[0].Rows);
    }

    [Fact]
    public void A_run_of_deleted_rows_is_omitted_from_brief_replies_until_it_is_written_to()
    {
        Fill();
        Take(0, 180);
        Read(reversed: false, limit: 1);
        Assert.Equal(["-B4"], Known());
        Take(180, 200);
        Read(reversed: true, limit: 1_000);
        Assert.Equal(["-B4"], Known());
        Take(200, 255);
        Read(reversed: true, limit: 1_000);
        Assert.Equal(["-"], Known());
        _replica.Apply("p", (RowKey(100), Value(++_timestamp, "new")));
        Assert.Empty(Known());
        Read(reversed: false, limit: 1);
        Assert.Equal(["-64"], Known());
    }

    [Fact]
    public void Reads_of_live_rows_keep_each_gap_as_one_range_while_rows_come_and_go()
    {
        _isLiveOnly = true;
        Fill();
        Take(0, 100);
        Take(101, 110);
        Take(111, 255);
        Read(reversed: false, limit: 1_000);
        Assert.Equal(["-64", "6400-6E", "6E00-"], Known());

        Take(100, 101);
        _replica.Apply("p", (RowKey(200), Value(++_timestamp, "new")));
        Read(reversed: true, limit: 1_000, Slice(50, 220));
        Assert.Equal(["-6E", "6E00-C8", "C800-"], Known());

        // A read that must report the dead rows does not skip them.
        _isLiveOnly = false;
        Assert.Equal(255, _replica.Read(Command(reversed: false, 1_000, RowSlice.All)).Partitions[0].Rows.Count);
    }

    [Fact]
    public void Expired_rows_are_not_skipped_for_a_coordinator_whose_clock_is_behind()
    {
        _isLiveOnly = true;
        _replica.Apply("p", [.. Enumerable.Range(0, 100).Select(clustering => (RowKey((byte)clustering), Expiring(1, _nowSeconds - 5)))]);
        Assert.Empty(_replica.Read(Command(reversed: false, 1_000, RowSlice.All)).Partitions);
        Assert.Equal(["-"], Known());

        _nowSeconds -= 10;
        Assert.Equal(100, _replica.Read(Command(reversed: false, 1_000, RowSlice.All)).Partitions[0].Rows.Count);
    }

    [Fact]
    public void A_slice_that_begins_or_ends_among_dead_rows_digests_only_its_own_rows()
    {
        Fill();
        Take(0, 250);
        Read(reversed: false, limit: 1);
        foreach (var reversed in new[] { false, true })
        {
            Read(reversed, limit: 300, Slice(10, 252));
            Read(reversed, limit: 300, Slice(0, 240));
            Read(reversed, limit: 300, Slice(90, 200));
        }
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(4, 0)]
    [InlineData(5, 100)]
    [InlineData(6, 100)]
    [InlineData(7, 90)]
    public async Task Answers_are_the_same_whatever_is_written_and_deleted_between(int seed, int liveOnlyPercent)
    {
        var random = new Random(seed);
        Fill();
        for (var round = 0; round < 600; round++)
        {
            _nowSeconds += random.Next(2);
            if (round % 50 == 49)
            {
                await _replica.RaiseHorizonAsync(new CreationTime(ReplicaFixture.Now.Milliseconds + (round * 1_000)));
            }

            switch (random.Next(12))
            {
                case 10:
                    var first = random.Next(250);
                    Take(first, random.Next(first + 1, 256), new CreationTime(Math.Max(1, _replica.Horizon.Milliseconds + random.Next(-5_000, 50_000))));
                    break;
                case 11:
                    var until = _nowSeconds + random.Next(40);
                    _replica.Apply("p", [.. Enumerable.Range(random.Next(150), 100).Select(clustering => (RowKey((byte)clustering), Expiring(++_timestamp, until)))]);
                    break;
                case 0 or 1 when random.Next(2) == 0:
                    var one = (byte)random.Next(250);
                    Delete(one, (byte)(one + random.Next(1, 4)));
                    break;
                case 0:
                    var from = random.Next(200);
                    Delete((byte)from, (byte)random.Next(from + 1, 256));
                    break;
                case 1:
                    Fill();
                    break;
                case 2:
                    _replica.Apply("p", (RowKey((byte)random.Next(256)), Tombstone(++_timestamp)));
                    break;
                case 3:
                    // A write older than the row's deletion.
                    _replica.Apply("p", (RowKey((byte)random.Next(256)), Value(random.NextInt64(_timestamp), "late")));
                    break;
                default:
                    _replica.Apply("p", (RowKey((byte)random.Next(256)), Value(++_timestamp, "v")));
                    break;
            }

            _isLiveOnly = round * 37 % 100 < liveOnlyPercent;
            Read(random.Next(2) == 0, random.Next(1, 20));
            var start = random.Next(255);
            Read(random.Next(2) == 0, random.Next(1, 300), Slice((byte)start, (byte)random.Next(start + 1, 256)));
        }
    }

    private void Fill()
    {
        var timestamp = ++_timestamp;
        _replica.Apply("p", [.. Enumerable.Range(0, 255).Select(clustering => (RowKey((byte)clustering), Value(timestamp, "v")))]);
    }

    /// <summary>Deletes the rows one by one, as queue consumers do.</summary>
    private void Take(int from, int to, CreationTime created = default)
    {
        for (var clustering = from; clustering < to; clustering++)
        {
            _replica.Apply("p", (RowKey((byte)clustering), Deletion(++_timestamp, created == default ? ReplicaFixture.Now : created)));
        }
    }

    private void Delete(byte from, byte to) => _replica.Apply("p", (EntryKey.Header.ToArray(), HasRanges()), (RangeKey(from, to), Deletion(++_timestamp)));

    private void Read(bool reversed, int limit) => Read(reversed, limit, RowSlice.All);

    private void Read(bool reversed, int limit, RowSlice slice) => _replica.Read(Command(reversed, limit, slice));

    /// <summary>The key prefix of the partition under test.</summary>
    private static ReadOnlySpan<byte> Prefix()
    {
        var prefix = new ArrayBufferWriter<byte>();
        DataKey.WritePartition(ReplicaFixture.Table, Partitioner.TokenOf(ReplicaFixture.Key("p")), ReplicaFixture.Key("p"), prefix);
        return prefix.WrittenSpan;
    }

    private List<string> Known()
    {
        var watch = _replica.Notes.Watch(Prefix());
        _replica.Notes.End(watch);
        return [.. watch.DeadRanges.Select(static deadRange => $"{Convert.ToHexString(deadRange.From[1..])}-{Convert.ToHexString(deadRange.To[1..])}")];
    }

    private ReadCommand Command(bool reversed, int limit, RowSlice slice) => new()
    {
        Table = ReplicaFixture.Table,
        NowSeconds = _nowSeconds,
        PartitionKey = ReplicaFixture.Key("p"),
        Token = Partitioner.TokenOf(ReplicaFixture.Key("p")),
        Slices = [slice],
        Reversed = reversed,
        Limit = limit,
        IsLiveOnly = _isLiveOnly,
    };
}
