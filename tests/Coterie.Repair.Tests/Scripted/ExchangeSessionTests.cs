using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Repair.Exchanges;
using static Coterie.Repair.Tests.Scripted.ScriptedCluster;

namespace Coterie.Repair.Tests.Scripted;

/// <summary>
/// The replicas' replies to the first request of a repair exchange decide whether rows are compared, and whether the exchange is recorded
/// as complete, which allows tombstones to be purged.
/// </summary>
public sealed class ExchangeSessionTests
{
    private static readonly ReplicaGroup Three = new([Self, Peer, Node(3)], [new TokenSpan(Token.Minimum, new Token(long.MaxValue))]);
    private static readonly ExchangeReply Incomplete = Complete with { IsIncomplete = true };

    private readonly ScriptedCluster _cluster = new();

    [Fact]
    public void A_sole_replica_only_begins_and_ends()
    {
        _cluster.Finish(() => RunAsync(new ReplicaGroup([Self], Three.Ranges), Self, isHandover: false));
        Assert.Equal([Verb.TreeBegin, Verb.TreeBarrier, Verb.TreeEnd], _cluster.Requests.Select(static sent => sent.Verb));
    }

    [Theory]
    [InlineData("", false, 1, false, 2, 2)]
    [InlineData("mine incomplete", true, 2, true, 2, 2)]
    [InlineData("theirs incomplete", true, 2, true, 2, 2)]
    [InlineData("peer joining", false, 1, true, 2, 2)]
    [InlineData("handover", true, 1, false, 2, 0)]
    [InlineData("handover, theirs incomplete", true, 2, true, 2, 2)]
    [InlineData("mine too soon", false, 1, false, 0, 0)]
    [InlineData("theirs too soon", false, 1, false, 0, 0)]
    [InlineData("self joining, theirs incomplete", true, 2, true, 0, 0)]
    [InlineData("peer joining, mine incomplete", true, 2, true, 0, 0)]
    public void The_replicas_states_decide_the_steps(string state, bool withRecent, int lanes, bool sharesCeiling, int barriers, int ends)
    {
        var end = Exchange(state);

        var hashes = _cluster.Of(Verb.TreeHash, Peer);
        Assert.Equal((withRecent, lanes), (TreeHashRequest.Read(hashes[0].Body).Head.WithRecent, hashes.Count));
        Assert.Equal(sharesCeiling, _cluster.Of(Verb.StampCeilings).Count > 0);
        Assert.Equal((barriers, ends, ends > 0), (_cluster.Of(Verb.TreeBarrier).Count, _cluster.Of(Verb.TreeEnd).Count, end.Counts));
    }

    [Theory]
    [InlineData("theirs later horizon")]
    [InlineData("theirs later incarnation")]
    [InlineData("mine unswept")]
    [InlineData("theirs unswept")]
    [InlineData("peer joining, theirs incomplete")]
    public void No_row_is_compared_unless_both_replicas_are_ready_and_agree(string state)
    {
        var failure = Assert.Throws<ExchangeFailedException>(() => Exchange(state));

        Assert.Equal(state.StartsWith("peer", StringComparison.Ordinal), failure.IsPeerAhead);
        Assert.All(_cluster.Requests, static sent => Assert.Equal(Verb.TreeBegin, sent.Verb));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_mark_that_the_peer_withdraws_gives_no_receipt(bool isWithdrawn)
    {
        _cluster.Answer = sent => sent.Verb switch
        {
            Verb.TreeBegin => Complete with { Mark = sent.IsToPeer ? 7 : 9 },
            Verb.TreeBarrier when sent.IsToPeer && isWithdrawn => new byte[] { 1 },
            _ => null,
        };

        var end = _cluster.Finish(() => RunAsync(Three, Peer, isHandover: false));

        var marks = _cluster.Of(Verb.TreeEnd).Select(static sent => ExchangeRequest.Read(sent.Body).PeerMark);
        Assert.Equal([isWithdrawn ? null : 7, 9], marks);
        Assert.Equal(!isWithdrawn, end.HasReceipts);
    }

    [Fact]
    public void An_exchange_that_is_no_longer_needed_stops_after_its_step()
    {
        var pace = new Pace(
            _cluster.Time, new ExchangeFigures(), rowsPerSecond: null, isNeeded: static () => false, CancellationToken.None);
        Assert.Throws<ExchangeFailedException>(() => _cluster.Finish(pace.WaitAsync));
    }

    private ExchangeEnd Exchange(string state)
    {
        var facts = state.Split(", ");
        _cluster.Answer = sent => sent.Verb == Verb.TreeBegin ? ReplyOf(sent.IsToPeer ? "theirs" : "mine") : null;
        var group = Three with { Joining = facts.Contains("peer joining") ? [Peer] : facts.Contains("self joining") ? [Self] : [] };
        return _cluster.Finish(() => RunAsync(group, Peer, facts.Contains("handover")));

        ExchangeReply ReplyOf(string side) => facts.Contains($"{side} incomplete") ? Incomplete : Complete with
        {
            IsTooSoon = facts.Contains($"{side} too soon"),
            IsSwept = !facts.Contains($"{side} unswept"),
            Horizon = new CreationTime(facts.Contains($"{side} later horizon") ? 5 : 0),
            Cuts = facts.Contains($"{side} later incarnation") ? Complete.Cuts.WithIncarnation(2, 9) : Complete.Cuts,
        };
    }

    private Task<ExchangeEnd> RunAsync(ReplicaGroup group, NodeId peer, bool isHandover)
    {
        var (table, figures) = (_cluster.View.Current.Table("ks", "a")!, new ExchangeFigures());
        var session = new ExchangeSession(
            table.StorageId, DeletionRules.Of(table, TimeSpan.FromSeconds(1)), group, Self, peer, _cluster.Replicas(),
            ExchangeClock.Of(_cluster.Time, CancellationToken.None))
        {
            IsHandover = isHandover,
        };
        var pace = new Pace(_cluster.Time, figures, static () => 1_000, static () => true, CancellationToken.None);
        return session.RunAsync(new CreationTime(1_800_000_000_000), figures, salt: 1, pace);
    }
}
