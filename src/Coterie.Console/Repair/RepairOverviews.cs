using Coterie.Host.Admin;

namespace Coterie.WebConsole.Repair;

/// <summary>Combines the nodes' status reports into a repair overview.</summary>
internal static class RepairOverviews
{
    /// <summary>The maximum number of tables listed. Any table can still be inspected by name.</summary>
    public const int TablesMax = 200;

    /// <param name="places">The nodes that the console knows by name.</param>
    /// <param name="statuses">The status reports of the nodes that replied.</param>
    public static RepairOverview Of(IReadOnlyList<ConsoleNode> places, IReadOnlyList<StatusReport> statuses)
    {
        if (statuses.Count == 0)
        {
            return RepairOverview.Nothing;
        }

        // The node with the newest metadata determines the membership.
        var latest = statuses.MaxBy(static status => status.Epoch)!;
        var names = latest.Nodes.ToDictionary(
            static node => node.Id, node => ConsoleCluster.NameOf(places, node.CqlAddress, node.ShortName), StringComparer.Ordinal);
        var nodes = latest.Nodes.Select(node => new RepairNode(
            node.Id,
            names[node.Id],
            statuses.Any(status => status.Node == node.Id),
            statuses.Any(status => status.Nodes.Any(seen => seen.Id == node.Id && seen.Up)))).OrderBy(static node => node.Name, StringComparer.Ordinal).ToList();
        var hints = from status in statuses
                    from target in status.Nodes
                    where target.Hints is { Count: > 0 }
                    select new RepairHints(
                        names.GetValueOrDefault(status.Node, status.Node), names.GetValueOrDefault(target.Id, target.Id), target.Hints!.Count, target.Hints.Bytes, target.Hints.OldestSeconds);
        var pairs = TablePairs.Of(
                statuses.Select(status => (names.GetValueOrDefault(status.Node, status.Node), status)),
                peer => names.GetValueOrDefault(peer.Id, peer.Label))
            .ToDictionary(static table => (table.Keyspace, table.Table));
        var tables = latest.Tables.OrderBy(static table => table.Keyspace, StringComparer.Ordinal).ThenBy(static table => table.Table, StringComparer.Ordinal)
            .Take(TablesMax).Select(table => Table(pairs[(table.Keyspace, table.Table)]));
        return new RepairOverview(nodes, [.. tables], latest.Tables.Count, [.. hints]);
    }

    private static RepairTable Table(TablePairs table) =>
        new(table.Keyspace, table.Table, table.Pairs.Count, table.SecondsStale, table.Failed.FirstOrDefault().Pair?.Failure)
        {
            WhyNoPairs = table.WhyNoPairs,
            StalestNodes = string.Join("; ", table.Regions.Select(static region => region.DescribeNodes())),
        };
}
