using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;

namespace Coterie.Replica.Stores;

/// <summary>
/// Decides whether a store is held for a conflict with its peers. Only a rollback that the store has surely missed stops a node that
/// serves. Any other conflict can only keep a node from starting. Pure.
/// </summary>
internal static class ConflictRule
{
    private const string OperatorChooses = "only an operator can tell which store to keep";

    /// <param name="conflicts">The peers on other timelines.</param>
    /// <param name="testimony">The witnesses' answers; null before their first round ends, and once the node counts as started.</param>
    public static StoreHold? HoldOf(
        ClusterMetadata metadata, IReadOnlyList<(NodeId Peer, TimelineConflict Conflict)> conflicts, Testimony? testimony)
    {
        if (!metadata.IsBootstrapped)
        {
            return null;
        }

        // A starting node is not held if a serving witness has no objection. Otherwise an old disk could block healthy restarts.
        var isExposed = testimony is { HasServingSupporter: false };
        if ((With(TimelineConflict.MissedRollback) ?? (isExposed ? With(TimelineConflict.MissedRollbackByClock) : null)) is { } ahead)
        {
            return new(StoreHoldKind.Abandoned, $"its store has missed a rollback of the cluster, in which {LabelOf(ahead)} took part");
        }

        if ((testimony?.CredibleAccuser ?? (isExposed ? testimony?.AnyAccuser : null)) is { } accuser)
        {
            var reason = $"{LabelOf(accuser)} has seen a later state of its store, but that may be one that a rollback has undone";
            return new(StoreHoldKind.Disputed, $"{reason}, so {OperatorChooses}");
        }

        return isExposed && With(TimelineConflict.LogsDiffer) is { } other
            ? new(StoreHoldKind.Disputed, $"its metadata log differs from that of {LabelOf(other)}, and {OperatorChooses}")
            : null;

        NodeId? With(TimelineConflict conflict) =>
            conflicts.Where(one => one.Conflict == conflict).Select(static one => (NodeId?)one.Peer).FirstOrDefault();

        string LabelOf(NodeId node) => metadata.Nodes.GetValueOrDefault(node)?.Label ?? node.ToString();
    }
}

/// <summary>A summary of the witnesses' last answers. An accuser is a witness that remembers a later state of this store.</summary>
/// <param name="CredibleAccuser">An accuser that serves, or whose own store has not been found in doubt.</param>
/// <param name="HasServingSupporter">Whether a witness that serves is no accuser.</param>
internal readonly record struct Testimony(NodeId? AnyAccuser, NodeId? CredibleAccuser, bool HasServingSupporter);
