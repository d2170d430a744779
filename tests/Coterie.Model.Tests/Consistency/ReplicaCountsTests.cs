using Coterie.Model.Consistency;

namespace Coterie.Model.Tests.Consistency;

public sealed class ReplicaCountsTests
{
    private static readonly SortedDictionary<string, int> TwoDatacenters = new(StringComparer.Ordinal) { ["east"] = 3, ["west"] = 2 };

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    [InlineData(5, 3)]
    public void Two_majorities_overlap(int members, int majority)
    {
        Assert.Equal(majority, ReplicaCounts.Majority(members));
        Assert.True(2 * ReplicaCounts.Majority(members) > members);
    }

    [Theory]
    [InlineData(ConsistencyLevel.Any, RequirementScope.Anywhere, 1)]
    [InlineData(ConsistencyLevel.One, RequirementScope.Anywhere, 1)]
    [InlineData(ConsistencyLevel.Two, RequirementScope.Anywhere, 2)]
    [InlineData(ConsistencyLevel.Three, RequirementScope.Anywhere, 3)]
    [InlineData(ConsistencyLevel.Quorum, RequirementScope.Anywhere, 3)]
    [InlineData(ConsistencyLevel.All, RequirementScope.Anywhere, 5)]
    [InlineData(ConsistencyLevel.LocalOne, RequirementScope.LocalDatacenter, 2)]
    [InlineData(ConsistencyLevel.LocalQuorum, RequirementScope.LocalDatacenter, 2)]
    [InlineData(ConsistencyLevel.EachQuorum, RequirementScope.EachDatacenter, 4)]
    public void A_level_maps_to_a_count_and_a_scope(ConsistencyLevel level, RequirementScope scope, int count) =>
        Assert.Equal(new ReplicaRequirement(scope, count, level == ConsistencyLevel.Any), ReplicaCounts.For(level, TwoDatacenters, "east"));

    [Fact]
    public void A_local_level_cannot_be_met_where_there_are_no_replicas() =>
        Assert.Equal(new ReplicaRequirement(RequirementScope.LocalDatacenter, 1), ReplicaCounts.For(ConsistencyLevel.LocalQuorum, TwoDatacenters, "north"));

    [Theory]
    [InlineData(ConsistencyLevel.Serial)]
    [InlineData(ConsistencyLevel.LocalSerial)]
    [InlineData((ConsistencyLevel)99)]
    public void Serial_levels_name_no_count(ConsistencyLevel level) =>
        Assert.Throws<ArgumentException>(() => ReplicaCounts.For(level, TwoDatacenters, "east"));
}
