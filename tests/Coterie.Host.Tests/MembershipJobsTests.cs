using Coterie.Host.Admin;
using Coterie.Host.Tests.Backups;
using Coterie.Model.Schema;

namespace Coterie.Host.Tests;

/// <summary>Tests the report of which tables lose data or replicas when a node is removed.</summary>
public sealed class MembershipJobsTests
{
    /// <param name="before">A node that was removed earlier and whose data is not re-replicated yet, or 0 for none.</param>
    [Theory]
    [InlineData(1, 0, "shop.a", "")]
    [InlineData(2, 0, "", "")]
    [InlineData(2, 2, "shop.a", "")]
    [InlineData(3, 0, "", "")]
    [InlineData(3, 2, "", "shop.a 2 of 3")]
    public void Replicas_on_previously_removed_nodes_are_not_counted(int replicas, int before, string lost, string fewer)
    {
        var metadata = Members.Of(Members.Node(1), Members.Node(2), Members.Node(3)).WithShop(replicas, KeyspaceConsistency.Eventual, "a");
        metadata = before == 0 ? metadata : metadata with { Ring = metadata.Ring with { Gone = [Members.Id(before)] } };

        Assert.Equal(lost, string.Join(' ', MembershipJobs.LostTables(metadata, Members.Id(1))));
        Assert.Equal(fewer, string.Join(' ', MembershipJobs.FewerCopies(metadata, Members.Id(1)).Select(static one => $"{one.Table} {one.Gone} of {one.Copies}")));
    }
}
