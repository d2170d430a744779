using Coterie.Host.Configuration;

namespace Coterie.Host.Admin;

/// <summary>How stale one table can be in one region, according to those of its nodes that have answered.</summary>
/// <param name="Nodes">The stalest first.</param>
public sealed record RegionBound(string Datacenter, IReadOnlyList<NodeBound> Nodes)
{
    private const int NamedMax = 3;

    /// <summary>Each of the nodes has every write that was acknowledged longer ago than this. Null if that is unknown.</summary>
    public double? Seconds => Nodes[0].Seconds;

    /// <summary>Writes a bound in two units. It is rounded up, so that it stays true.</summary>
    public static string Describe(double? seconds)
    {
        var step = seconds switch { < 3_600 => 1, < 86_400 => 60, _ => 3_600 };
        return seconds is { } known ? Duration.Describe(TimeSpan.FromSeconds(Math.Ceiling(known / step) * step)) : "unknown";
    }

    /// <summary>Lists the stalest nodes with their bounds.</summary>
    public string DescribeNodes() => string.Join(
            ", ",
            Nodes.Take(NamedMax).Select(static one =>
                $"{one.Node} {Describe(one.Seconds)}{(one.WaitsFor is [] ? "" : $" (waits for {string.Join(" and ", one.WaitsFor)})")}"))
        + (Nodes.Count > NamedMax ? $", and {Nodes.Count - NamedMax} more" : "");

    /// <param name="reports">Each node's display name, its status, and the table's part of that.</param>
    /// <param name="nameOf">Gives the display name of a node that may not have answered.</param>
    internal static List<RegionBound> Of(
        IEnumerable<(string Name, StatusReport Status, TableReport Table)> reports, Func<PeerReport, string> nameOf) =>
    [
        .. from one in reports
           where one.Table.Bounds is [_, ..]
           let bounds = one.Table.Bounds!
           let down = one.Status.Nodes.Where(peer => !peer.Up && bounds.Any(bound => bound.Peer == peer.Id))
           let seconds = bounds.Any(static bound => bound.Seconds is null) ? null : bounds.Max(static bound => bound.Seconds)
           let datacenter = one.Status.Nodes.FirstOrDefault(peer => peer.Id == one.Status.Node)?.Datacenter ?? ""
           orderby seconds ?? double.MaxValue descending
           group new NodeBound(one.Name, seconds, [.. down.Select(nameOf)]) by datacenter into region
           orderby region.Key
           select new RegionBound(region.Key, [.. region]),
    ];
}

/// <param name="Seconds">The node has every write that was acknowledged longer ago than this. Null if that is unknown.</param>
/// <param name="WaitsFor">The other replicas that are down. The bound grows until they are back.</param>
public sealed record NodeBound(string Node, double? Seconds, IReadOnlyList<string> WaitsFor);
