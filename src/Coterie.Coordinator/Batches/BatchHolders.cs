using System.IO.Hashing;
using Coterie.Model.Messages;
using Coterie.Model.Metadata;

namespace Coterie.Coordinator.Batches;

/// <summary>
/// Chooses the node that stores a logged batch besides its coordinator. It prefers a live node in the same data centre and another rack, so
/// that one failure does not lose both copies. Joining and leaving nodes come last. Pure.
/// </summary>
internal static class BatchHolders
{
    /// <param name="seed">A hash of the batch id, which spreads the load over equally good candidates.</param>
    /// <param name="prefer">Narrows the nodes on other machines to those that the batch may use.</param>
    /// <returns>The candidates, best first. Each other machine comes once before any comes again, and this node's machine last.</returns>
    public static List<NodeId> Candidates(
        ClusterMetadata metadata, NodeId self, Func<NodeId, bool> isAlive, Func<IEnumerable<NodeId>, List<NodeId>> prefer, int seed)
    {
        var own = metadata.Nodes.GetValueOrDefault(self)?.Machine;
        var isBeside = ByDistance(metadata, self, isAlive, seed).ToLookup(node => metadata.Nodes[node].Machine == own);
        var inTurns = prefer(isBeside[false]).GroupBy(node => metadata.Nodes[node].Machine).SelectMany(static nodes => nodes.Index());
        return [.. inTurns.OrderBy(static turn => turn.Index).Select(static turn => turn.Item), .. isBeside[true]];
    }

    private static List<NodeId> ByDistance(ClusterMetadata metadata, NodeId self, Func<NodeId, bool> isAlive, int seed)
    {
        // A node that has been removed is not listed, and runs for some seconds more.
        var own = metadata.Nodes.GetValueOrDefault(self);
        var others = metadata.Nodes.Values.Where(node => node.Id != self && !metadata.Ring.Departing.Contains(node.Id) && isAlive(node.Id))
            .ToList();
        var turn = others.Count == 0 ? 0 : (int)((uint)seed % (uint)others.Count);
        return [.. others.Select((node, i) => (Node: node, Turn: (i + others.Count - turn) % others.Count))
            .OrderBy(one => one.Node.Tokens.IsEmpty || metadata.Ring.Leaving.Contains(one.Node.Id))
            .ThenBy(one => Distance(own, one.Node)).ThenBy(one => one.Turn).Select(one => one.Node.Id)];
    }

    /// <summary>The live members that are not leaving and can take over this node's batches. Each node lists them from a different start.</summary>
    public static List<NodeId> HandoverTargets(ClusterMetadata metadata, NodeId self, Func<NodeId, bool> isAlive) =>
    [
        .. metadata.Nodes.Values.Where(node => node.Id != self && !node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id) && isAlive(node.Id))
            .Select(static node => node.Id).OrderBy(node => node.CompareTo(self) < 0).ThenBy(static node => node),
    ];

    /// <summary>The <see cref="HandoverTargets"/> for one batch, starting with those on a machine that will have no other copy.</summary>
    public static IEnumerable<NodeId> Heirs(ClusterMetadata metadata, NodeId self, Func<NodeId, bool> isAlive, IReadOnlyList<NodeId> holders)
    {
        var taken = holders.Where(holder => holder != self).Select(holder => metadata.Nodes.GetValueOrDefault(holder)?.Machine).ToList();
        return HandoverTargets(metadata, self, isAlive).OrderBy(node => (holders.Contains(node), taken.Contains(metadata.Nodes[node].Machine)));
    }

    /// <summary>The record that the heir stores in place of this node's.</summary>
    /// <remarks>
    /// It has another id, because the heir may hand it back before this node has deleted its own, which would then delete both. The id is
    /// derived from the old one, so that a repeated attempt adds no second copy.
    /// </remarks>
    public static BatchRecord HandedOver(BatchRecord batch, NodeId self, NodeId heir) => batch with
    {
        Id = new Guid(XxHash128.Hash([.. batch.Id.ToByteArray(), .. self.Value.ToByteArray()])),
        Holders = [.. batch.Holders.Where(holder => holder != self && holder != heir).Take(1), heir],
    };

    private static int Distance(NodeInfo? own, NodeInfo other) =>
        own is null || !string.Equals(own.Datacenter, other.Datacenter, StringComparison.Ordinal) ? 2
        : string.Equals(own.Rack, other.Rack, StringComparison.Ordinal) ? 1 : 0;
}
