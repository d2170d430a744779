using System.Net;
using Coterie.Model.Metadata;
using Coterie.Protocol;
using Coterie.Server.Tests.Fixtures;

namespace Coterie.Server.Tests.Execution;

public sealed class NewAddressTests
{
    /// <summary>Simulates an address change that the node proposed before a restart and that another node has since committed.</summary>
    [Fact]
    public async Task A_node_corrects_its_addresses_in_the_metadata_and_clients_are_notified_of_each_change()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        await using var client = await cluster.ConnectAsync(0);
        await client.AskAsync(Opcode.Register, TestClient.Body(static w => w.WriteStringList(["TOPOLOGY_CHANGE", "STATUS_CHANGE"])));
        var node = cluster.Nodes[0].Metadata.Nodes[cluster.Nodes[1].Id];
        var elsewhere = IPEndPoint.Parse("127.0.0.9:9042");

        await cluster.Nodes[2].MetadataChanger!.ChangeAsync(
            new ChangeAddresses(node.Id, IPEndPoint.Parse("127.0.0.9:7000"), elsewhere, node.AdminAddress), CancellationToken.None);

        var awaited = new HashSet<string> { $"DOWN {node.CqlAddress}", $"NEW_NODE {elsewhere}", $"DOWN {elsewhere}", $"NEW_NODE {node.CqlAddress}", $"UP {node.CqlAddress}" };
        while (awaited.Count > 0)
        {
            awaited.Remove(Event(await client.ReceiveAsync()));
        }

        Assert.Equal(node.PeerAddress, cluster.Nodes[0].Metadata.Nodes[node.Id].PeerAddress);
        Assert.Equal([.. Enumerable.Range(0, 3).Select(TestCluster.PeerAddress)], cluster.Nodes[0].Metadata.Voters);
    }

    /// <summary>The event's kind and address.</summary>
    private static string Event(Frame frame)
    {
        Assert.Equal(Opcode.Event, frame.Header.Opcode);
        var reader = new BodyReader(frame.Body);
        reader.ReadString();
        var what = reader.ReadString();
        var rest = frame.Body.AsSpan()[^9..];
        return $"{what} {new IPEndPoint(new IPAddress(rest[1..5]), System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(rest[5..]))}";
    }
}
