using System.Collections.Immutable;
using System.Net;
using Coterie.Coordinator.Batches;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;

namespace Coterie.Coordinator.Tests;

/// <summary>Tests which nodes are chosen to hold a logged batch. Three machines have the nodes 1 and 2, 3 and 4, and 5 and 6.</summary>
public sealed class BatchHoldersTests
{
    private static readonly ClusterMetadata Metadata = ClusterMetadata.Empty with
    {
        Nodes = Enumerable.Range(1, 6).Select(Node).ToImmutableSortedDictionary(node => node.Id, node => node),
    };

    [Fact]
    public void Attempts_go_to_different_machines_and_last_to_the_coordinators() => Assert.All(Enumerable.Range(0, 6), seed =>
    {
        var candidates = BatchHolders.Candidates(Metadata, Id(1), _ => true, nodes => [.. nodes], seed);
        Assert.Equal([Id(3), Id(5)], candidates[..2].Select(node => Metadata.Nodes[node].Machine).Order());
        Assert.Equal(Id(2), candidates[4]);
    });

    [Fact]
    public void A_batch_is_handed_over_to_a_machine_without_its_other_copy() =>
        Assert.Equal([Id(5), Id(6), Id(1), Id(4), Id(3)], BatchHolders.Heirs(Metadata, Id(2), _ => true, [Id(2), Id(3)]));

    [Fact]
    public void A_batch_that_is_handed_back_has_a_new_id_and_a_repeated_handover_the_same()
    {
        var batch = new BatchRecord(new TestIds().NextGuid(), [Id(1)], []);
        var given = BatchHolders.HandedOver(batch, Id(1), Id(2));

        Assert.Distinct([batch.Id, given.Id, BatchHolders.HandedOver(given, Id(2), Id(1)).Id]);
        Assert.Equal(given.Id, BatchHolders.HandedOver(batch, Id(1), Id(2)).Id);
    }

    private static NodeId Id(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private static NodeInfo Node(int number)
    {
        var address = new IPEndPoint(IPAddress.Loopback, number);
        return new NodeInfo(
            Id(number), address, address, address, "dc1", "r1", [new Token(number)]) { Machine = Id(number - ((number + 1) % 2)) };
    }
}
