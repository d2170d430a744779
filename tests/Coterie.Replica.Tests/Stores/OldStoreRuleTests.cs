using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Replica.Stores;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Stores;

/// <summary>Tests when a store is held for a conflict, and when an old one may be set aside.</summary>
public sealed class OldStoreRuleTests
{
    private readonly ReplicaFixture _replica = new() { IsBootstrapped = true };

    [Theory]
    [InlineData(TimelineConflict.MissedRollback, true, StoreHoldKind.Abandoned)]
    [InlineData(TimelineConflict.MissedRollbackByClock, true, null)]
    [InlineData(TimelineConflict.MissedRollbackByClock, false, StoreHoldKind.Abandoned)]
    [InlineData(TimelineConflict.LogsDiffer, true, null)]
    [InlineData(TimelineConflict.LogsDiffer, false, StoreHoldKind.Disputed)]
    public void Only_a_sure_rollback_holds_a_store_that_a_serving_witness_supports(
        TimelineConflict conflict, bool isSupported, StoreHoldKind? expected)
    {
        var testimony = new Testimony(null, null, isSupported);
        Assert.Equal(expected, ConflictRule.HoldOf(_replica.Current, [(Second, conflict)], testimony)?.Kind);
        Assert.Null(ConflictRule.HoldOf(ClusterMetadata.Empty, [(Second, conflict)], testimony));
    }

    [Theory]
    [InlineData(true, true, StoreHoldKind.Disputed)]
    [InlineData(false, true, null)]
    [InlineData(false, false, StoreHoldKind.Disputed)]
    public void Only_a_credible_accuser_outweighs_a_serving_witness(bool isCredible, bool isSupported, StoreHoldKind? expected) =>
        Assert.Equal(expected, ConflictRule.HoldOf(_replica.Current, [], new(Second, isCredible ? Second : null, isSupported))?.Kind);

    [Theory]
    [InlineData(3, 2, null)]
    [InlineData(3, 1, "shares rows")]
    [InlineData(2, 2, "only two copies")]
    [InlineData(1, 2, "the only copy")]
    public void A_store_is_set_aside_only_if_most_replicas_of_its_ranges_are_sound(int copies, int sound, string? obstacle)
    {
        _replica.ChangeKeyspace(keyspace => keyspace with { Replication = new Model.Schema.SimpleStrategy(copies) });
        var found = SetAsideRule.Obstacle(_replica.Current, Self, new[] { Second, Third }[..sound].ToHashSet());
        Assert.True(obstacle is null ? found is null : found?.Contains(obstacle, StringComparison.Ordinal), found);
    }

    [Fact]
    public void A_store_without_ranges_still_needs_one_sound_member()
    {
        _replica.Place(null, 1_000, 2_000);
        Assert.NotNull(SetAsideRule.Obstacle(_replica.Current, Self, new HashSet<NodeId>()));
        Assert.Null(SetAsideRule.Obstacle(_replica.Current, Self, new HashSet<NodeId> { Second }));
    }
}
