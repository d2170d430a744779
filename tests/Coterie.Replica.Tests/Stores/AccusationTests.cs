using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Replica.Stores;
using Coterie.Storage.Writer;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.Stores.StoreFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests what <see cref="OldStoreWatch"/> concludes when a witness remembers a later state of the store.</summary>
public sealed class AccusationTests : IDisposable
{
    private static readonly PositionAnswer Doubtful = Accusation with { IsInDoubt = true };
    private readonly StoreFixture _node = new();

    private StoreHoldKind? Hold => _node.Watch.Hold?.Kind;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_old_store_only_fetches_metadata_even_if_the_witness_has_forgotten_by_the_next_start()
    {
        _node.Peers[Second].Answer = Accusation;
        for (var start = 1; start <= 2; start++)
        {
            _node.Start();
            Assert.Equal((StoreHoldKind.Old, start), (Hold, _node.TimesHeld));
            Assert.Equal((true, false), (_node.FirstRound.IsCompleted, _node.RecordStart().IsCompleted));
            Assert.Equal((false, false), (_node.MaySend(Self), _node.MaySend(Third, Verb.Heartbeat)));
            Assert.True(_node.MaySend(Third, Verb.MetadataPull));
            _node.Peers[Second].Answer = default;
        }
    }

    [Fact]
    public void The_verdict_names_the_first_witness_that_proves_the_store_old()
    {
        _node.Peers[Second].Answer = _node.Peers[Third].Answer = Accusation;
        _node.Start();
        Assert.Equal(Second, _node.Store.History.FoundOldBy);
    }

    [Fact]
    public void A_verdict_holds_on_a_full_disk_and_is_stored_when_there_is_room()
    {
        (_node.Peers[Second].Status, _node.Peers[Second].Answer) = (null, Accusation);
        _node.Start();
        _node.Replica.WriterEndsWith = WriteResult.Full;
        _node.Reply(Second);
        Assert.Equal(StoreHoldKind.Old, Hold);
        Assert.Null(_node.Store.History.FoundOldBy);

        _node.Replica.WriterEndsWith = WriteResult.Durable;
        _node.Pass(500);
        Assert.Equal(Second, _node.Store.History.FoundOldBy);
    }

    [Theory]
    [InlineData(true, 5, null)]
    [InlineData(false, 4, null)]
    [InlineData(false, 5, 3L)]
    public void An_accuser_in_doubt_a_shorter_log_or_a_pending_rollback_makes_it_a_dispute(bool isInDoubt, long epoch, long? snapshot)
    {
        (_node.Peers[Second].Answer, _node.PeersEpoch) = (Accusation with { IsInDoubt = isInDoubt }, new Epoch(epoch));
        _node.MarkPending(snapshot);
        _node.Start();
        Assert.Equal(StoreHoldKind.Disputed, Hold);
        Assert.Null(_node.Store.History.FoundOldBy);
    }

    [Fact]
    public void A_disputed_store_exchanges_nothing_and_starts_only_when_the_accusation_ends()
    {
        _node.Peers[Second].Answer = Doubtful;
        _node.Start();
        var started = _node.RecordStart();
        _node.Pass(5_000);
        Assert.Equal((false, false, false), (_node.FirstRound.IsCompleted, started.IsCompleted, _node.MaySend(Third, Verb.MetadataPull)));
        Assert.Equal(StorePosition.None, _node.Peers[Third].Answer.Remembered);

        _node.Peers[Second].Answer = default;
        _node.Pass(500);
        Assert.Equal((true, true, true), (_node.FirstRound.IsCompleted, started.IsCompleted, _node.MaySend(Second)));
    }

    [Fact]
    public void An_accuser_that_is_out_of_service_holds_nothing_before_a_supporter_could_answer()
    {
        (_node.Peers[Second].Answer, _node.Peers[Third].Status) = (Doubtful with { Serves = false }, null);
        _node.Start();
        _node.Reply(Third);
        Assert.True(_node.RecordStart().IsCompletedSuccessfully);
        Assert.Equal((0, false, true), (_node.TimesHeld, _node.MaySend(Second), _node.MaySend(Third)));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(3L, false)]
    public void A_node_that_serves_goes_on_in_a_dispute_unless_its_rollback_is_pending(long? snapshot, bool goesOn)
    {
        _node.MarkPending(snapshot);
        _node.StartAndServe();
        _node.Peers[Second].Answer = Doubtful;
        _node.Greet(Second);
        Assert.Equal((goesOn, goesOn, false), (Hold is null, _node.MaySend(Third), _node.MaySend(Second)));
    }

    [Fact]
    public void Each_reason_for_a_hold_is_logged_once_and_a_verdict_ends_the_list_of_accusers()
    {
        _node.Peers[Second].Answer = Doubtful;
        _node.Start();
        _node.Pass(1_000);
        Assert.Equal([Second], _node.Watch.Accusers);

        _node.Peers[Third].Answer = Accusation;
        _node.Pass(500);
        Assert.Empty(_node.Watch.Accusers);
        Assert.Collection(
            _node.Log,
            static line => Assert.Contains("only an operator can tell", line, StringComparison.Ordinal),
            static line => Assert.Contains("its disk is an earlier copy", line, StringComparison.Ordinal));
        Assert.Equal(1, _node.TimesHeld);
    }

    [Theory]
    [InlineData(true, false, false, 5, false)]
    [InlineData(false, true, false, 5, false)]
    [InlineData(false, false, false, 5, true)]
    [InlineData(false, true, true, 5, true)]
    [InlineData(false, true, false, 0, true)]
    public void Only_a_replacement_that_has_not_met_the_witness_overrides_a_store_with_a_later_date(
        bool isNew, bool isResuming, bool hasMet, long later, bool isOld)
    {
        if (hasMet)
        {
            _node.Start();
            _node.Ask(Second, PeerPosition);
        }

        (_node.IsResuming, _node.Peers[Second].Answer) = (isResuming, StoreCreated(later));
        _node.Start(isNew);
        Assert.Equal((isOld, Now.Milliseconds + (isOld ? 0 : later + 1)), (Hold == StoreHoldKind.Old, _node.Store.Position.Created));
    }

    [Fact]
    public void A_new_store_does_not_override_one_that_the_witness_has_met_after_it()
    {
        _node.Start(isNew: true);
        _node.Peers[Second].Answer = StoreCreated(later: 5);
        _node.Greet(Second);
        Assert.Equal(StoreHoldKind.Old, Hold);
    }

    [Fact]
    public void A_new_store_that_cannot_store_its_later_date_tries_again_and_is_not_called_old()
    {
        (_node.Peers[Second].Status, _node.Peers[Second].Answer) = (null, StoreCreated(later: 5));
        _node.Start(isNew: true);
        _node.Replica.WriterEndsWith = WriteResult.Full;
        _node.Reply(Second);
        _node.Replica.WriterEndsWith = WriteResult.Durable;
        _node.Pass(500);
        Assert.Equal((0, Now.Milliseconds + 6), (_node.TimesHeld, _node.Store.Position.Created));
    }

    private static PositionAnswer StoreCreated(long later) =>
        Accusation with { Remembered = Accusation.Remembered with { Created = Now.Milliseconds + later } };
}
