using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests when a store moves to the timeline of its peers.</summary>
public sealed class TimelineWatchTests : IDisposable
{
    private static readonly Timeline Earlier = new(new Rollback(8, 0, 3)), Later = new(new Rollback(9, 8, 5));
    private readonly StoreFixture _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void An_empty_store_takes_the_latest_timeline_two_timeouts_after_the_first_conflict()
    {
        StartEmpty();
        _node.Pass(3_000);
        _node.Meet(Second, TimelineConflict.MissedRollback, Earlier);
        _node.Meet(Third, TimelineConflict.MissedRollback, Later);
        _node.Pass(3_900);
        Assert.Null(_node.StoppedBy);

        _node.Pass(100);
        Assert.IsType<RestartException>(_node.StoppedBy);
        Assert.Equal(Later, _node.Timeline.With(_node.Current));
    }

    [Fact]
    public void A_store_that_gets_its_metadata_meanwhile_keeps_its_timeline()
    {
        var metadata = _node.Current;
        StartEmpty();
        _node.Meet(Second, TimelineConflict.MissedRollback, Later);
        _node.Change(_ => metadata);
        _node.Pass(5_000);
        Assert.Null(_node.StoppedBy);
        Assert.Equal(default(Timeline), _node.Timeline.With(_node.Current));
    }

    [Theory]
    [InlineData(3L, true)]
    [InlineData(Rollback.Declared, false)]
    [InlineData(null, false)]
    public void Only_the_mark_of_a_named_snapshot_is_dropped_and_as_soon_as_most_voters_lack_it(long? snapshot, bool isDropped)
    {
        _node.MarkPending(snapshot);
        _node.Start();
        _node.Meet(Second, TimelineConflict.PeerLacksSnapshot);
        Assert.Null(_node.StoppedBy);

        _node.Meet(Third, TimelineConflict.PeerLacksSnapshot);
        Assert.Equal(isDropped, _node.StoppedBy is RestartException);
        Assert.Equal(new Timeline(default, isDropped ? null : snapshot), _node.Timeline.With(_node.Current));
    }

    private void StartEmpty()
    {
        _node.Change(static _ => ClusterMetadata.Empty);
        _node.Start(isNew: true);
    }
}
