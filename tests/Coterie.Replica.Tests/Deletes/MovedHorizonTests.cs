using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Tables;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestRing;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests the state of deletes on a ring of four nodes. With all four placed, this node lacks the tokens 1 to 1,000.</summary>
public sealed class MovedHorizonTests
{
    private static readonly Token Own = new(1_500);
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    private HorizonIndex Index => _replica.Horizons.Index;

    private RangeStates Ranges => _replica.Ranges;

    [Theory]
    [InlineData(1_000, 2_000, 20, RangeState.Complete)]
    [InlineData(1_500, 4_000, 10, RangeState.Complete)]
    [InlineData(3_000, 4_000, 30, RangeState.Complete)]
    [InlineData(-5, 0, 30, RangeState.Complete)]
    [InlineData(500, 1_500, 0, RangeState.Absent)]
    public void A_span_of_tokens_is_judged_by_the_groups_that_it_overlaps(long after, long end, long horizon, RangeState state)
    {
        _replica.Place(0, 1_000, 2_000, 3_000);
        Learn(1_500, horizon: 20);
        Learn(2_500, horizon: 10);
        Learn(3_500, horizon: 30);

        Assert.Equal(horizon, Index.HorizonOf(Table, new Token(after), new Token(end)).Milliseconds);
        Assert.Equal(state, Ranges.Of(Table, new Token(after), new Token(end)));
    }

    [Fact]
    public void A_range_includes_its_last_token()
    {
        Assert.True(Index.Keeps(Table, new Token(1_000)));
        _replica.Place(0, 1_000, 2_000, 3_000);
        Assert.Equal([true, false, false, true], new long[] { 0, 1, 1_000, 1_001 }.Select(token => Index.Keeps(Table, new Token(token))));
        Assert.Equal(3, Index.StatesOf(Table).Count);
    }

    [Fact]
    public async Task A_replica_that_stays_keeps_its_horizon_through_a_move_and_a_restart()
    {
        _replica.Place(0, 1_000, 2_000, null);
        Learn(Own.Value, horizon: 20);
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        Assert.Equal((true, 20, (0, 0)), (Index.IsMoving(Table, Own), Index.HorizonOf(Table, Own).Milliseconds, Ranges.Receiving()));

        await _replica.Horizons.SettleAsync();
        await _replica.Horizons.SettleAsync();
        Assert.Equal(20, _replica.Restarted().Index.HorizonOf(Table, Own).Milliseconds);
    }

    [Fact]
    public async Task Settling_writes_only_what_has_moved()
    {
        _replica.Place(0, 1_000, 2_000, null);
        _replica.WriterIsFull = true;
        await _replica.Horizons.SettleAsync();

        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        await Assert.ThrowsAsync<IOException>(_replica.Horizons.SettleAsync);
        await _replica.Horizons.SettleAsync();
    }

    [Fact]
    public async Task A_new_replica_is_ready_once_it_is_cleared_and_has_exchanged_in_the_current_step()
    {
        _replica.SetOptions(static options => options with { MaxTimeToLiveSeconds = 3_600 });
        Join();
        Assert.Equal((false, (3, 3)), (Index.Keeps(Table, Own), Ranges.Receiving()));
        Assert.Empty(Index.StatesOf(Table));
        Assert.Empty(Index.Timed());
        Assert.Equal(3, Ranges.Held().Count(static range => range.State != RangeState.Complete));

        await OpenAsync();
        Assert.Equal((RangeState.Filling, (3, 3), 3), (Ranges.Of(Table, Own), Ranges.Receiving(), Index.Timed().Count));

        // These exchanges count although the node has only just started, since it has acknowledged no write in the range.
        await _replica.ExchangeAsync(Own.Value, Second, Third);
        Assert.Equal((RangeState.Complete, (3, 2)), (Ranges.Of(Table, Own), Ranges.Receiving()));
        Assert.Equal(2, Ranges.Held().Count(static range => range.State != RangeState.Complete));

        _replica.Step(RingMove.Join);
        Assert.Equal((RangeState.Complete, (3, 3)), (Ranges.Of(Table, Own), Ranges.Receiving()));
        await _replica.ExchangeAsync(Own.Value, Second, Third);
        Assert.Equal((3, 2), Ranges.Receiving());
    }

    [Fact]
    public void State_from_an_earlier_time_as_a_replica_does_not_open_a_range()
    {
        _replica.Place(0, 1_000, 2_000, null);
        Learn(500, horizon: 20);
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        _replica.Step(RingMove.Join);
        _replica.Step(RingMove.Finish);
        _replica.BeginMove(700, 1_000, 2_000, 3_000);

        Assert.Contains(Self, _replica.GroupAt(500).Joining);
        Assert.False(Index.Keeps(Table, new Token(500)));
    }

    [Theory]
    [InlineData("a horizon")]
    [InlineData("an accepted loss")]
    public async Task A_new_range_that_is_not_cleared_yet_is_not_opened_by(string cause)
    {
        Join();
        if (cause == "a horizon")
        {
            Learn(Own.Value, horizon: 20);
        }
        else
        {
            await _replica.Horizons.Exchanges.AcceptLossAsync(Second);
        }

        Assert.False(_replica.Restarted().Index.Keeps(Table, Own));
    }

    [Fact]
    public void A_table_that_is_created_during_a_join_needs_no_copy()
    {
        Join();
        Assert.Equal(RangeState.Complete, Ranges.Of(_replica.AddTable(), Own));
    }

    [Fact]
    public void Ranges_that_are_held_back_are_not_waited_for()
    {
        Join();
        _replica.Commit(new HoldRangesBack(_replica.Current.Ring.Epoch, [Second]));
        Assert.True(_replica.GroupAt(Own.Value).IsHeldBack);
        Assert.InRange(Ranges.Receiving().All, 0, 2);
    }

    [Fact]
    public async Task A_new_replica_whose_sources_are_all_gone_waits_for_none_and_has_lost_the_range()
    {
        Join();
        await OpenAsync();
        _replica.Change(static metadata => metadata with { Ring = metadata.Ring with { Gone = [Second, Third, Fourth] } });
        await _replica.Horizons.SettleAsync();
        Assert.Equal(RangeState.Lost, Ranges.Of(Table, Own));
    }

    [Theory]
    [InlineData(true, RangeState.Recovering)]
    [InlineData(false, RangeState.Complete)]
    public void A_state_that_is_lost_among_too_many_moves_counts_as_lost_writes(bool hadState, RangeState state)
    {
        _replica.Place(0, 1_000, 2_000, null);
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
        Learn(Own.Value, horizon: hadState ? 20 : 0);
        for (var i = 0; i < Tenure.BeforeMax; i++)
        {
            _replica.Step(RingMove.Cancel);
            _replica.BeginMove(0, 1_000, 2_000, 3_000);
        }

        Assert.Equal(state, Ranges.Of(Table, Own));
    }

    [Fact]
    public void A_state_is_also_lost_if_a_range_that_has_not_moved_still_has_its_name()
    {
        _replica.Place(0, 1_000, 2_000, null);
        Learn(Own.Value, horizon: 20);
        for (var i = 0; i < Tenure.BeforeMax; i++)
        {
            _replica.BeginMove(0, 1_000, 2_000, 3_000);
            _replica.Step(RingMove.Cancel);
        }

        Assert.Equal(RangeState.Recovering, Ranges.Of(Table, Own));
    }

    [Fact]
    public void A_table_that_was_created_after_the_last_move_has_lost_no_state()
    {
        _replica.Place(0, 1_000, 2_000, null);
        for (var i = 0; i < Tenure.BeforeMax; i++)
        {
            _replica.BeginMove(0, 1_000, 2_000, 3_000);
            _replica.Step(RingMove.Cancel);
        }

        var (table, unmoved) = (_replica.AddTable(), new Token(4_000));
        Assert.Equal(Tenure.First, _replica.GroupAt(unmoved.Value).Tenure);
        _replica.Horizons.Exchanges.Learn(table, unmoved, new CreationTime(20), Epoch.Zero);

        Assert.Equal(RangeState.Complete, _replica.RangesOf(_replica.Restarted()).Of(table, Own));
    }

    [Theory]
    [InlineData("sole replica")]
    [InlineData("no replica")]
    public async Task Without_a_peer_to_compare_with_a_loss_also_concerns_tables_learned_later(string role)
    {
        _replica.ChangeKeyspace(keyspace => keyspace with { Replication = new SimpleStrategy(role == "sole replica" ? 1 : 3) });
        _replica.Place(role == "sole replica" ? 0 : null, 1_000, 2_000, 3_000);
        await _replica.Horizons.RecordDataLossAsync(1_000);
        Assert.Equal(0, Ranges.Recovering);

        _replica.Place(0, 1_000, 2_000, 3_000);
        Assert.Equal(RangeState.Recovering, Ranges.Of(_replica.AddTable(copies: 3), Own));
    }

    [Fact]
    public async Task Once_the_metadata_is_current_a_loss_concerns_the_older_tables_and_only_those()
    {
        var older = _replica.AddTable(copies: 1);
        await _replica.Horizons.RecordDataLossAsync(1_000);
        _replica.Time.Advance(TimeSpan.FromSeconds(5));
        await _replica.ExchangeAsync(0, Second, Third);
        _replica.Horizons.SpareNewTables();
        var newer = _replica.AddTable();
        Assert.Equal(0, Ranges.Recovering);
        _replica.AddTable();
        Assert.Equal(0, Ranges.Recovering);

        var again = _replica.Restarted().Index;
        Assert.Equal((1_000, 0), (again.IncarnationOf(older, new Token(0)), again.IncarnationOf(newer, new Token(0))));
    }

    private void Learn(long token, long horizon) =>
        _replica.Horizons.Exchanges.Learn(Table, new Token(token), new CreationTime(horizon), Epoch.Zero);

    private void Join()
    {
        _replica.Place(null, 1_000, 2_000, 3_000);
        _replica.BeginMove(0, 1_000, 2_000, 3_000);
    }

    private async Task OpenAsync()
    {
        foreach (var entry in Index.All().Where(static entry => entry.IsMember))
        {
            await Index.OpenAsync(entry);
        }

        await _replica.Horizons.SettleAsync();
    }
}
