using Coterie.Cluster.Clocks;
using Coterie.Model;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Microsoft.Extensions.Logging.Abstractions;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests how far exchanges and time move floors, cuts and horizons.</summary>
public sealed class ExchangeLedgerTests
{
    private static readonly DeletionRules Rules = new(TimeSpan.FromDays(10), TimeSpan.FromMinutes(10));
    private static readonly CreationTime HourAgo = new(Now.Milliseconds - TimeSpan.MillisecondsPerHour);
    private static readonly Token Any = new(5);
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    private ExchangeLedger Exchanges => _replica.Horizons.Exchanges;

    private HorizonIndex Index => _replica.Horizons.Index;

    [Fact]
    public async Task The_cut_of_an_ordinary_exchange_lags_by_the_grace_period_whatever_is_pending_since()
    {
        Exchanges.OldestPendingProposal = static _ => HourAgo;
        await _replica.ExchangeAsync(0, Second);

        var state = Index.StateOf(Table, _replica.Group)!;
        Assert.Equal((Rules.FloorOf(Now), Rules.CutOf(Now)), (state.Floor, state.Deletes.Cuts.Of(0, 1)));
    }

    [Fact]
    public async Task Only_the_latest_exchange_can_end_and_a_new_table_does_not_disturb_it()
    {
        await BeginAsync(HourAgo);
        await BeginAsync(Now);
        _replica.AddTable();

        Assert.False(await Exchanges.EndAsync(Table, _replica.Group, Second, HourAgo));
        Assert.True(await Exchanges.EndAsync(Table, _replica.Group, Second, Now));
    }

    [Fact]
    public async Task An_early_horizon_does_not_raise_the_floor()
    {
        _replica.SetSweep(ExpirySweep.Early);
        Assert.Equal(Rules.FloorOf(Now), (await Exchanges.BeginAsync(Table, _replica.Group, Second, Now, PairCuts.None(3), HourAgo)).Floor);
    }

    [Fact]
    public Task Cuts_of_another_group_are_malformed() => Assert.ThrowsAsync<MalformedDataException>(
        () => Exchanges.BeginAsync(Table, _replica.Group, Second, Now, PairCuts.None(2), default));

    [Fact]
    public async Task An_exchange_that_a_reset_of_floors_overtakes_stores_nothing()
    {
        // The ledger asks for pending proposals after it has checked the epoch.
        Exchanges.OldestPendingProposal = _ =>
        {
            _replica.ResetFloors(Now);
            Assert.Equal(default, _replica.Horizon);
            return null;
        };

        await Assert.ThrowsAsync<IOException>(() => BeginAsync(Now));
    }

    [Fact]
    public async Task A_horizon_that_does_not_rise_is_not_written_again()
    {
        _replica.SetOptions(static options => options with { MaxTimeToLiveSeconds = 3_600 });
        await AdvanceAsync(Now);
        await _replica.Horizons.BeginSweepAsync(Table, _replica.Group);
        _replica.Hold = true;

        Exchanges.Learn(Table, Any, _replica.Horizon, Epoch.Zero);
        _ = _replica.Horizons.BeginSweepAsync(Table, _replica.Group);
        _ = AdvanceAsync(Now);

        Assert.Empty(_replica.Held);
    }

    [Theory]
    [InlineData(1, true, false)]
    [InlineData(1, false, true)]
    [InlineData(4, true, true)]
    public async Task An_exchange_with_a_live_peer_holds_a_timed_horizon_back_for_some_hours(int hours, bool isAlive, bool advances)
    {
        _replica.SetOptions(static options => options with { MaxTimeToLiveSeconds = 3_600 });
        await AdvanceAsync(new CreationTime(Now.Milliseconds - (hours * TimeSpan.MillisecondsPerHour)));
        var before = _replica.Horizon;
        await BeginAsync(Now);

        await _replica.Horizons.AdvanceByTimeAsync(Table, _replica.Group, Now, _ => isAlive);

        Assert.Equal(advances, _replica.Horizon != before);
    }

    [Fact]
    public async Task A_clock_that_no_peer_has_confirmed_moves_no_horizon()
    {
        _replica.SetOptions(static options => options with { MaxTimeToLiveSeconds = 3_600 });
        var clock = new ClusterClock(_replica.Time, TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(10));
        await using var sweeps = new Sweeps(null!, clock, NullLogger<Sweeps>.Instance);
        sweeps.Hold(TimeSpan.FromDays(1));
        var liveness = _replica.ClusterWith(down: []).Liveness;
        await using var timed = new TimedSweeps(_replica.Horizons, sweeps, clock, liveness, NullLogger<TimedSweeps>.Instance);
        timed.Start(clock, static error => Assert.Fail(error.ToString()));

        _replica.Time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(default, _replica.Horizon);
    }

    [Theory]
    [InlineData(0, 1, false)]
    [InlineData(3_600, 1, true)]
    [InlineData(3_600, 1_000, false)]
    public async Task A_replica_is_complete_up_to_its_exchanges_or_a_later_timed_horizon(int maxTtl, int hoursAgo, bool isHorizon)
    {
        _replica.SetOptions(options => options with { MaxTimeToLiveSeconds = maxTtl });
        Assert.Equal(default, Index.CompleteBefore(Table, Any));
        await _replica.ExchangeAsync(0, Second, Third);
        var horizon = new CreationTime(Now.Milliseconds - (hoursAgo * TimeSpan.MillisecondsPerHour));
        Exchanges.Learn(Table, Any, horizon, Epoch.Zero);

        Assert.Equal(isHorizon ? horizon : Rules.FloorOf(Now), Index.CompleteBefore(Table, Any));
    }

    [Fact]
    public void A_sole_replica_is_complete_up_to_the_age_at_which_it_refuses_writes() =>
        Assert.Equal(Rules.FloorOf(Now), Index.CompleteBefore(_replica.AddTable(copies: 1), new Token(0)));

    [Fact]
    public void Time_moves_no_horizon_of_an_ordinary_table_and_a_leader_based_one_has_none()
    {
        Assert.Empty(Index.Timed());
        _replica.ChangeKeyspace(static keyspace => keyspace with { Consistency = KeyspaceConsistency.Global });
        Assert.Empty(Index.All());
    }

    [Fact]
    public async Task The_state_of_a_live_table_is_not_forgotten_with_the_dead_ones()
    {
        await _replica.RaiseHorizonAsync(Now);
        await _replica.Horizons.ForgetDeadTablesAsync();
        Assert.Equal(Rules.CutOf(Now), _replica.Restarted().Index.HorizonOf(Table, Any));
    }

    private Task<GroupState> BeginAsync(CreationTime at) => Exchanges.BeginAsync(Table, _replica.Group, Second, at, null, default);

    private Task<GroupState?> AdvanceAsync(CreationTime now) =>
        _replica.Horizons.AdvanceByTimeAsync(Table, _replica.Group, now, static _ => false);
}
