using System.Net;
using Coterie.Cluster.Membership;
using Coterie.Host.Dynamo;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Host.Tests.Dynamo;

public sealed class LocalNodesTests
{
    [Fact]
    public void A_node_that_is_still_joining_is_not_listed() =>
        Assert.Equal(["10.0.0.1"], LocalNodes.Among([Node(1), Node(2) with { Tokens = [] }], new Liveness(), "dc1", rack: null));

    [Fact]
    public void A_node_without_an_address_is_not_listed()
    {
        var displaced = Node(2) with { PeerAddress = new(IPAddress.Any, 1), CqlAddress = new(IPAddress.Any, 1) };
        Assert.Equal(["10.0.0.1"], LocalNodes.Among([Node(1), displaced], new Liveness(), "dc1", rack: null));
    }

    [Fact]
    public void Only_the_data_centre_and_the_rack_that_were_asked_for_are_listed()
    {
        NodeInfo[] nodes = [Node(1), Node(2) with { Rack = "rack2" }, Node(3) with { Datacenter = "dc2" }];
        Assert.Equal(["10.0.0.1", "10.0.0.2"], LocalNodes.Among(nodes, new Liveness(), "dc1", rack: null));
        Assert.Equal(["10.0.0.2"], LocalNodes.Among(nodes, new Liveness(), "dc1", "rack2"));
    }

    [Fact]
    public void A_sick_node_is_listed_only_if_there_is_no_other()
    {
        NodeInfo[] nodes = [Node(1), Node(2) with { Rack = "rack2" }];
        var liveness = new Liveness(sick: nodes[1].Id);
        Assert.Equal(["10.0.0.1"], LocalNodes.Among(nodes, liveness, "dc1", rack: null));
        Assert.Equal(["10.0.0.2"], LocalNodes.Among(nodes, liveness, "dc1", "rack2"));
    }

    private static NodeInfo Node(byte number)
    {
        var address = new IPAddress([10, 0, 0, number]);
        return new NodeInfo(new NodeId(new Guid(number, 0, 0, new byte[8])), new(address, 7000), new(address, 9042), new(address, 9180), "dc1", "rack1", [new Token(number)]);
    }

    private sealed class Liveness(NodeId? sick = null) : ILiveness
    {
        public event Action<NodeId, bool>? Changed
        {
            add { }
            remove { }
        }

        public bool IsAlive(NodeId node) => true;

        public bool IsHealthy(NodeId node) => node != sick;
    }
}
