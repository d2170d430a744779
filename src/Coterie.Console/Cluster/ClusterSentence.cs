using Coterie.Host.Admin;

namespace Coterie.WebConsole.Cluster;

/// <summary>Summarizes cluster health in a few sentences. The text changes only when the health does, since screen readers announce each change.</summary>
internal static class ClusterSentence
{
    private const int NamedMax = 5;

    public static string Of(IReadOnlyList<ClusterNode> nodes, IReadOnlyList<NodeView> views)
    {
        var silent = nodes.Where(static node => !node.Answers).Select(static node => node.Name).ToList();
        if (nodes.Count == 0)
        {
            return "This console is not connected to any node.";
        }

        if (silent.Count == nodes.Count)
        {
            return nodes.Count == 1 ? $"{nodes[0].Name} does not answer." : "No node answers.";
        }

        var parts = new List<string>();
        if (silent.Count > 0)
        {
            parts.Add($"{List(silent)} {(silent.Count == 1 ? "does" : "do")} not answer.");
        }

        foreach (var (node, i) in nodes.Select(static (node, i) => (node, i)).Where(one => views.Any(view => view.Of[one.i] == Opinion.Down)).Take(NamedMax))
        {
            parts.Add(
                $"{List([.. views.Where(view => view.Of[i] == Opinion.Down).Select(static view => view.By)])} "
                + $"{(views.Count(view => view.Of[i] == Opinion.Down) == 1 ? "sees" : "see")} {node.Name} as down.");
        }

        if (nodes.Any(node => node.Answers && views.Any(view => view.Of[node.Number] == Opinion.Unknown)))
        {
            parts.Add("Some nodes do not know about each other.");
        }

        foreach (var membership in new[] { Membership.Joining, Membership.Leaving })
        {
            var changing = nodes.Where(node => node.Membership == membership).Select(static node => node.Name).ToList();
            if (changing.Count > 0)
            {
                parts.Add($"{List(changing)} {(changing.Count == 1 ? "is" : "are")} {membership}.");
            }
        }

        var notReady = nodes.Where(static node => node is { Answers: true, Ready: false, Membership: not Membership.Joining });
        foreach (var same in notReady.GroupBy(static node => node.ServesWithoutMajority, static node => node.Name))
        {
            var state = same.Key ? "serving clients, without a majority" : "not ready for clients";
            parts.Add($"{List([.. same])} {(same.Count() == 1 ? "is" : "are")} {state}.");
        }

        parts.AddRange(nodes.Where(static node => node.Sickness.Count > 0)
            .GroupBy(static node => string.Join(", ", node.Sickness), static node => node.Name)
            .Select(static same => $"{List([.. same])} {(same.Count() == 1 ? "is" : "are")} sick: {same.Key}."));
        parts.AddRange(nodes.Where(static node => node.IsShortOfSpace)
            .GroupBy(static node => node.Disk, static node => node.Name)
            .Select(static same => $"The disk of {List([.. same])} is {same.Key}."));
        return parts.Count > 0 ? string.Join(' ', parts)
            : nodes.Count == 1 ? $"{nodes[0].Name} is up. It is the only node."
            : $"All {nodes.Count} nodes are up, and they all agree.";
    }

    private static string List(List<string> names) => names.Count > NamedMax ? $"{names.Count} nodes" : ClusterText.List(names);
}
