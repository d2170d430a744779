using System.Globalization;
using Coterie.Host.Configuration;

namespace Coterie.Cli.Status;

/// <summary>Describes the change feeds that are behind, in one line for each node and table.</summary>
internal static class FeedLines
{
    /// <summary>Under load, some writes are always a few milliseconds from their feed.</summary>
    private const double NormalSecondsMax = 1;

    public static IEnumerable<string> Of(IEnumerable<NodeView> views) =>
        from view in views
        from feed in view.Report?.Feeds ?? []
        where feed.OldestSeconds > NormalSecondsMax
        select string.Create(
            CultureInfo.InvariantCulture,
            $"{view.Node.Label} has {feed.Writes} {(feed.Writes == 1 ? "write" : "writes")} to {feed.Keyspace}.{feed.Table} "
                + $"that the table's change feed does not show yet, the oldest {Duration.Describe(TimeSpan.FromSeconds(feed.OldestSeconds))} old");
}
