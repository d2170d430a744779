using System.Net;
using Coterie.Host.Dynamo;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Host.Tests.Dynamo;

public sealed class LocalNodesTests
{
    [Fact]
    public void A_node_that_is_still_joining_is_not_listed() =>
        Assert.Equal(["10.0.0.1"], LocalNodes.Among([Node(1), Node(2) with { Tokens = [] }], "dc1", rack: null));

    [Fact]
    public void Only_the_data_centre_and_the_rack_that_were_asked_for_are_listed()
    {
        NodeInfo[] nodes = [Node(1), Node(2) with { Rack = "rack2" }, Node(3) with { Datacenter = "dc2" }];
        Assert.Equal(["10.0.0.1", "10.0.0.2"], LocalNodes.Among(nodes, "dc1", rack: null));
        Assert.Equal(["10.0.0.2"], LocalNodes.Among(nodes, "dc1", "rack2"));
    }

    private static NodeInfo Node(byte number)
    {
        var address = new IPAddress([10, 0, 0, number]);
        return new NodeInfo(new NodeId(new Guid(number, 0, 0, new byte[8])), new(address, 7000), new(address, 9042), new(address, 9180), "dc1", "rack1", [new Token(number)]);
    }
}
