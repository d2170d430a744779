using Coterie.Cluster.Transport;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.Stores.StoreFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests when an old store is set aside. Unless a test changes that, both other replicas are sound.</summary>
public sealed class OldStoreHoldTests : IDisposable
{
    private readonly StoreFixture _node = new();

    public OldStoreHoldTests()
    {
        _node.Peers[Second].Answer = Accusation with { IsSound = true };
        SetThird(isSound: true);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_old_store_is_set_aside_once_both_other_replicas_are_sound()
    {
        SetThird(isSound: false);
        _node.Start();
        AssertStays(StoreHoldKind.Old, "down, old or recovering");

        SetThird(isSound: true);
        _node.Pass(1_000);
        Assert.IsType<OldStoreException>(_node.StoppedBy);
    }

    [Fact]
    public void One_failed_round_is_not_reported_as_an_obstacle()
    {
        _node.Peers[Third].Status = ReplyStatus.Lost;
        _node.Start();
        _node.Peers[Third].Status = ReplyStatus.Ok;
        _node.Pass(1_000);
        Assert.IsType<OldStoreException>(_node.StoppedBy);
        Assert.DoesNotContain("not refilled", Assert.Single(_node.Log), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_store_of_a_member_that_was_removed_meanwhile_stays(bool isRemovalComplete)
    {
        _node.Missed = now => isRemovalComplete
            ? now with { Nodes = now.Nodes.Remove(Self) }
            : now with { Ring = now.Ring with { Gone = [Self] } };
        _node.Start();
        AssertStays(StoreHoldKind.Old, "it was removed from the cluster");
    }

    [Fact]
    public void The_store_of_a_possible_duplicate_stays()
    {
        _node.MayRunElsewhere = true;
        _node.Start();
        AssertStays(StoreHoldKind.Old, "another process may be running");
    }

    [Fact]
    public void An_old_store_that_has_also_missed_a_rollback_stays_and_is_reported_as_abandoned()
    {
        _node.Meet(TestRing.Fourth, TimelineConflict.MissedRollback);
        _node.Start();
        Assert.Equal(Second, _node.Store.History.FoundOldBy);
        AssertStays(StoreHoldKind.Abandoned, "has missed a rollback");
    }

    [Theory]
    [InlineData(true, StoreHoldKind.OldAndReplaceable)]
    [InlineData(false, StoreHoldKind.Old)]
    public void A_store_that_took_writes_stays_and_is_called_replaceable_only_if_the_others_are_sound(bool isSound, StoreHoldKind kind)
    {
        SetThird(isSound);
        _node.Peers[Second].Status = ReplyStatus.Unreachable;
        _node.StartAndServe();
        _node.TakeWrite();
        _node.Peers[Second].Status = ReplyStatus.Ok;
        _node.Greet(Second);
        AssertStays(kind, "may have their only copy");
    }

    private void SetThird(bool isSound) => _node.Peers[Third].Answer = new() { Serves = true, IsSound = isSound };

    private void AssertStays(StoreHoldKind kind, string reason)
    {
        _node.Pass(3_000);
        Assert.Null(_node.StoppedBy);
        Assert.Equal(kind, _node.Watch.Hold?.Kind);
        Assert.Single(_node.Log, line => line.Contains(reason, StringComparison.Ordinal));
    }
}
