using Coterie.Cluster.Membership;
using Coterie.Model.Ids;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests which peers a starting node asks whether its disk is old, and when. Its witnesses are members two and three.</summary>
public sealed class WitnessesTests
{
    private static readonly StorePosition Own = new(7, new StoreProgress(5, 100));
    private static readonly PositionAnswer Earlier = new(Own with { Progress = new StoreProgress(4, 50) }, HasRunSince: true);
    private static readonly PositionAnswer Recorded = Earlier with { Remembered = Own };
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private readonly Witnesses _witnesses = new(isStoreNew: false);

    public WitnessesTests()
    {
        _witnesses.Follow(new HashSet<NodeId> { Second, Third }, static _ => false);
        Assert.Equal([Second, Third], Ask(TimeSpan.Zero).Keys);
    }

    [Fact]
    public void Until_each_witness_has_answered_or_failed_nothing_is_settled_or_asked_twice()
    {
        _witnesses.Records = true;
        Complete(Second, Recorded);
        _witnesses.IsDisputed = true;
        Assert.Empty(Ask(TimeSpan.MaxValue));
        Assert.Equal((true, true, true, false), StateOf(Second));

        Complete(Third, null);
        Assert.Equal((false, false, false, true), StateOf(Second));
        Assert.Equal((true, true, true, true), StateOf(Third));
    }

    [Fact]
    public void A_request_is_repeated_after_its_pause_or_when_the_witness_is_up()
    {
        Complete(Second, null);
        Assert.Empty(Ask(TimeSpan.Zero));
        Assert.Equal([Second], Ask(Retry).Keys);

        // The witness comes up while that request is failing.
        _witnesses.Hurry(Second, mayHaveForgotten: false);
        Complete(Second, null);
        Assert.Equal(TimeSpan.Zero, _witnesses.NextDue(isStarting: true));
    }

    [Fact]
    public void A_start_is_recorded_at_once_with_a_witness_that_has_no_objection()
    {
        Complete(Second, Earlier);
        Complete(Third, Earlier, accuses: true);
        Assert.True(_witnesses.AreAllSettled);

        _witnesses.Records = true;
        Assert.Equal((true, false, false), (_witnesses.IsChecking(Second), _witnesses.IsChecking(Third), _witnesses.AreAllSettled));
        Assert.Equal([new(Second, Own)], Ask(TimeSpan.Zero));
        Complete(Second, Earlier);
        Assert.Empty(Ask(TimeSpan.Zero));
        Assert.Equal([new(Second, Own), new(Third, StorePosition.None)], Ask(Retry));
    }

    [Fact]
    public void Nothing_is_recorded_before_the_node_allows_it()
    {
        Complete(Second, Earlier);
        Complete(Third, Earlier);
        Assert.Empty(Ask(Retry));

        _witnesses.IsDisputed = true;
        Assert.Equal([StorePosition.None, StorePosition.None], Ask(Retry).Values);
    }

    [Fact]
    public void A_start_waits_for_a_witness_that_is_still_checking_its_own_store()
    {
        Complete(Second, Recorded with { IsChecking = true });
        Complete(Third, Recorded);
        Assert.False(_witnesses.AreAllSettled);
        Assert.Null(_witnesses.NextDue(isStarting: false));
        Assert.Equal([Second], Ask(Retry).Keys);
    }

    [Fact]
    public void A_witness_that_may_have_restarted_is_asked_again()
    {
        _witnesses.Records = true;
        Complete(Second, Recorded);
        Complete(Third, Recorded);
        _witnesses.Hurry(Second, mayHaveForgotten: true);
        Assert.Equal((false, true, true, false), StateOf(Second));
        Assert.Equal([Second], Ask(TimeSpan.Zero).Keys);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    public void Only_an_older_store_is_closed_to_a_witness_and_only_to_a_stranger(bool isStoreNew, bool hasWorkedWith, bool isClosed)
    {
        var witnesses = new Witnesses(isStoreNew);
        Assert.Equal(isStoreNew, witnesses.AreAllSettled);
        witnesses.Follow(new HashSet<NodeId> { Second }, _ => hasWorkedWith);
        Assert.Equal(isClosed, witnesses.Closed.Contains(Second));
    }

    private Dictionary<NodeId, StorePosition> Ask(TimeSpan now) =>
        _witnesses.TakeDue(now, Own, isStarting: true).ToDictionary(static due => due.Witness, static due => due.Request.Position);

    private void Complete(NodeId witness, PositionAnswer? answer, bool accuses = false) =>
        _witnesses.Complete(witness, answer, accuses, Own.Progress, Retry);

    private (bool IsClosed, bool IsChecking, bool IsAwaited, bool AreAllSettled) StateOf(NodeId witness) =>
        (_witnesses.IsClosedTo(witness), _witnesses.IsChecking(witness), _witnesses.AwaitsAnswerOf(witness), _witnesses.AreAllSettled);
}
