using System.Diagnostics.Metrics;
using System.Globalization;
using Coterie.Node;
using Coterie.Server;
using Coterie.Storage;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Coterie.Host.Admin;

/// <summary>Metrics for each table. Tables beyond <see cref="TableRequests.TablesMax"/> share the series with empty names.</summary>
internal static class TableMeter
{
    private static readonly (string Name, RequestKind Kind)[] Kinds = [("read", RequestKind.Read), ("write", RequestKind.Write)];

    public static void Add(Meter meter, CoterieNode node, IStorageEngine engine)
    {
        var sizes = new TableSizes(() => node.Metadata, engine);
        meter.CreateObservableGauge(
            "coterie.table_bytes",
            () => sizes.Take().Select(static size => new Measurement<long>(size.Bytes, Names(size.Keyspace, size.Table))),
            null,
            "Approximate size of a table's rows on this node, as of the previous export");
        meter.CreateObservableCounter(
            "coterie.table_requests",
            () => Series().Select(static one => new Measurement<long>(one.Times.Count, one.Tags)),
            null,
            "Clients' requests to a table through this node");
        meter.CreateObservableCounter(
            "coterie.table_request_seconds",
            () => Series().Select(static one => new Measurement<double>(one.Times.Total.TotalSeconds, one.Tags)),
            null,
            "How long those requests took in all");
        meter.CreateObservableCounter(
            "coterie.table_slow_requests",
            () => from one in Series()
                  from slower in one.Times.Slower
                  let bound = new Tag("over", slower.Bound.TotalSeconds.ToString(CultureInfo.InvariantCulture))
                  select new Measurement<long>(slower.Count, [.. one.Tags, bound]),
            null,
            "Those requests that took more than so many seconds");

        IEnumerable<(RequestTimes Times, Tag[] Tags)> Series() =>
            from counts in node.Counters.Server.Tables.Of(node.Metadata)
            from kind in Kinds
            select (counts.Of(kind.Kind), (Tag[])[.. Names(counts.Keyspace, counts.Table), new("kind", kind.Name)]);
    }

    public static Tag[] Names(string keyspace, string table) => [new("keyspace", keyspace), new("table", table)];
}
