using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.Stores.StoreFixture;
using static Coterie.Replica.Tests.TestRing;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests what <see cref="OldStoreWatch"/> lets a node do while it asks its witnesses, and how often it asks them.</summary>
public sealed class StartCheckTests : IDisposable
{
    private readonly StoreFixture _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void No_data_passes_in_the_first_round_and_then_only_to_witnesses_that_have_answered()
    {
        _node.Peers[Third].Status = null;
        _node.Start();
        Assert.Equal((false, false, false), (_node.MaySend(Self), _node.MaySend(Second), _node.FirstRound.IsCompleted));

        _node.Reply(Third, ReplyStatus.Timeout);
        Assert.Equal((true, true, true), (_node.MaySend(Self), _node.MaySend(Second), _node.FirstRound.IsCompleted));
        Assert.False(_node.MaySend(Third));

        _node.Peers[Third].Status = ReplyStatus.Ok;
        _node.Pass(500);
        Assert.True(_node.MaySend(Third));
    }

    [Fact]
    public void A_member_from_later_metadata_is_asked_before_any_data_passes()
    {
        _node.StartAndServe();
        _node.Peers[Fourth].Status = null;
        _node.Change(static now => now with { Nodes = now.Nodes.Add(Fourth, now.Nodes[Third] with { Id = Fourth, Tokens = [] }) });
        Assert.Equal((true, false), (_node.MaySend(Third), _node.MaySend(Fourth)));

        _node.Reply(Fourth);
        Assert.True(_node.MaySend(Fourth));
    }

    [Theory]
    [InlineData(10, ReplyStatus.Failed, true)]
    [InlineData(10, ReplyStatus.Overloaded, true)]
    [InlineData(10, ReplyStatus.Timeout, false)]
    [InlineData(11, ReplyStatus.Failed, false)]
    [InlineData(11, ReplyStatus.Overloaded, false)]
    public void A_refusal_counts_as_an_answer_only_if_the_witness_may_not_know_the_request(int level, ReplyStatus status, bool counts)
    {
        _node.Change(now => now with { FormatLevel = new FormatLevel((ushort)level) });
        _node.Peers[Third].Status = status;
        _node.Start();
        Assert.Equal(counts, _node.MaySend(Third));
    }

    [Fact]
    public void A_process_that_may_be_a_duplicate_has_no_start_recorded_and_does_not_claim_to_serve()
    {
        _node.Start();
        _node.Pass(1_000);
        Assert.Equal((StorePosition.None, false), (_node.Peers[Second].Answer.Remembered, _node.Ask(Second).Answer.Serves));

        Assert.True(_node.RecordStart().IsCompletedSuccessfully);
        Assert.Equal((_node.Store.Position, true), (_node.Peers[Second].Answer.Remembered, _node.Ask(Second).Answer.Serves));
    }

    [Fact]
    public void A_start_is_recorded_as_soon_as_the_format_level_allows_it()
    {
        _node.Change(static now => now with { FormatLevel = new FormatLevel(10) });
        _node.StartAndServe();
        Assert.Equal(StorePosition.None, _node.Peers[Second].Answer.Remembered);

        _node.Change(static now => now with { FormatLevel = StorePosition.Since });
        Assert.Equal(_node.Store.Position, _node.Peers[Second].Answer.Remembered);
    }

    [Fact]
    public void A_witness_that_has_lost_its_store_records_the_start_again()
    {
        _node.StartAndServe();
        _node.Peers[Second].Answer = default;
        _node.Greet(Second);
        Assert.Equal(_node.Store.Position, _node.Peers[Second].Answer.Remembered);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public void A_start_waits_two_timeouts_for_a_witness_that_does_not_record_it_or_is_checking(bool isChecking, int laterRequests)
    {
        (_node.Peers[Second].Records, _node.Peers[Second].Answer) = (isChecking, new() { IsChecking = isChecking });
        _node.Start();
        var started = _node.RecordStart();
        Assert.Equal(5, RequestsTo(Second, milliseconds: 100));
        _node.Pass(3_800);
        Assert.False(started.IsCompleted);

        _node.Pass(200);
        Assert.True(started.IsCompletedSuccessfully);
        Assert.Equal(laterRequests, RequestsTo(Second, milliseconds: 1_000));
    }

    [Fact]
    public void A_start_never_ends_before_the_first_round()
    {
        _node.Peers[Third].Status = null;
        _node.Start();
        var started = _node.RecordStart();
        _node.Pass(5_000);
        _node.Greet(Second);
        Assert.False(started.IsCompleted);

        _node.Reply(Third, ReplyStatus.Timeout);
        Assert.True(started.IsCompletedSuccessfully);
    }

    [Fact]
    public void A_witness_that_is_down_is_asked_twice_a_second_even_while_the_start_waits()
    {
        (_node.Peers[Second].Records, _node.Peers[Third].Status) = (false, ReplyStatus.Unreachable);
        _node.Start();
        Assert.False(_node.RecordStart().IsCompleted);
        Assert.Equal(2, RequestsTo(Third, milliseconds: 1_000));
    }

    [Fact]
    public void A_witness_is_asked_at_once_when_it_shows_that_it_is_up()
    {
        var third = _node.Peers[Third];
        third.Status = ReplyStatus.Unreachable;
        _node.Start();
        _node.Run(() => _node.Peers.ReportLiveness(Third, isAlive: false));
        Assert.Equal(1, third.Requests);

        _node.Run(() => _node.Peers.ReportLiveness(Third, isAlive: true));
        Assert.Equal(2, third.Requests);
        _node.Greet(Third);
        Assert.Equal(3, third.Requests);
        _node.Ask(Third);
        Assert.Equal(4, third.Requests);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 50)]
    public void An_accuser_is_asked_often_only_while_it_checks_its_own_store(bool isChecking, int requests)
    {
        _node.Peers[Second].Answer = Accusation with { IsInDoubt = true, IsChecking = isChecking };
        _node.Start();
        Assert.Equal(requests, RequestsTo(Second, milliseconds: 1_000));
    }

    [Fact]
    public void A_dispute_does_not_flood_the_witnesses_with_requests()
    {
        _node.Peers[Second].Answer = Accusation with { IsInDoubt = true };
        _node.Start();
        Assert.False(_node.RecordStart().IsCompleted);

        // If each request caused one in return, the two nodes would never pause.
        _node.Ask(Second);
        Assert.Equal(1, _node.Peers[Second].Requests);
        Assert.Equal(2, RequestsTo(Third, milliseconds: 1_000));
    }

    private int RequestsTo(NodeId witness, int milliseconds)
    {
        var before = _node.Peers[witness].Requests;
        _node.Pass(milliseconds);
        return _node.Peers[witness].Requests - before;
    }
}
