using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Cli.Tests.Status;

public sealed class NamedNodeTests
{
    private static readonly NodeInfo[] Members =
    [
        Member(1, new("db-0.db.shop", 7000)), Member(2, new("db-1.east", 7000)), Member(3, new("db-1.west", 7000)),
        Member(4, new("big", 7000)), Member(5, new("big", 7001)), Member(6, new("n", 7000)), Member(7, new("n.x", 7000)), Member(8, null),
    ];

    private static readonly PeerReport[] Peers =
    [
        .. from one in Members
           let address = one.CqlAddress.ToString()
           select new PeerReport($"{one.Id}", "dc1", "r1", address, address, address, true, null)
           {
               Name = one.Name?.ToString(),
               ShortName = NodeNames.Shortest(one, Members),
           },
    ];

    [Theory]
    [InlineData("db-0.db.shop:7000", true)]
    [InlineData("DB-0.db.shop", true)]
    [InlineData("10.0.0.1", true)]
    [InlineData("db-0.db.shop:7001", false)]
    [InlineData("db-0.other", false)]
    [InlineData("db-1", false)]
    [InlineData("big", false)]
    [InlineData("", false)]
    public void Only_a_unique_name_finds_a_member(string typed, bool finds) =>
        Assert.Equal(finds ? Peers[0] : null, NamedNode.Find(Peers, typed));

    [Fact]
    public void Each_label_is_the_shortest_name_that_finds_its_member()
    {
        Assert.Equal(
            ["db-0", "db-1.east", "db-1.west", "big:7000", "big:7001", "n", "n.x", "10.0.0.8:9042"],
            Peers.Select(static peer => peer.Label));
        Assert.All(Peers, static peer => Assert.Same(peer, NamedNode.Find(Peers, peer.Label)));
    }

    private static NodeInfo Member(int number, MemberName? name)
    {
        var address = IPEndPoint.Parse($"10.0.0.{number}:9042");
        return new NodeInfo(new NodeId(new Guid(number, 0, 0, new byte[8])), address, address, address, "dc1", "r1", []) { Name = name };
    }
}
