using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Replica.Mutations;
using Coterie.Replica.Tables;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;

namespace Coterie.Replica.Tests.Deletes;

public sealed class HorizonsTests
{
    private static readonly TimeSpan Grace = TimeSpan.FromDays(10);
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(10);
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    private ReplicaGroup Group => _replica.Group;

    private static CreationTime Cut => new DeletionRules(Grace, Skew).CutOf(Now);

    [Fact]
    public async Task The_horizon_rises_with_the_last_pair()
    {
        await ExchangeAsync(Second);
        await ExchangeAsync(Third);
        Assert.Equal(0, _replica.Horizons.Index.HorizonOf(Table, new Token(5)).Milliseconds);

        // This node learns the other two replicas' cut: the time before which both have all deletions.
        var others = PairCuts.None(3).Raise(1, 2, Cut);
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, others, default);
        Assert.Equal(Cut, _replica.Horizons.Index.HorizonOf(Table, new Token(5)));
        Assert.Equal(Cut, _replica.Horizons.Index.HorizonOf(Table, Token.Minimum, new Token(long.MaxValue)));
    }

    [Fact]
    public async Task The_pair_that_holds_the_horizon_back_is_reported()
    {
        await ExchangeAsync(Second);
        Assert.Equal([new HorizonLag(Table, default, Self, Third)], _replica.Horizons.Index.Lagging());
        await ExchangeAsync(Third);
        Assert.Equal([new HorizonLag(Table, default, Second, Third)], _replica.Horizons.Index.Lagging());
        Assert.Equal(0, _replica.Ranges.Recovering);
        await _replica.Horizons.RecordDataLossAsync(1_000);
        Assert.Equal(1, _replica.Ranges.Recovering);
    }

    [Fact]
    public async Task Horizon_state_survives_a_restart()
    {
        await RaiseHorizonAsync();
        await _replica.Horizons.BeginSweepAsync(Table, Group);
        var again = _replica.Restarted();

        Assert.Equal(Cut, again.Index.HorizonOf(Table, new Token(5)));
        Assert.Equal(_replica.Horizons.Index.StateOf(Table, Group)!.ToBytes(), again.Index.StateOf(Table, Group)!.ToBytes());
        Assert.True(_replica.Refuses(RowOrigin.Write(Floored(-1), Epoch.Zero), again));
        Assert.True(_replica.Refuses(RowOrigin.ReadRepair(new CreationTime(Cut.Milliseconds - 1), Epoch.Zero), again));
        Assert.False(_replica.Refuses(RowOrigin.ReadRepair(Cut, Epoch.Zero), again));
    }

    [Fact]
    public async Task An_exchange_or_sweep_does_not_begin_unless_its_state_is_durable()
    {
        await RaiseHorizonAsync();
        _replica.WriterEndsWith = WriteResult.Failed;
        await Assert.ThrowsAsync<IOException>(() => _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, null, default));
        await Assert.ThrowsAsync<IOException>(() => _replica.Horizons.BeginSweepAsync(Table, Group));
    }

    [Fact]
    public async Task Mutations_from_below_the_floor_are_refused_whatever_this_nodes_clock_says()
    {
        // The clock of the node that drives the exchange is a minute ahead.
        const int Minute = 60_000;
        Assert.Equal(ReplyStatus.Ok, _replica.Mutate(Mutation("a", Floored(Minute - 1), (RowKey(1), Value(1, "x")))));
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, new CreationTime(Now.Milliseconds + Minute), null, default);
        Assert.Equal(ReplyStatus.Stale, _replica.Mutate(Mutation("a", Floored(Minute - 1), (RowKey(1), Value(1, "x")))));
        Assert.Equal(ReplyStatus.Ok, _replica.Mutate(Mutation("a", Floored(Minute), (RowKey(1), Value(1, "x")))));
        Assert.Equal(1, _replica.Counters.MutationsTooOld.Value);
    }

    [Theory]
    [InlineData(ExpirySweep.Early)]
    [InlineData(ExpirySweep.AfterGrace)]
    public async Task After_a_loss_old_mutations_wait_and_are_then_judged_by_the_early_horizon(ExpirySweep sweep)
    {
        _replica.SetSweep(sweep);
        await _replica.Horizons.RecordDataLossAsync(1_000);
        _replica.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal([ReplyStatus.Ok, ReplyStatus.Overloaded, ReplyStatus.Overloaded], [Write(0), Write(1), Write(3)]);

        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, PairCuts.None(3), Ago(2));
        await ExchangeAsync(Second);
        await ExchangeAsync(Third);
        Assert.Equal([ReplyStatus.Ok, ReplyStatus.Stale], [Write(1), Write(3)]);
        Assert.True(_replica.Refuses(RowOrigin.Commit(Ago(3), wasAccepted: true)));

        static CreationTime Ago(int hours) => new(Now.Milliseconds - (hours * TimeSpan.MillisecondsPerHour));

        ReplyStatus Write(int hoursAgo) => _replica.Mutate(Mutation("a", Ago(hoursAgo), (RowKey(1), Value(1, "x"))))!.Value;
    }

    [Fact]
    public async Task A_pending_proposal_holds_back_an_early_exchange()
    {
        var proposed = new CreationTime(Now.Milliseconds - TimeSpan.MillisecondsPerHour);
        var exchanges = _replica.Horizons.Exchanges;
        _replica.SetSweep(ExpirySweep.Early);
        exchanges.OldestPendingProposal = _ => proposed;
        Assert.Equal(proposed, (await exchanges.BeginAsync(Table, Group, Second, Now, null, default, isEarly: true)).Floor);
        Assert.False(await exchanges.EndAsync(Table, Group, Second, Now, isEarly: true));
    }

    [Fact]
    public void Mutations_older_than_the_grace_and_a_skew_are_refused()
    {
        _replica.Time.Advance(Grace + Skew);
        Assert.Equal(ReplyStatus.Ok, _replica.Mutate(Mutation("a", Now, (RowKey(1), Value(1, "x")))));
        _replica.Time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(ReplyStatus.Stale, _replica.Mutate(Mutation("a", Now, (RowKey(1), Value(1, "x")))));
    }

    [Fact]
    public async Task A_read_repair_from_before_a_sweep_is_refused()
    {
        await RaiseHorizonAsync();
        var before = new CreationTime(Cut.Milliseconds - 1);
        Assert.Equal(ReplyStatus.Ok, _replica.Repair(before, Mutation("a", (RowKey(1), Value(1, "x")))));

        await _replica.Horizons.BeginSweepAsync(Table, Group);
        Assert.Equal(ReplyStatus.Stale, _replica.Repair(before, Mutation("a", (RowKey(1), Value(1, "x")))));
        Assert.Equal(ReplyStatus.Ok, _replica.Repair(Cut, Mutation("a", (RowKey(1), Value(1, "x")))));
        Assert.Equal(1, _replica.Counters.RepairsRefused.Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    [InlineData(8)]
    public void An_undecodable_read_repair_is_malformed(int length)
    {
        Assert.Equal(ReplyStatus.Failed, _replica.RepairRaw(new byte[length]));
        Assert.Equal(1, _replica.Counters.Malformed.Value);
    }

    [Fact]
    public async Task Purgeable_tombstones_are_omitted_from_replies_but_still_shadow()
    {
        await RaiseHorizonAsync();
        var old = new CreationTime(Cut.Milliseconds - 1);
        _replica.Apply("a", (RowKey(1), Tombstone(5, old)), (RowKey(2), Tombstone(5, Cut)), (RowKey(3), Value(9, "x")));
        _replica.Apply("b", ([0x10], Deletion(5, old)), (RowKey(1), Value(4, "gone")));
        _replica.Apply("c", ([0x10], Deletion(0, default, hasRanges: true)), (RangeKey(1, 3), Deletion(5, old)), (RowKey(2), Value(4, "gone")), (RowKey(3), Value(4, "y")));

        Assert.Equal([2, 3], _replica.Read(Single("a", RowSlice.All)).Partitions[0].Rows.Select(row => (int)row.EntryKey.Span[1]));
        Assert.Empty(_replica.Read(Single("b", RowSlice.All)).Partitions);
        var ranged = Assert.Single(_replica.Read(Single("c", RowSlice.All)).Partitions);
        Assert.Empty(ranged.Ranges);
        Assert.Equal(3, Assert.Single(ranged.Rows).EntryKey.Span[1]);
        Assert.Equal(Cut, ReadReply.HorizonOf(_replica.ReadRaw(Request(Single("a", RowSlice.All), ReadRequestHead.Data)).Body));
    }

    [Fact]
    public async Task A_replica_that_lost_writes_refuses_reads_until_it_has_exchanged_with_all_peers()
    {
        _replica.Apply("a", (RowKey(1), Value(1, "x")));
        await _replica.Horizons.RecordDataLossAsync(1_000);
        Assert.Equal(ReplyStatus.Failed, ReadStatus());
        Assert.Equal(ReplyStatus.Ok, _replica.Apply("a", (RowKey(2), Value(1, "y"))));
        Assert.Equal(ReplyStatus.Stale, _replica.Repair(Now, Mutation("a", (RowKey(1), Value(1, "x")))));

        // A coordinator may still be waiting on a write that this node lost, so these exchanges must not count towards making the node complete.
        foreach (var peer in new[] { Second, Third })
        {
            await _replica.Horizons.Exchanges.BeginAsync(Table, Group, peer, Now, null, default);
            Assert.False(await _replica.Horizons.Exchanges.EndAsync(Table, Group, peer, Now));
        }

        Assert.Equal(PairCuts.None(3).ToArray(), _replica.Horizons.Index.StateOf(Table, Group)!.Deletes.Cuts.ToArray());
        Assert.Equal([Second, Third], _replica.Horizons.Index.StateOf(Table, Group)!.Missing(Group, Self));

        _replica.Time.Advance(TimeSpan.FromSeconds(5));
        await ExchangeAsync(Second);
        Assert.Equal([Third], _replica.Horizons.Index.StateOf(Table, Group)!.Missing(Group, Self));
        Assert.Equal(ReplyStatus.Failed, ReadStatus());
        await ExchangeAsync(Third);
        Assert.Equal(ReplyStatus.Ok, ReadStatus());
        Assert.Equal(2, _replica.Counters.ReadsIncomplete.Value);
    }

    [Fact]
    public async Task A_loss_survives_a_restart_and_spares_tables_made_later()
    {
        await _replica.Horizons.RecordDataLossAsync(1_000);
        Assert.Equal(RangeState.Recovering, _replica.Ranges.Of(Table, new Token(5)));
        Assert.Equal(RangeState.Recovering, _replica.RangesOf(_replica.Restarted()).Of(Table, new Token(5)));

        _replica.Horizons.SpareNewTables();
        _replica.Truncate();
        Assert.Equal(RangeState.Complete, _replica.Ranges.Of(new StorageId(8), new Token(5)));
    }

    [Fact]
    public async Task Each_loss_is_a_later_incarnation_whatever_the_clock_says()
    {
        await _replica.Horizons.RecordDataLossAsync(2_000);
        _replica.Time.Advance(TimeSpan.FromSeconds(5));
        await ExchangeAsync(Second);
        await _replica.Horizons.RecordDataLossAsync(1_000);
        Assert.Equal(2_001, _replica.Horizons.Index.StateOf(Table, Group)!.Deletes.Cuts.Incarnations()[0]);

        // If a peer knows a later incarnation of this node than the node itself does, the node starts a new one.
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, PairCuts.None(3).WithIncarnation(0, 3_000), default);
        var restarted = _replica.Restarted();
        await restarted.RecordDataLossAsync(1_000);
        Assert.Equal(3_002, restarted.Index.StateOf(Table, Group)!.Deletes.Cuts.Incarnations()[0]);
        Assert.Equal(RangeState.Recovering, _replica.RangesOf(restarted).Of(Table, new Token(5)));
    }

    [Fact]
    public async Task A_table_learned_before_the_metadata_is_current_is_also_incomplete()
    {
        await _replica.Horizons.RecordDataLossAsync(1_000);
        _replica.Time.Advance(TimeSpan.FromSeconds(5));
        await ExchangeAsync(Second);
        _replica.Truncate();
        Assert.Equal(RangeState.Recovering, _replica.Ranges.Of(new StorageId(8), new Token(5)));
        Assert.Equal(RangeState.Recovering, _replica.RangesOf(_replica.Restarted()).Of(new StorageId(8), new Token(5)));
    }

    [Fact]
    public async Task The_loss_of_a_permanently_gone_peers_data_can_be_accepted()
    {
        _replica.Time.Advance(TimeSpan.FromSeconds(5));
        await _replica.Horizons.RecordDataLossAsync(1_000);
        await ExchangeAsync(Second);
        Assert.Single(await _replica.Horizons.Exchanges.AcceptLossAsync(Third));
        Assert.Equal(ReplyStatus.Ok, ReadStatus());
        Assert.Empty(await _replica.Horizons.Exchanges.AcceptLossAsync(Third));
    }

    [Fact]
    public async Task A_peer_that_knew_a_later_store_of_this_node_makes_it_incomplete()
    {
        var cuts = PairCuts.None(3).WithIncarnation(0, 2_000);
        var state = await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, cuts, default);
        Assert.Equal(2_001, state.Deletes.Cuts.Incarnations()[0]);
        Assert.Equal(RangeState.Recovering, _replica.Ranges.Of(Table, new Token(5)));
    }

    [Fact]
    public async Task An_exchange_of_an_earlier_incarnation_has_no_effect()
    {
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, null, default);
        var reborn = PairCuts.None(3).WithIncarnation(2, 9);
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Third, Now, reborn, default);
        Assert.False(await _replica.Horizons.Exchanges.EndAsync(Table, Group, Second, Now));
        Assert.True(await _replica.Horizons.Exchanges.EndAsync(Table, Group, Third, Now));
        Assert.True(_replica.Refuses(RowOrigin.Exchange(Now, Epoch.Zero, incarnation: 5)));
        Assert.False(_replica.Refuses(RowOrigin.Exchange(Now, Epoch.Zero, incarnation: 0)));
    }

    [Fact]
    public async Task Both_replicas_of_a_pair_can_drive_an_exchange_at_once()
    {
        var (exchanges, later) = (_replica.Horizons.Exchanges, new CreationTime(Now.Milliseconds + 1));
        await exchanges.BeginAsync(Table, Group, Second, Now, null, default, isDriver: true);
        await exchanges.BeginAsync(Table, Group, Second, later, null, default, isDriver: false);

        Assert.True(await exchanges.EndAsync(Table, Group, Second, Now, isDriver: true));
        Assert.True(await exchanges.EndAsync(Table, Group, Second, later, isDriver: false));
    }

    [Fact]
    public async Task States_of_dead_tables_are_removed()
    {
        await RaiseHorizonAsync();
        var before = _replica.Current;
        _replica.Truncate();
        await _replica.Horizons.ForgetDeadTablesAsync();
        await Assert.ThrowsAsync<MalformedDataException>(() => _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, null, default));

        // Only metadata that has the table can show whether its state is still stored.
        _replica.Change(_ => before);
        Assert.Equal(0, _replica.Restarted().Index.HorizonOf(Table, new Token(5)).Milliseconds);
    }

    [Fact]
    public void A_damaged_state_is_malformed()
    {
        var good = GroupState.Fresh([Self, Second, Third]).ToBytes();
        Assert.Equal(good, GroupState.Read(good).ToBytes());
        for (var length = 0; length < good.Length; length++)
        {
            Assert.Throws<MalformedDataException>(() => GroupState.Read(good.AsSpan(0, length)));
        }
    }

    private static CreationTime Floored(long more) => new(new DeletionRules(Grace, Skew).FloorOf(Now).Milliseconds + more);

    private ReplyStatus ReadStatus() => _replica.ReadRaw(Request(Single("a", RowSlice.All), ReadRequestHead.Data)).Status;

    private async Task RaiseHorizonAsync()
    {
        await ExchangeAsync(Second);
        await ExchangeAsync(Third);
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, Second, Now, PairCuts.None(3).Raise(1, 2, Cut), default);
    }

    private async Task ExchangeAsync(NodeId peer)
    {
        await _replica.Horizons.Exchanges.BeginAsync(Table, Group, peer, Now, null, default);
        Assert.True(await _replica.Horizons.Exchanges.EndAsync(Table, Group, peer, Now));
    }
}
