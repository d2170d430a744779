using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Replica.Recovery;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestRing;

namespace Coterie.Replica.Tests.Recovery;

/// <summary>Three members are in dc1, and one of them is leaving. The fourth is in the lost data centre.</summary>
public sealed class DatacenterRemovalTests
{
    private static readonly RemoveNode Removal = new(Fourth, IsGone: true);
    private readonly ReplicaFixture _replica = new();

    public DatacenterRemovalTests()
    {
        _replica.Place(0, 1_000, 2_000, 3_000);
        _replica.Change(static metadata => metadata with
        {
            Nodes = metadata.Nodes.SetItem(Fourth, metadata.Nodes[Fourth] with { Datacenter = "lost" }),
            Ring = metadata.Ring with { Leaving = [Third] },
        });
    }

    public static TheoryData<string, string?> Replications => new()
    {
        { "2", null },
        { "3", "2" },
        { "dc1=1", null },
        { "dc1=1 lost=3", "dc1=1" },
        { "lost=3", "dc1=2" },
    };

    [Theory]
    [MemberData(nameof(Replications))]
    public void A_keyspace_keeps_the_copies_that_the_staying_members_can_hold(string before, string? after)
    {
        _replica.ChangeKeyspace(keyspace => keyspace with { Replication = Parse(before) });
        MetadataChange[] altered = after is null ? [] : [new AlterKeyspace("ks", IfExists: true, Parse(after), null, null)];
        Assert.Equal([.. altered, Removal], Changes());
    }

    [Theory]
    [InlineData("dc1=1 lost=3", "dc1", "dc1")]
    [InlineData("dc1=1 lost=1", "lost", null)]
    [InlineData("lost=1", "lost", "dc1")]
    public void A_factor_that_nobody_chose_stays_provisional(string replication, string before, string? after)
    {
        _replica.ChangeKeyspace(keyspace => keyspace with { Replication = Parse(replication), Provisional = [before] });
        Assert.Equal(after, Changes().OfType<AlterKeyspace>().Single().Provisional.SingleOrDefault());
    }

    [Theory]
    [InlineData(KeyspaceConsistency.Global, true, true)]
    [InlineData(KeyspaceConsistency.Global, false, false)]
    [InlineData(KeyspaceConsistency.Eventual, true, false)]
    public void Only_a_dropped_leader_based_keyspace_is_given_up(KeyspaceConsistency consistency, bool isDropped, bool isGivenUp)
    {
        _replica.ChangeKeyspace(keyspace => keyspace with { Consistency = consistency });
        if (isDropped)
        {
            _replica.Commit(new DropKeyspace("ks", IfExists: false) { DroppedAt = DateTimeOffset.UnixEpoch });
        }

        Assert.Equal(isGivenUp, Changes().OfType<ForgetDropped>().Any());
    }

    [Fact]
    public void A_member_is_removed_once()
    {
        _replica.Change(static metadata => metadata with { Ring = metadata.Ring with { Gone = [Fourth] } });
        Assert.DoesNotContain(Removal, Changes());
    }

    private static ReplicationStrategy Parse(string text) => text is [var copies]
        ? new SimpleStrategy(copies - '0')
        : new NetworkTopologyStrategy(text.Split(' ').ToImmutableSortedDictionary(static one => one[..^2], static one => one[^1] - '0'));

    private List<MetadataChange> Changes() => [.. DatacenterRemoval.Changes(_replica.Current, "lost", heir: "dc1")];
}
