using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Members;

/// <summary>Says what a takeover does and what it may lose.</summary>
internal static class TakeOverLosses
{
    /// <param name="datacenter">The data centre that is given up; null if there is none.</param>
    public static IEnumerable<string> Of(
        RecoveryReport report, IReadOnlyList<PeerReport> nodes, IReadOnlyList<PeerReport> gone, string? datacenter)
    {
        if (gone.Count > 0)
        {
            yield return $"The other {nodes.Count - gone.Count} of {nodes.Count} nodes will continue without "
                + $"{string.Join(", ", gone.Select(NamedNode.Describe))}.";
            yield return "These nodes will be removed for good: make sure they are off.";
        }

        if (datacenter is not null)
        {
            yield return $"Keyspaces will keep no copies in {datacenter}. One that has no others moves here, without its rows.";
            yield return "Leader-based keyspaces that were dropped can no longer be brought back.";
            yield return 2 * gone.Count > nodes.Count
                ? $"{datacenter} has most of the nodes. If it returns, it is refused but may go on by itself: stop its nodes by hand."
                : $"If {datacenter} returns, its nodes stop by themselves. Until then, they may acknowledge writes that will be lost.";
        }

        if (report.Unfenced.Count > 0)
        {
            yield return $"The earlier disks of {NamedNode.Labels(nodes, report.Unfenced)} will be shut out for good: erase them.";
        }

        if (report.Starting.Count > 0)
        {
            yield return $"Still starting: {NamedNode.Labels(nodes, report.Starting)}. Their copies will be used, so less may be lost.";
        }

        yield return "Data that only the lost disks may have will be lost:";
        yield return "- writes that no other replica has acknowledged, hints that they kept for other nodes, "
            + "and schema changes that no other node has received";
        if (datacenter is not null)
        {
            yield return $"- writes at LOCAL_QUORUM or below that {datacenter} has acknowledged and not yet sent here, "
                + "and parts of batches";
        }

        foreach (var line in OfTables(report))
        {
            yield return line;
        }
    }

    /// <summary>Says from which time the lost nodes' writes to leaderless tables may be missing; null if no survivor shares any.</summary>
    /// <param name="survivors">The bounds of each remaining node; null if it has not answered.</param>
    /// <param name="asked">A time before they were asked.</param>
    public static string? Since(
        RecoveryReport report, IReadOnlyList<StalenessReport?> survivors, IReadOnlyList<PeerReport> gone, DateTimeOffset asked)
    {
        // One survivor of a group is enough, because repair copies its rows to the others.
        var bounds = survivors.SelectMany(static one => one?.Groups ?? []).ToList();
        var ages = bounds.Where(bound => gone.Any(node => node.Id == bound.Peer))
            .GroupBy(static bound => (bound.Group, bound.Peer), static (_, same) => same.Min(static bound => bound.Seconds))
            .ToList();

        // The receipts from a node with an emptied disk may be of its new disk, and then say nothing of the earlier one.
        return ages.Contains(null) || survivors.Contains(null) || (report.Unfenced.Count > 0 && bounds.Count > 0)
            ? "It is unknown from which time writes to leaderless tables may be lost."
            : ages.Max() is { } age
                ? $"In leaderless ranges with a surviving copy, writes that were acknowledged before {asked.AddSeconds(-age):u} "
                    + "are here. Later ones may be lost."
                : null;
    }

    private static IEnumerable<string> OfTables(RecoveryReport report) =>
    [
        .. report.StoppedTables.Select(static table =>
            $"- acknowledged writes to {table} that the surviving copy has not received, even parts of batches and transactions"),
        .. report.LostTables.Select(static table => $"- rows of {table}: some may have no copy left"),
        .. report.Feeds.Select(static table => $"- the records in the feed of {table}: its readers get a break, and must rebuild"),
        .. report.Streams.Select(static table => $"- the stream of {table}: it is turned off, and you must enable a new one"),
    ];
}
