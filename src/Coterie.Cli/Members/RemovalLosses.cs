using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Members;

/// <summary>Describes the data that may be lost by removing a node: any data that might exist only on that node.</summary>
internal static class RemovalLosses
{
    /// <summary>Returns one line for each kind of possible loss.</summary>
    /// <param name="others">The status reports of the remaining nodes.</param>
    public static IEnumerable<string> Describe(RemoveNodeAnswer answer, IEnumerable<NodeView> others) =>
    [
        "writes that no other replica has acknowledged, such as those at consistency level ONE, and hints that it kept for other nodes"
            + ", including writes at ANY and parts of logged batches",
        .. answer.FewerCopies.Select(static one =>
            $"writes to {one.Table} that only {one.Gone} of {one.Copies} replicas have acknowledged: "
                + "that many nodes are being removed before others have copies of their data"),
        .. answer.LostTables.Select(static table => $"rows of {table}: some have no copy on any other node"),
        .. others.Where(static other => other.Report is null).Select(static other => $"rows whose only other copy is on {other.Node.Label}, if that node is lost too: it does not answer"),
        .. others.Where(static other => other.Report is { Incomplete: > 0 }).Select(static other =>
            $"rows whose only other copy should be on {other.Node.Label}: it has lost data and has not recovered all of it"),
    ];
}
