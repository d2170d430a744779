using System.Diagnostics.Metrics;
using Coterie.Node;
using Coterie.Replica.Feeds;

namespace Coterie.Host.Admin;

/// <summary>Metrics for change feeds: one series per table with a feed. A node without feeds has one series with empty labels.</summary>
internal static class FeedMeter
{
    private static readonly FeedBacklog None = new("", "", 0, TimeSpan.Zero);

    public static void Add(Meter meter, CoterieNode node)
    {
        Gauge("writes", "Writes stored on this node that are not in their table's feed yet", static backlog => backlog.Writes);
        Gauge("oldest_seconds", "Age of the oldest write that is not in its table's feed yet", static backlog => backlog.Age.TotalSeconds);

        void Gauge(string name, string description, Func<FeedBacklog, double> read) => meter.CreateObservableGauge(
            $"coterie.feed_backlog_{name}",
            () => node.FeedBacklogs.DefaultIfEmpty(None)
                .Select(backlog => new Measurement<double>(read(backlog), new("keyspace", backlog.Keyspace), new("table", backlog.Table))),
            null,
            description);
    }
}
