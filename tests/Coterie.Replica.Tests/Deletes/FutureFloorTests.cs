using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>A replica adopts no floor, cut or horizon from the future, and a reset removes those that it has.</summary>
public sealed class FutureFloorTests
{
    private static readonly TimeSpan Jump = TimeSpan.FromDays(30);
    private static readonly CreationTime Future = new(Now.Milliseconds + (long)Jump.TotalMilliseconds);
    private static readonly CreationTime Past = new(Now.Milliseconds - 60_000);
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    private HorizonIndex Index => _replica.Horizons.Index;

    [Fact]
    public async Task A_floor_cut_or_horizon_from_the_future_is_refused()
    {
        await Assert.ThrowsAsync<ExchangeRefusedException>(() => BeginAsync(Future));
        await Assert.ThrowsAsync<ExchangeRefusedException>(() => BeginAsync(Now, cut: Future));
        await Assert.ThrowsAsync<ExchangeRefusedException>(() => BeginAsync(Now, horizon: Future));
        _replica.Horizons.Exchanges.Learn(Table, new Token(5), Future, Epoch.Zero);

        Assert.Equal(GroupDeletes.Of(3), Index.StateOf(Table, _replica.Group)!.Deletes);
        Assert.Equal(ReplyStatus.Ok, Write(Now));
    }

    [Fact]
    public async Task A_reset_admits_the_present_but_neither_the_past_nor_the_future()
    {
        await JumpAsync();
        Assert.Equal((ReplyStatus.Stale, 1), (Write(Now), Index.FloorsAhead));

        _replica.ResetFloors(Now);
        Assert.Equal((ReplyStatus.Ok, 0), (Write(Now), Index.FloorsAhead));
        Assert.Equal((ReplyStatus.Stale, ReplyStatus.Stale), (Write(Past), Write(Future)));
        Assert.True(_replica.Refuses(RowOrigin.Commit(Past, wasAccepted: true)));
        Assert.Equal(GroupDeletes.Of(3), _replica.Restarted().Index.StateOf(Table, _replica.Group)!.Deletes);
    }

    [Fact]
    public async Task A_reset_does_not_raise_a_correct_floor()
    {
        await BeginAsync(Now);
        _replica.ResetFloors(Now);
        Assert.Equal(ReplyStatus.Ok, Write(Past));
        Assert.False(_replica.Refuses(RowOrigin.Commit(Past, wasAccepted: true)));
    }

    [Fact]
    public void Without_a_reset_a_mutation_from_the_future_is_taken() => Assert.Equal(ReplyStatus.Ok, Write(Future));

    [Fact]
    public async Task A_refusal_names_a_floor_in_the_future_only_if_that_is_its_cause()
    {
        Assert.Equal((ReplyStatus.Stale, false), (Write(default), StaleWrite.IsFloorAhead(_replica.LastBody)));
        await JumpAsync();
        Assert.Equal((ReplyStatus.Stale, true), (Write(Now), StaleWrite.IsFloorAhead(_replica.LastBody)));

        _replica.Change(static metadata => metadata with { Ring = metadata.Ring with { LeastPlaced = new Epoch(1) } });
        Assert.Equal(ReplyStatus.Moved, _replica.Apply("a", (RowKey(1), Value(1, "x"))));
        Assert.Empty(_replica.LastBody!);
    }

    [Fact]
    public async Task Exchanges_sweeps_and_repairs_from_before_a_reset_are_refused()
    {
        await JumpAsync();
        var sweep = new HorizonRule(_replica.Horizons, Table, _replica.Group);
        Assert.True(sweep.Holds);
        _replica.ResetFloors(Now);

        Assert.False(sweep.Holds);
        Assert.False(await _replica.Horizons.Exchanges.EndAsync(Table, _replica.Group, Second, Future));
        await Assert.ThrowsAsync<ExchangeRefusedException>(() => BeginAsync(Now, horizon: Past));
        _replica.Horizons.Exchanges.Learn(Table, new Token(5), Past, Epoch.Zero);
        Assert.Equal(default, _replica.Horizon);
        Assert.Equal(ReplyStatus.Moved, _replica.Repair(Future, Mutation("a", (RowKey(1), Value(1, "x")))));
    }

    [Fact]
    public async Task A_restart_does_not_apply_a_reset_again()
    {
        _replica.ResetFloors(Now);
        _replica.Time.Advance(Jump);
        var state = await BeginAsync(Future, horizon: Now, epoch: _replica.Current.Epoch);

        var again = _replica.Restarted().Index.StateOf(Table, _replica.Group)!;
        Assert.Equal((state.Floor, Now), (again.Floor, again.Deletes.Horizon));
    }

    private ReplyStatus? Write(CreationTime created) =>
        _replica.Mutate(Mutation("a", created, (RowKey(1), Value(1, "x"))), Verb.Replay, _replica.Current.Epoch);

    private Task<GroupState> BeginAsync(
        CreationTime begun, CreationTime cut = default, CreationTime horizon = default, Epoch epoch = default) =>
        _replica.Horizons.Exchanges.BeginAsync(Table, _replica.Group, Second, begun, PairCuts.None(3).Raise(1, 2, cut), horizon, epoch);

    /// <summary>Exchanges and sweeps while all clocks are ahead, and then corrects them.</summary>
    private async Task JumpAsync()
    {
        var now = _replica.Time.GetUtcNow();
        _replica.Time.AdjustTime(now + Jump);
        await _replica.RaiseHorizonAsync(Future);
        await _replica.Horizons.BeginSweepAsync(Table, _replica.Group);
        _replica.Time.AdjustTime(now);
    }
}
