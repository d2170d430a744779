using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Transport;
using Coterie.Model.Feeds;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Replica.Feeds;
using Coterie.Replica.Ranges;
using Coterie.Replica.Tables;
using Coterie.Replica.Tests.Merkle;
using Coterie.Storage;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestRing;

namespace Coterie.Replica.Tests.Ranges;

/// <summary>Tests which rows a node removes when ranges move, and what it reports. The loop runs within the clock's steps.</summary>
public sealed class RangeCleanerTests : IAsyncLifetime, IStorageWriter
{
    private static readonly Token Own = new(1_500);
    private readonly ReplicaFixture _replica = new();
    private readonly RangeCleaner _cleaner;

    /// <summary>Queues a removal.</summary>
    private Func<IPendingWrite, bool> _enqueue;
    private int _removals;

    public RangeCleanerTests()
    {
        _enqueue = ((IStorageWriter)_replica).TryEnqueue;
        var pending = new PendingHandover(_replica.ClusterWith(down: []), _replica.Engine);
        _cleaner = new RangeCleaner(
            _replica, _replica.Horizons, static _ => { }, _replica.Engine, this, _replica.Time, pending, NullLogger<RangeCleaner>.Instance);
        _cleaner.Start(_replica.Time, static error => Assert.Fail(error.ToString()));
    }

    [Fact]
    public void A_new_table_stays_readable_if_a_range_that_has_often_moved_moves_before_its_first_comparison()
    {
        _replica.Place(0, 1_000, 2_000, null);
        for (var i = 0; i < Tenure.BeforeMax; i++)
        {
            _replica.BeginMove(0, 1_000, 2_000, 3_000);
            _replica.Step(RingMove.Cancel);
        }

        Clean();
        var table = _replica.AddTable();
        Clean();
        _replica.Horizons.Exchanges.Learn(table, new Token(4_000), new(20), default);
        _replica.BeginMove(0, 1_000, 2_000, 3_000);

        Assert.Equal(RangeState.Complete, _replica.Ranges.Of(table, Own));
    }

    [Fact]
    public async Task Only_a_range_that_was_given_up_is_removed_and_only_when_the_move_has_ended()
    {
        _replica.Place(0, 1_000, 2_000, null);
        await PutAsync(StorageArea.Data, RowAt(500), RowAt(1_500));
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        _replica.Step(RingMove.Join);
        Clean();
        Assert.Equal(0, _removals);

        _replica.Step(RingMove.Finish);
        Clean();
        Assert.Equal((false, true, 1), (Has(StorageArea.Data, RowAt(500)), Has(StorageArea.Data, RowAt(1_500)), _removals));
        Assert.False(_replica.Horizons.Index.Keeps(Table, new Token(500)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_new_range_takes_no_writes_until_its_old_rows_are_removed(bool isRefused)
    {
        await PutAsync(StorageArea.Data, RowAt(Own.Value));
        var working = _enqueue;
        _enqueue = write =>
        {
            if (!isRefused)
            {
                write.Completed(WriteResult.Full);
            }

            return !isRefused;
        };
        Join();
        Assert.False(_replica.Horizons.Index.Keeps(Table, Own));

        _enqueue = working;
        Clean();
        Assert.Equal((true, false), (_replica.Horizons.Index.Keeps(Table, Own), Has(StorageArea.Data, RowAt(Own.Value))));
    }

    [Fact]
    public async Task A_range_is_opened_although_the_members_change_while_it_is_cleared()
    {
        await PutAsync(StorageArea.Data, RowAt(Own.Value));
        var working = _enqueue;
        _enqueue = write =>
        {
            _replica.Place(null, 1_000, 2_000, 3_000);
            Assert.False(_replica.Horizons.Index.Keeps(Table, Own));
            return working(write);
        };
        Join();
        Clean();
        Assert.True(_replica.Horizons.Index.Keeps(Table, Own));
    }

    [Fact]
    public void No_state_is_stored_for_the_ranges_of_other_nodes()
    {
        Join();
        var store = new HorizonStore(_replica.Engine, _replica);
        store.Load();
        Assert.Equal([true, true, true], store.States.Values.Select(static state => state.Nodes.Contains(Self)));
    }

    [Fact]
    public async Task Paxos_state_is_removed_from_a_range_without_rows()
    {
        byte[] state = [.. "s"u8, .. RowAt(Own.Value)];
        await PutAsync(StorageArea.Agreements, state);
        Join();
        Assert.Equal((false, 1), (Has(StorageArea.Agreements, state), _removals));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_departing_node_may_hold_a_feeds_pending_writes_until_it_has_cleaned_up(bool hasFeed)
    {
        _replica.SetOptions(options => options with { Feed = hasFeed ? new FeedOptions(true, 1, 60) { Id = new StorageId(20) } : null });
        Assert.False(_cleaner.HoldsPendingWrites(Self));
        _replica.Change(static metadata => metadata with { Ring = metadata.Ring with { Epoch = new Epoch(1), Departing = [Self] } });
        Assert.Equal(hasFeed, _cleaner.HoldsPendingWrites(Self));
        Clean();
        Assert.False(_cleaner.HoldsPendingWrites(Self));
    }

    [Fact]
    public async Task A_new_replica_reports_what_the_next_step_still_waits_for()
    {
        var handler = new RingProgressHandler(_replica, _replica.Ranges);
        var requests = 0UL;
        Join();
        AssertReports(3, 3);

        _replica.Step(RingMove.Join);
        await _replica.ExchangeAsync(Own.Value, Second, Third, Fourth);
        AssertReports(3, 3);
        handler.PaxosIsHandedOver(_replica.Current.Ring.Epoch);
        AssertReports(3, 2);

        // Now the node receives nothing.
        _replica.Step(RingMove.Finish);
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        _replica.Step(RingMove.Join);
        AssertReports(0, 0);

        void AssertReports(int all, int unready)
        {
            handler.Handle(new Request(Second, Verb.RingProgress, [], long.MaxValue, new ReplyTo(_replica, ++requests)));
            Assert.Equal(new RingProgress(_replica.Current.Ring.Epoch, all, unready).ToBytes(), _replica.LastBody);
        }
    }

    public ValueTask InitializeAsync() => _replica.Engine.RaiseFormatAsync(FormatLevel.Newest);

    public ValueTask DisposeAsync() => _cleaner.DisposeAsync();

    public bool TryEnqueue(IPendingWrite write)
    {
        _removals++;
        return _enqueue(write);
    }

    private static byte[] RowAt(long token) => TreeFixture.Key([1], new Token(token));

    private void Clean() => _replica.Time.Advance(TimeSpan.FromSeconds(1));

    private void Join()
    {
        _replica.Place(null, 1_000, 2_000, 3_000);
        Clean();
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        Clean();
    }

    private async Task PutAsync(StorageArea area, params byte[][] keys)
    {
        var batch = new StorageBatch();
        Array.ForEach(keys, key => batch.Put(area, key, TestData.Value(1, "x")));
        await _replica.Engine.CommitAsync(batch);
    }

    private bool Has(StorageArea area, byte[] key) =>
        _replica.Engine.Get(area, key, new System.Buffers.ArrayBufferWriter<byte>(), cachedOnly: false) == GetResult.Found;
}
