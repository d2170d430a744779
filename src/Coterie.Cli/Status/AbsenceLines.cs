using Coterie.Host.Admin;

namespace Coterie.Cli.Status;

/// <summary>Says which members are down, and what to do. For a member with only an address, its row in the table says enough.</summary>
internal static class AbsenceLines
{
    public static IEnumerable<string> Of(IReadOnlyList<NodeView> views)
    {
        var seenUp = views.SelectMany(static view => view.Report?.Nodes ?? []).Where(static peer => peer.Up).Select(static peer => peer.Id);
        var down = views.Where(static view => view is { Report: null, Node.Removed: false }).Select(static view => view.Node)
            .ExceptBy(seenUp, static node => node.Id).OrderBy(static node => node.Label, StringComparer.Ordinal).ToList();
        if (down.TrueForAll(static node => node is { Name: null, HasAddress: true }))
        {
            yield break;
        }

        foreach (var node in down)
        {
            var taken = node.HasAddress ? "" : "; another member has its last address";
            yield return $"{node.Name ?? NamedNode.Describe(node)} is down or unreachable, and is still a member{taken}";
        }

        var (members, absent) = (views.Count(static view => OwnsData(view.Node)), down.Count(OwnsData));
        var hasMajority = 2 * absent < members;
        if (!hasMajority)
        {
            yield return $"With {absent} of {members} members down there is no majority: requests at QUORUM and schema changes may fail";
        }

        var labels = down.ConvertAll(static node => node.Label);
        yield return $"Start {string.Join(", ", labels)} again; on Kubernetes, check the pods and restore the number of replicas. "
            + "To shrink the cluster, run coterie leave on a running node";
        yield return hasMajority
            ? $"Only for a node that is gone for good: coterie remove {(labels is [var only] ? only : "NODE")}"
            : $"Only for nodes that are gone for good, because it can lose data: coterie take-over {string.Join(' ', labels)}";
    }

    private static bool OwnsData(PeerReport node) => node is { Removed: false, Membership: not Membership.Joining };
}
