using System.Collections.Immutable;
using Coterie.Backups.Catalog;
using Coterie.Backups.Restores;
using Coterie.Host.Backups;
using Coterie.Host.ObjectStores;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests which parts of a backup a table's rows are restored from, and the replication that they get.</summary>
public sealed class RestorePlanTests
{
    private static readonly ClusterMetadata Three = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3));

    [Fact]
    public void Each_range_is_restored_from_all_its_complete_replicas()
    {
        var metadata = Three.WithShop(replicas: 2, KeyspaceConsistency.Eventual, "a");
        var sources = Sources(metadata, Part(1, metadata), Part(2, metadata, new LackingRange("shop", null, 1_000, 2_000)), Part(3, metadata));
        Assert.Equal(["1: ..1000", "1: 2000..", "2: ..1000", "2: 3000..", "3: 1000..3000"], sources);
    }

    [Fact]
    public void One_member_of_a_Raft_group_is_a_sufficient_source()
    {
        var metadata = Three.WithShop(replicas: 3, KeyspaceConsistency.Global, "a");
        Assert.Equal(["1: ..1000", "1: 3000..", "2: 1000..2000", "3: 2000..3000"], Sources(metadata, Part(1, metadata), Part(2, metadata), Part(3, metadata)));
    }

    /// <summary>Parts from different moments could each have half of a transaction.</summary>
    [Fact]
    public void Leader_based_ranges_are_read_from_the_latest_part()
    {
        var metadata = Three.WithShop(replicas: 3, KeyspaceConsistency.Global, "a");
        var second = Part(2, metadata);
        var latest = second with { Description = second.Description with { Taken = DateTimeOffset.MaxValue } };
        Assert.Equal(["2: .."], Sources(metadata, Part(1, metadata), latest, Part(3, metadata)));
    }

    /// <summary>After two of three disks are lost, the survivor cannot confirm its copy, and the other parts are empty.</summary>
    [Fact]
    public void A_Raft_group_without_a_confirmed_copy_is_read_from_all_parts_with_a_note()
    {
        var metadata = Three.WithShop(replicas: 3, KeyspaceConsistency.Global, "a");
        var all = new LackingRange("shop", null, long.MinValue, long.MaxValue);
        BackupPart[] parts = [Part(1, metadata, all), Part(2, metadata, all), Part(3, metadata, all)];
        Assert.Equal(["1: ..", "2: ..", "3: .."], Sources(metadata, parts));
        var plan = new RestorePlan(new RestoreRequest("", [], Incomplete: true), parts, metadata);
        Assert.StartsWith("shop.a may lack rows", Assert.Single(plan.Notes), StringComparison.Ordinal);
    }

    /// <summary>A node's leftover rows of a range that other nodes own may have been deleted since.</summary>
    [Fact]
    public void A_node_that_was_not_a_replica_when_backed_up_is_not_a_source()
    {
        var metadata = Three.WithShop(replicas: 3, KeyspaceConsistency.Eventual, "a");
        var before = Members.Of(Members.Node(1), Members.Node(2)).WithShop(replicas: 2, KeyspaceConsistency.Eventual, "a");
        Assert.DoesNotContain(Sources(metadata, Part(1, metadata), Part(2, metadata), Part(3, before)), static source => source[0] == '3');
    }

    /// <summary>The replication factor drops before the last part is made, and the remaining replica may have missed a write.</summary>
    [Fact]
    public void A_node_that_was_a_replica_when_backed_up_is_a_source_even_if_the_range_moved_later()
    {
        var before = Three.WithShop(replicas: 3, KeyspaceConsistency.Eventual, "a");
        var after = Three.WithShop(replicas: 1, KeyspaceConsistency.Eventual, "a") with { Epoch = new Epoch(2) };
        Assert.Equal(["1: ..", "2: ..", "3: 2000..3000"], Sources(after, Part(1, before), Part(2, before), Part(3, after)));
    }

    [Theory]
    [InlineData(3, false, 1, 1, true)]
    [InlineData(3, false, 5, 3, false)]
    [InlineData(5, false, 4, 4, false)]
    [InlineData(1, false, 1, 1, false)]
    [InlineData(1, true, 5, 1, true)]
    public void A_factor_is_capped_at_the_node_count_provisionally(int wanted, bool was, int nodes, int copies, bool isProvisional)
    {
        var cluster = Members.Of([.. Enumerable.Range(1, nodes).Select(static number => Members.Node(number, "here"))]);
        Check(new SimpleStrategy(wanted), "", new SimpleStrategy(copies), "");
        Check(Topology("here", wanted), "here", Topology("here", copies), "here");
        Check(Topology("elsewhere", wanted), "elsewhere", Topology("here", copies), "here");

        void Check(ReplicationStrategy then, string there, ReplicationStrategy now, string here)
        {
            var fitted = ReplicationFit.Of(new KeyspaceSchema("k", then) { Provisional = was ? [there] : [] }, cluster);
            Assert.Equal((now, isProvisional ? here : null), (fitted.Replication, fitted.Provisional.SingleOrDefault()));
        }
    }

    private static NetworkTopologyStrategy Topology(string datacenter, int copies) =>
        new(ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal).Add(datacenter, copies));

    private static BackupPart Part(int node, ClusterMetadata metadata, params LackingRange[] lacks) => new(
        new DirectoryStore(Path.GetFullPath("/backups")),
        $"one/{node}",
        Members.Id(node),
        new PartDescription(1, "one", "", "", Members.Id(node).ToString(), DateTimeOffset.UnixEpoch, 1, 7, null, new Dictionary<string, string>(), lacks),
        metadata);

    /// <summary>Returns the plan's sources as "node: range", in order.</summary>
    private static List<string> Sources(ClusterMetadata metadata, params BackupPart[] parts)
    {
        var plan = new RestorePlan(new RestoreRequest("/backups", []), parts, metadata);
        return [.. plan.SourcesOf(Assert.Single(plan.Tables).Schema, [])
            .SelectMany(static source => source.Ranges.Select(range => $"{source.Part.Node.ToString()[7]}: {Text(range.After)}..{Text(range.End)}"))];
    }

    private static string Text(Token token) => token.Value is long.MinValue or long.MaxValue ? "" : token.ToString();
}
