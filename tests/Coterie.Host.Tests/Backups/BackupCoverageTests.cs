using Coterie.Backups.Catalog;
using Coterie.Host.Backups;
using Coterie.Model.Ids;
using Coterie.Model.Schema;

namespace Coterie.Host.Tests.Backups;

/// <summary>Tests which token ranges a backup reports as missing.</summary>
public sealed class BackupCoverageTests
{
    [Theory]
    [InlineData(KeyspaceConsistency.Eventual, "", 0)]
    [InlineData(KeyspaceConsistency.Eventual, "3", 0)]
    [InlineData(KeyspaceConsistency.Eventual, "2 3", 1)]
    [InlineData(KeyspaceConsistency.Global, "2 3", 0)]
    [InlineData(KeyspaceConsistency.Global, "1 2 3", 1)]
    public void Coverage_needs_a_majority_of_replicas_or_one_Raft_replica(KeyspaceConsistency consistency, string missing, int gaps)
    {
        var found = Gaps(replicas: 3, consistency, (node, _) => !missing.Contains(Number(node), StringComparison.Ordinal));
        Assert.Equal(gaps, found.Count);
        Assert.All(found, static gap => Assert.Equal(("shop", null, long.MinValue, long.MaxValue), (gap.Keyspace, gap.Table, gap.After, gap.End)));
    }

    [Fact]
    public void A_gap_names_its_missing_nodes_and_its_table_if_other_tables_are_complete()
    {
        var gaps = Gaps(replicas: 1, KeyspaceConsistency.Eventual, static (node, table) => Number(node) != "2" || table != "a");
        var gap = Assert.Single(gaps);
        Assert.Equal(("a", 1_000, 2_000), (gap.Table, gap.After, gap.End));
        Assert.Equal(["127.0.0.1:2"], gap.Missing);
    }

    /// <summary>
    /// Node 4 takes over ranges during the backup. Its part of the backup may be made before its data arrives, and the other nodes' parts after they
    /// have given the ranges away.
    /// </summary>
    [Theory]
    [InlineData(2, "2000..3000 without 127.0.0.1:1, 3000..4000 without 127.0.0.1:2")]
    [InlineData(3, "")]
    public void A_moved_range_is_covered_if_enough_replicas_held_it_throughout(int replicas, string gaps)
    {
        var before = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3)).WithShop(replicas, KeyspaceConsistency.Eventual, "a");
        var after = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3), Members.Node(4)).WithShop(replicas, KeyspaceConsistency.Eventual, "a");
        var kept = new BackupPlacement(after);

        var found = BackupCoverage.GapsOf([new BackupPlacement(before), kept], after, after.Keyspaces["shop"].Tables.Values, (node, table, end) => kept.Has(node, table.Keyspace, end));

        Assert.Equal(gaps, string.Join(", ", found.Select(static gap => $"{gap.After}..{gap.End} without {string.Join(' ', gap.Missing)}")));
    }

    private static string Number(NodeId node) => node.ToString()[7..8];

    private static IReadOnlyList<RangeGap> Gaps(int replicas, KeyspaceConsistency consistency, Func<NodeId, string, bool> isThere)
    {
        var metadata = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3)).WithShop(replicas, consistency, "a", "b");
        return BackupCoverage.GapsOf([new BackupPlacement(metadata)], metadata, metadata.Keyspaces["shop"].Tables.Values, (node, table, _) => isThere(node, table.Name));
    }
}
