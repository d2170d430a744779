using System.Collections.Immutable;
using System.Net;
using Coterie.Coordinator.Batches;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;

namespace Coterie.Coordinator.Tests;

/// <summary>Nodes 1 and 2 share a machine, and so do 3 and 4.</summary>
public sealed class BatchHoldersTests
{
    private static readonly ClusterMetadata Metadata = ClusterMetadata.Empty with
    {
        Nodes = Enumerable.Range(1, 4).Select(Node).ToImmutableSortedDictionary(node => node.Id, node => node),
    };

    [Fact]
    public void A_node_on_the_coordinators_machine_is_the_last_choice() => Assert.All(
        Enumerable.Range(0, 6), seed => Assert.Equal(Id(2), BatchHolders.Candidates(Metadata, Id(1), _ => true, seed)[2]));

    [Fact]
    public void A_batch_is_handed_over_to_a_machine_without_its_other_copy() =>
        Assert.Equal([Id(1), Id(4), Id(3)], BatchHolders.Heirs(Metadata, Id(2), _ => true, [Id(2), Id(3)]));

    private static NodeId Id(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private static NodeInfo Node(int number)
    {
        var address = new IPEndPoint(IPAddress.Loopback, number);
        return new NodeInfo(Id(number), address, address, address, "dc1", "r1", [new Token(number)]) { Machine = Id(number <= 2 ? 1 : 3) };
    }
}
