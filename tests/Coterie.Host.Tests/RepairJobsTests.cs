using System.Text;
using Coterie.Host.Admin;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Repair;

namespace Coterie.Host.Tests;

/// <summary>Tests the validation of repair requests. Running and polling a repair is tested on complete nodes.</summary>
public sealed class RepairJobsTests
{
    private static readonly KeyspaceSchema Shop = new("shop", new SimpleStrategy(3));
    private static readonly ClusterMetadata Metadata = With(Shop);

    private readonly RepairJobs _jobs = new(() => null, () => Metadata);

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("7")]
    [InlineData("{\"keyspace\": 7}")]
    [InlineData("{\"keyspace\": \"shop\", \"keyspace\": \"other\"}")]
    [InlineData("{\"table\": \"cart\"}")]
    [InlineData("{\"accept_loss\": \"somebody\"}")]
    [InlineData("{\"dry_run\": \"yes\"}")]
    [InlineData("{} {}")]
    [InlineData("\u0000\u00ff")]
    public void A_malformed_repair_request_is_refused(string body)
    {
        Assert.Equal(400, Begin(body).Status);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("{\"keyspace\": \"shop\", \"dry_run\": true}")]
    public void A_node_that_is_not_yet_a_member_refuses_to_repair(string body)
    {
        Assert.Equal(503, Begin(body).Status);
    }

    [Theory]
    [InlineData("other", null, "there is no keyspace other")]
    [InlineData("Shop", null, "there is no keyspace Shop")]
    [InlineData("shop", "cart", "there is no table shop.cart")]
    [InlineData("shop", null, null)]
    [InlineData(null, null, null)]
    public void An_unknown_keyspace_or_table_is_named(string? keyspace, string? table, string? expected)
    {
        Assert.Equal(expected, RepairJobs.Unknown(new RepairRequest(keyspace, table), Metadata));
    }

    [Theory]
    [InlineData("")]
    [InlineData("7")]
    [InlineData("../../etc/passwd")]
    public void An_unknown_repair_is_not_found(string id)
    {
        Assert.Equal(404, _jobs.Follow(id).Status);
    }

    [Fact]
    public void Every_table_is_reported_with_its_pairs_and_no_other()
    {
        var peer = new NodeId(new Guid(1, 0, 0, new byte[8]));
        var metadata = With(Shop with { Tables = Shop.Tables.Add("cart", Table("cart")).Add("empty", Table("empty")) });

        var reports = ClusterReports.Tables(
            metadata, [new RepairPair("shop", "cart", peer, "late"), new RepairPair("shop", "gone", peer, "x")], []);

        Assert.Equal(2, reports.Count);
        Assert.Equal(new PairReport(peer.ToString(), "late"), Assert.Single(reports[0].Pairs));
        Assert.Equal(("empty", 0), (reports[1].Table, reports[1].Pairs.Count));
    }

    private static ClusterMetadata With(KeyspaceSchema keyspace) =>
        ClusterMetadata.Empty with { Keyspaces = ClusterMetadata.Empty.Keyspaces.Add(keyspace.Name, keyspace) };

    private static TableSchema Table(string name) => new("shop", name, default, new StorageId(1), [], TableOptions.Default);

    private AdminAnswer Begin(string body) => _jobs.Begin(Encoding.Latin1.GetBytes(body));
}
