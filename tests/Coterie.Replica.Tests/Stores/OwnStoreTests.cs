using Coterie.Cluster.Membership;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Replica.Local;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Stores;

public sealed class OwnStoreTests
{
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    [Theory]
    [InlineData(-5, false, 0)]
    [InlineData(5, true, 0)]
    [InlineData(5, false, 6)]
    public async Task A_new_store_is_dated_after_any_other_store_that_a_witness_remembers(long later, bool isOwnStart, long raised)
    {
        var store = new OwnStore(new LocalState(_replica.Engine, _replica), _replica.Time);
        await store.StartAsync(new EmptyIds(), isNew: true);

        // A witness takes the id 0 for no start.
        var start = store.Position.Progress.Start;
        Assert.NotEqual(0, start);
        await store.FollowAsync(new StorePosition(Now.Milliseconds + later, new StoreProgress(isOwnStart ? start : start + 1, 1)));

        Assert.Equal(Now.Milliseconds + raised, store.Position.Created);
    }

    [Fact]
    public async Task A_stored_timeline_counts_until_the_metadata_has_a_later_rollback()
    {
        var timeline = new OwnTimeline(new LocalState(_replica.Engine, _replica));
        Assert.Null(timeline.With(ClusterMetadata.Empty));

        var (pending, recorded) = (new Timeline(default, Pending: 3), new Rollback(9, 0, 3));
        await timeline.SetAsync(pending);
        Assert.Equal(pending, timeline.With(_replica.Current));
        Assert.Equal(new Timeline(recorded), timeline.With(_replica.Current with { Rollback = recorded }));
    }

    private sealed class EmptyIds : IdSource
    {
        public override Guid NextGuid() => Guid.Empty;
    }
}
