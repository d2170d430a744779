using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Wire;
using static Coterie.Repair.Tests.TestRows;

namespace Coterie.Repair.Tests;

/// <summary>Tests complete repair exchanges between two well-behaved replicas.</summary>
public sealed class ExchangeTests : IAsyncDisposable
{
    private readonly ReplicaPair _pair = new();

    public ValueTask DisposeAsync() => _pair.DisposeAsync();

    [Fact]
    public async Task Equal_replicas_send_nothing()
    {
        await BothAsync(Enumerable.Range(0, 2_000));
        _pair.Settle();

        await _pair.CompareAsync();

        Assert.Equal((0, 0), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(_pair.Figures.RangesCompared, _pair.Figures.RangesEqual);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2_000)]
    [InlineData(20_000)]
    public async Task Only_rows_missing_on_one_side_are_sent(int rows)
    {
        await BothAsync(Enumerable.Range(0, rows));
        await _pair.Local.WriteAsync((Key(-1), Value(5, "only here")));
        await _pair.Peer.WriteAsync((Key(-2), Value(5, "only there")), (Key(-3), Value(6, "only there")));
        await _pair.Local.ReadLeavesAsync();
        await _pair.Peer.ReadLeavesAsync();

        await _pair.CompareAsync();

        Assert.Equal((3, 3), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
        Assert.Equal(rows + 3, _pair.Local.Rows().Count);
    }

    [Fact]
    public async Task Only_the_newer_version_of_a_row_is_sent()
    {
        await BothAsync(Enumerable.Range(0, 500));
        await _pair.Local.WriteAsync((Key(7), Value(90, "newer here")));
        await _pair.Peer.WriteAsync((Key(8), Value(90, "newer there")));
        _pair.Settle();

        await _pair.CompareAsync();

        Assert.Equal(2, _pair.Figures.RowsSent);
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Fact]
    public async Task Both_sides_are_repaired_if_each_misses_part_of_a_row()
    {
        await BothAsync(Enumerable.Range(0, 500));
        await _pair.Local.WriteAsync((Key(7), Value(90, "a", column: 2)));
        await _pair.Peer.WriteAsync((Key(7), Value(80, "b", column: 3)));
        _pair.Settle();

        await _pair.CompareAsync();

        Assert.Equal((1, 3), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Fact]
    public async Task Both_sides_are_repaired_even_if_the_row_keeps_being_written()
    {
        await _pair.Local.WriteAsync((Key(7), Value(90, "a", column: 2)));
        await _pair.Peer.WriteAsync((Key(7), Value(80, "b", column: 3)));
        _pair.Settle();
        var looks = 0;

        // Before each comparison but the first, make the local row the newer one again.
        _pair.Before = (_, verb) =>
        {
            if (verb == Verb.RowDigests && ++looks > 1)
            {
                _pair.Local.WriteAsync((Key(7), Value(100 + looks, "c", column: 4))).Wait(TestContext.Current.CancellationToken);
            }
        };

        await _pair.CompareAsync();

        Assert.Contains(Convert.ToHexString("b"u8), Convert.ToHexString(_pair.Local.Row(Key(7))!), StringComparison.Ordinal);
        Assert.Contains(Convert.ToHexString("a"u8), Convert.ToHexString(_pair.Peer.Row(Key(7))!), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_counts_and_sends_nothing()
    {
        await BothAsync(Enumerable.Range(0, 500));
        await _pair.Peer.WriteAsync((Key(-2), Value(5, "only there")));
        await _pair.Local.WriteAsync((Key(-1), Value(5, "only here")));
        _pair.Settle();
        var before = _pair.Local.Rows();

        await _pair.CompareAsync(dryRun: true);

        Assert.Equal((2, 0), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(before, _pair.Local.Rows());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_empty_replica_gets_all_rows_without_comparing(bool localIsEmpty)
    {
        var (full, empty) = localIsEmpty ? (_pair.Peer, _pair.Local) : (_pair.Local, _pair.Peer);
        await full.WriteAsync(Enumerable.Range(0, 3_000).Select(static id => (Key(id), Value(1, new string('v', 400)))));
        _pair.Settle();

        await _pair.CompareAsync();

        Assert.Equal((3_000, 3_000), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(full.Rows(), empty.Rows());
    }

    [Fact]
    public async Task A_new_replica_streams_all_rows_from_a_peer_with_an_unknown_row_count()
    {
        await _pair.Peer.WriteAsync(Enumerable.Range(0, 20_000).Select(static id => (Key(id), Value(1, $"v{id}"))));
        var asked = new List<Verb>();
        _pair.Asked = (verb, _) => asked.Add(verb);

        await _pair.CompareAsync(withRecent: true);

        Assert.Equal(_pair.Peer.Rows(), _pair.Local.Rows());
        Assert.Equal([Verb.TreeHash, Verb.RowScan], asked.Distinct());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_new_replica_with_some_writes_still_streams_all_rows_and_sends_back_its_own(bool localIsNew)
    {
        var (known, fresh) = localIsNew ? (_pair.Peer, _pair.Local) : (_pair.Local, _pair.Peer);
        await known.WriteAsync(Enumerable.Range(0, 20_000).Select(static id => (Key(id), Value(1, $"v{id}"))));
        await fresh.WriteAsync(Enumerable.Range(19_500, 1_000).Select(static id => (Key(id), Value(2, $"new{id}"))));
        var asked = new List<Verb>();
        _pair.Before = (_, verb) => asked.Add(verb);

        await _pair.CompareAsync(withRecent: true);

        Assert.Equal(_pair.Peer.Rows(), _pair.Local.Rows());
        Assert.Equal(20_500, _pair.Local.Rows().Count);
        Assert.Equal([Verb.TreeHash, Verb.RowScan, Verb.TreeRepair], asked.Distinct());
        Assert.InRange(_pair.Figures.RowsSent, 20_500, 22_000);
    }

    [Fact]
    public async Task An_interrupted_copy_does_not_send_its_rows_again()
    {
        var rows = Enumerable.Range(0, 40_000).Select(static id => (Key: Key(id), Row: Value(1, "v"))).ToList();
        await _pair.Peer.WriteAsync(rows);
        await _pair.Local.WriteAsync(rows.OrderBy(static row => row.Key, Model.Keys.ByteOrder.Instance).Take(4_900));
        await _pair.Peer.ReadLeavesAsync();
        await _pair.Local.ReadLeavesAsync();

        await _pair.CompareAsync(withRecent: true);

        Assert.Equal(_pair.Peer.Rows(), _pair.Local.Rows());
        Assert.InRange(_pair.Figures.RowsSent, 35_100, 38_000);
    }

    [Fact]
    public async Task Pages_are_joined_to_the_size_that_the_target_wants()
    {
        const int Wanted = 2 << 20;
        await _pair.Local.WriteAsync(Enumerable.Range(0, 1_000).Select(static id => (Key(id), Value(1, new string('v', 5_000)))));
        _pair.Lie = static (verb, answer) => verb == Verb.TreeRepair ? new Model.Messages.RowsStored(Wanted).ToBytes() : answer;

        await _pair.CompareAsync(withRecent: true);

        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
        Assert.InRange(_pair.LargestMessage, Wanted, Wanted + (600 << 10));
    }

    [Fact]
    public async Task A_replica_that_lost_few_rows_gets_only_those()
    {
        await BothAsync(Enumerable.Range(0, 20_000));
        await _pair.Peer.WriteAsync((Key(-1), Value(1, "lost")));

        await _pair.CompareAsync(withRecent: true);

        Assert.Equal(1, _pair.Figures.RowsSent);
        Assert.Equal(_pair.Peer.Rows(), _pair.Local.Rows());
    }

    [Fact]
    public async Task The_next_page_is_read_ahead_but_pages_are_written_one_at_a_time()
    {
        await _pair.Peer.WriteAsync(Enumerable.Range(0, 20_000).Select(static id => (Key(id), Value(1, $"v{id}"))));
        var (written, inFlight, ahead, scans, lastPage) = (0, 0, 0, 0, 0);
        _pair.Before = (_, verb) =>
        {
            Assert.True(verb != Verb.TreeRepair || inFlight++ == 0, "two pages are written at a time");
            if (verb == Verb.RowScan)
            {
                ahead += inFlight > 0 ? 1 : 0;
                Interlocked.Increment(ref scans);
            }
        };
        _pair.Lie = (verb, answer) =>
        {
            lastPage = verb == Verb.RowScan && new ByteReader(answer).ReadBlock(Limits.DataKeyBytesMax, "next key").IsEmpty ? scans : lastPage;
            return answer;
        };
        _pair.Answered = (_, verb, _) =>
        {
            if (verb == Verb.TreeRepair)
            {
                // Simulate a slow disk: no write completes until the next page, if any, has been requested.
                written++;
                SpinWait.SpinUntil(() => written == lastPage || Volatile.Read(ref scans) > written, TimeSpan.FromSeconds(10));
                inFlight--;
            }
        };

        await _pair.CompareAsync(withRecent: true);

        Assert.True(written > 1);
        Assert.Equal(written - 1, ahead);
    }

    [Fact]
    public async Task If_one_side_has_one_huge_leaf_the_other_supplies_the_split_points()
    {
        await BothAsync(Enumerable.Range(0, 20_000));
        await _pair.Peer.ReadLeavesAsync();
        await _pair.Peer.WriteAsync(Enumerable.Range(0, 20_000).Select(static id => (Key(id), Value(2, "newer"))));
        _pair.Settle();

        await _pair.CompareAsync();

        Assert.Equal(_pair.Peer.Rows(), _pair.Local.Rows());
    }

    [Fact]
    public async Task In_flight_writes_that_arrive_in_time_are_not_repaired()
    {
        await BothAsync([50]);
        _pair.Settle();
        await _pair.Local.WriteAsync((Key(1), Value(5, "recent")), (Key(2), Deletion(5, deletedAt: 3_000)));
        await _pair.Peer.WriteAsync((Key(3), Value(5, "recent")));
        _pair.Waiting = async () =>
        {
            await _pair.Peer.WriteAsync((Key(1), Value(5, "recent")), (Key(2), Deletion(5, deletedAt: 3_000)));
            await _pair.Local.WriteAsync((Key(3), Value(5, "recent")));
        };

        await _pair.CompareAsync(cut: 2_000);

        Assert.Equal((0, 0), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Recent_writes_that_do_not_arrive_in_time_are_repaired(bool dryRun)
    {
        await BothAsync([50]);
        _pair.Settle();
        await _pair.Local.WriteAsync((Key(1), Value(5, "recent")), (Key(2), Deletion(5, deletedAt: 3_000)));

        await _pair.CompareAsync(dryRun, cut: 2_000);

        Assert.Equal((2, dryRun ? 0 : 2), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(dryRun ? 1 : 3, _pair.Peer.Rows().Count);
    }

    /// <summary>A move compares its tables and ranges one after another, so the waits would add up to many minutes.</summary>
    [Theory]
    [InlineData(false, 5_000)]
    [InlineData(true, 100)]
    public async Task A_range_move_waits_only_briefly_for_recent_writes(bool isMoving, int milliseconds)
    {
        await BothAsync([50]);
        _pair.Settle();
        await _pair.Local.WriteAsync((Key(1), Value(5, "recent")));
        _pair.IsPeerJoining = isMoving;

        await _pair.CompareAsync(cut: 2_000);

        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), _pair.Waited);
    }

    [Fact]
    public async Task A_tombstone_from_before_the_cut_is_not_waited_for()
    {
        await _pair.Local.WriteAsync((Key(2), Deletion(5, deletedAt: 1_000)));
        _pair.Waiting = () => throw new InvalidOperationException("nothing is on its way");

        await _pair.CompareAsync(cut: 2_000);

        Assert.NotNull(_pair.Peer.Row(Key(2)));
    }

    [Fact]
    public async Task A_continuously_written_row_still_gets_its_missing_cells()
    {
        await BothAsync(Enumerable.Range(0, 500));
        await _pair.Local.WriteAsync((Key(7), Value(90, "a", column: 2)));
        _pair.Settle();
        var timestamp = 100;
        await WriteBothAsync();

        // The rows are never equal when compared, because a write is always in flight to the peer.
        _pair.Before = (_, verb) =>
        {
            if (verb is Verb.RowDifference or Verb.RowFetch)
            {
                WriteBothAsync().Wait(TestContext.Current.CancellationToken);
            }
        };
        await _pair.CompareAsync();

        Assert.Contains(Convert.ToHexString("a"u8), Convert.ToHexString(_pair.Peer.Row(Key(7))!), StringComparison.Ordinal);

        // Now the peer lacks only the write in flight. Repair does not send it, because it will arrive anyway.
        var before = _pair.Figures.RowsSent;
        await _pair.CompareAsync();
        Assert.Equal(before, _pair.Figures.RowsSent);

        async Task WriteBothAsync()
        {
            timestamp++;
            await _pair.Local.WriteAsync((Key(7), Value(timestamp, $"c{timestamp}", column: 4)));
            await _pair.Peer.WriteAsync((Key(7), Value(timestamp - 1, $"c{timestamp - 1}", column: 4)));
        }
    }

    [Fact]
    public async Task More_recent_rows_than_the_buffer_holds_are_repaired_in_batches()
    {
        const int Rows = 20_000;
        await BothAsync(Enumerable.Range(0, Rows));
        await _pair.Local.ReadLeavesAsync();
        await _pair.Peer.ReadLeavesAsync();
        foreach (var some in Enumerable.Range(0, Rows).Chunk(4_000))
        {
            await _pair.Local.WriteAsync(some.Select(static id => (Key(id), Value(2, "v"))));
        }

        await _pair.CompareAsync();

        Assert.Equal((Rows, Rows), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
        Assert.Equal(_pair.Local.Rows(), _pair.Peer.Rows());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_with_only_recent_rows_is_not_treated_as_empty(bool localIsRecent)
    {
        await BothAsync(Enumerable.Range(0, 500));
        (localIsRecent ? _pair.Peer : _pair.Local).Settle();

        await _pair.CompareAsync();

        Assert.Equal((0, 0), (_pair.Figures.RowsDifferent, _pair.Figures.RowsSent));
    }

    private async Task BothAsync(IEnumerable<int> ids)
    {
        var rows = ids.Select(static id => (Key(id), Value(1, $"v{id}"))).ToList();
        foreach (var some in rows.Chunk(4_000))
        {
            await _pair.Local.WriteAsync(some);
            await _pair.Peer.WriteAsync(some);
        }
    }
}
