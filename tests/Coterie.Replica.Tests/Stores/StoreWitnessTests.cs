using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.Stores.StoreFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests what a node stores as a witness, and what its answers say about its own store.</summary>
public sealed class StoreWitnessTests : IDisposable
{
    private readonly StoreFixture _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_start_is_written_once_and_confirmed_only_when_it_is_durable()
    {
        _node.StartAndServe();
        _node.Replica.Hold = true;
        var (first, repeated, question) = (_node.Ask(Second, PeerPosition), _node.Ask(Second, PeerPosition), _node.Ask(Third));
        Assert.Null(first.Status ?? repeated.Status);
        Assert.Equal(ReplyStatus.Ok, question.Status);

        _node.Run(() => _node.Replica.Complete(Assert.Single(_node.Replica.Held)));
        Assert.Equal((PeerPosition, PeerPosition), (first.Answer.Remembered, repeated.Answer.Remembered));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(11, false)]
    public void Nothing_is_written_below_the_format_level_or_for_a_stranger(int level, bool isMember)
    {
        _node.Change(now => now with { FormatLevel = new FormatLevel((ushort)level) });
        _node.StartAndServe();
        _node.Replica.Hold = true;
        var reply = _node.Ask(isMember ? Second : TestRing.Fourth, PeerPosition);
        Assert.Empty(_node.Replica.Held);
        Assert.Equal(StorePosition.None, reply.Answer.Remembered);
    }

    [Fact]
    public void A_count_from_a_heartbeat_survives_a_restart_after_fifteen_seconds()
    {
        var later = PeerPosition with { Progress = PeerPosition.Progress with { Count = 900 } };
        _node.StartAndServe();
        Assert.True(_node.Ask(Second, PeerPosition).Answer.HasRunSince);
        _node.Witness.Hear(Second, later.Progress);
        _node.Pass(15_000);
        Assert.Equal(later, _node.Store.ReadPeers().Of(Second).Remembered);

        _node.Start();
        var answer = _node.Ask(Second).Answer;
        Assert.Equal((later, false), (answer.Remembered, answer.HasRunSince));
    }

    [Theory]
    [InlineData(StoreHoldKind.Old, ReplyStatus.Overloaded)]
    [InlineData(StoreHoldKind.Abandoned, ReplyStatus.Overloaded)]
    [InlineData(StoreHoldKind.Disputed, ReplyStatus.Ok)]
    public void An_old_or_abandoned_store_gives_no_testimony(StoreHoldKind kind, ReplyStatus status)
    {
        _node.Peers[Second].Answer = Accusation with { IsInDoubt = kind != StoreHoldKind.Old };
        _node.Start();
        if (kind == StoreHoldKind.Abandoned)
        {
            _node.Meet(Second, TimelineConflict.MissedRollback);
        }

        Assert.Equal(kind, _node.Watch.Hold?.Kind);
        Assert.Equal(status, _node.Ask(Third).Status);
    }

    [Fact]
    public void A_store_is_in_doubt_for_a_peer_that_has_not_checked_it()
    {
        _node.Peers[Third].Status = ReplyStatus.Unreachable;
        _node.StartAndServe();
        var (second, third) = (_node.Ask(Second).Answer, _node.Ask(Third).Answer);
        Assert.Equal((false, false, true, true), (second.IsInDoubt, second.IsChecking, third.IsInDoubt, third.IsChecking));
    }

    [Fact]
    public void A_store_is_sound_only_if_it_has_its_data_and_has_passed_the_check_of_the_same_witness()
    {
        _node.Peers[Third].Status = ReplyStatus.Unreachable;
        _node.StartAndServe();
        Assert.Equal((true, false, false), (IsSound(Second), IsSound(Third), IsSound(default)));

        _node.HasItsData = false;
        Assert.False(IsSound(Second));

        bool IsSound(NodeId foundOldBy) => _node.Ask(Second, foundOldBy: foundOldBy).Answer.IsSound;
    }

    [Fact]
    public void An_accused_store_that_serves_can_neither_prove_another_old_nor_refill_it()
    {
        _node.StartAndServe();
        _node.Peers[Third].Answer = Accusation with { IsInDoubt = true };
        _node.Greet(Third);
        Assert.Equal((true, true, false), OwnState());
    }

    [Fact]
    public void A_held_store_without_accusers_can_neither_support_another_nor_prove_it_old_nor_refill_it()
    {
        _node.Peers[Second].Answer = _node.Peers[Third].Answer = default;
        _node.MarkPending();
        _node.StartAndServe();
        Assert.Equal((true, false, true), OwnState());

        _node.Meet(Third, TimelineConflict.LogsDiffer);
        Assert.Equal((false, true, false), OwnState());
    }

    private (bool Serves, bool IsInDoubt, bool IsSound) OwnState()
    {
        var answer = _node.Ask(Second, foundOldBy: Self).Answer;
        return (answer.Serves, answer.IsInDoubt, answer.IsSound);
    }
}
