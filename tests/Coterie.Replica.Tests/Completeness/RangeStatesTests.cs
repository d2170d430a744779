using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Schema;
using Coterie.Model.Wire;
using Coterie.Replica.Completeness;
using Coterie.Replica.Deletes;
using Coterie.Replica.Tables;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Completeness;

/// <summary>The state of a leaderless range after each kind of history, at format level 12 and at the newest one.</summary>
public sealed class RangeStatesTests
{
    private const RangeState Complete = RangeState.Complete, Recovering = RangeState.Recovering, Lost = RangeState.Lost;
    private const CopyDoubts Empty = CopyDoubts.NoSurvivor | CopyDoubts.Emptied;

    private static readonly Token Own = new(1_500);

    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    [Theory]
    [InlineData("none", 3, null, Complete, Complete)]
    [InlineData("none", 1, null, Complete, Complete)]
    [InlineData("latest writes", 3, null, Recovering, Recovering)]
    [InlineData("latest writes", 1, null, Complete, Complete)]
    [InlineData("latest writes", 3, new[] { CopyDoubts.None }, Recovering, Recovering)]
    [InlineData("latest writes", 3, new[] { CopyDoubts.None, CopyDoubts.None }, Complete, Complete)]
    [InlineData("latest writes", 3, new[] { Empty, Empty }, Complete, Complete)]
    [InlineData("store", 3, null, Recovering, Recovering)]
    [InlineData("store", 1, null, Complete, Lost)]
    [InlineData("store", 3, new[] { CopyDoubts.None }, Recovering, Recovering)]
    [InlineData("store", 3, new[] { Empty }, Recovering, Recovering)]
    [InlineData("store", 3, new[] { Empty, CopyDoubts.None }, Complete, Complete)]
    [InlineData("store", 3, new[] { Empty, CopyDoubts.Damaged }, Complete, Complete)]
    [InlineData("store", 3, new[] { Empty, Empty }, Complete, Lost)]
    public async Task The_state_follows_from_the_loss_and_from_the_peers_that_were_compared(
        string loss, int copies, CopyDoubts[]? peers, RangeState atLevel12, RangeState now)
    {
        Assert.Equal(atLevel12, await StateAfterAsync(new() { IsBootstrapped = true }, new FormatLevel(12)));
        Assert.Equal(now, await StateAfterAsync(_replica, FormatLevel.Newest));

        async Task<RangeState> StateAfterAsync(ReplicaFixture replica, FormatLevel level)
        {
            replica.ChangeKeyspace(keyspace => keyspace with { Replication = new SimpleStrategy(copies) });
            replica.Place(2_000, 3_000, 4_000, null);
            replica.Change(metadata => metadata with { FormatLevel = level });
            await (loss == "store" ? Horizons.RecordStoreLossAsync(replica.Engine, replica, 1_000, level)
                : loss == "none" ? Task.CompletedTask
                : replica.Horizons.RecordDataLossAsync(1_000));
            var started = replica.Restarted();
            replica.Time.Advance(new HorizonsOptions().WritesWaitedFor);
            foreach (var (peer, doubts) in new[] { Second, Third }.Zip(peers ?? []))
            {
                var group = replica.GroupAt(Own.Value);
                var told = level == FormatLevel.Newest ? doubts : CopyDoubts.None;
                await started.Exchanges.BeginAsync(Table, group, peer, Now, null, default, peerDoubts: told);
                Assert.True(await started.Exchanges.EndAsync(Table, group, peer, Now));
            }

            var state = replica.RangesOf(started).Of(Table, Own);
            Assert.Equal(state, replica.RangesOf(replica.Restarted()).Of(Table, Own));
            return state;
        }
    }

    [Fact]
    public void A_range_that_was_served_without_a_record_stays_complete_when_the_level_rises()
    {
        _replica.Change(static metadata => metadata with { FormatLevel = new FormatLevel(12) });
        Assert.Equal(Complete, _replica.Ranges.Of(Table, Own));

        _replica.Change(static metadata => metadata with { FormatLevel = FormatLevel.Newest });

        Assert.Equal(Complete, _replica.Ranges.Of(Table, Own));
        Assert.Equal(Complete, _replica.RangesOf(_replica.Restarted()).Of(Table, Own));
    }

    [Theory]
    [InlineData(12, 13, Complete)]
    [InlineData(13, 12, Lost)]
    public async Task The_level_at_which_the_store_was_lost_counts_and_not_that_of_the_metadata(ushort lostAt, ushort now, RangeState state)
    {
        _replica.ChangeKeyspace(static keyspace => keyspace with { Replication = new SimpleStrategy(1) });
        _replica.Place(2_000, 3_000, 4_000, null);
        _replica.Change(metadata => metadata with { FormatLevel = new FormatLevel(now) });

        await Horizons.RecordStoreLossAsync(_replica.Engine, _replica, 1_000, new FormatLevel(lostAt));

        Assert.Equal(state, _replica.RangesOf(_replica.Restarted()).Of(Table, Own));
    }

    [Fact]
    public void An_unknown_table_and_a_range_of_other_nodes_are_absent()
    {
        _replica.Place(0, 1_000, 2_000, 3_000);

        Assert.Equal(RangeState.Absent, _replica.Ranges.Of(new StorageId(99), Own));
        Assert.Equal(RangeState.Absent, _replica.Ranges.Of(Table, new Token(500)));
    }

    [Fact]
    public void Only_a_complete_range_is_read() => Assert.Equal(
        [Complete], Enum.GetValues<RangeState>().Where(static state => RangeStates.AnswerTo(state) == ReplyStatus.Ok));

    [Fact]
    public void The_state_of_an_emptied_copy_is_read_back_and_no_prefix_of_it_is()
    {
        var state = GroupState.Fresh([Self, Second, Third]).Emptied(_replica.Group, Self, incarnation: 7);
        var bytes = state.ToBytes();

        var read = GroupState.Read(bytes);

        Assert.Equal((3, Empty), (bytes[0], read.DoubtsOf(Self)));
        Assert.Equal(bytes, read.ToBytes());
        Assert.All(Enumerable.Range(0, bytes.Length), length =>
            Assert.Throws<MalformedDataException>(() => GroupState.Read(bytes.AsSpan(0, length))));
    }
}
