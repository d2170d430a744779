using Coterie.Cli.Cql;
using Coterie.Host.Admin;

namespace Coterie.Cli.Status;

/// <summary>Prints how stale each table can be in each region, then one line per failed comparison.</summary>
internal static class StalenessTable
{
    /// <param name="tables">The repair state of each table, according to the nodes that responded.</param>
    /// <param name="silent">The nodes that did not respond. Their own bounds are not known.</param>
    public static void Show(IReadOnlyList<TableStaleness> tables, IReadOnlyList<string> silent)
    {
        if (tables.Count == 0)
        {
            return;
        }

        ResultTable.Write(
            ResultTable.CreateConsole(!Console.IsOutputRedirected),
            [("table", false), ("region", false), ("has all writes older than", false), ("stalest nodes", false)],
            [.. tables.SelectMany(RowsOf)]);
        if (silent.Count > 0)
        {
            Console.WriteLine($"These bounds leave out the nodes that do not answer: {string.Join(", ", silent)}");
        }

        foreach (var table in tables)
        {
            foreach (var failure in table.Failures)
            {
                Console.WriteLine($"{table.Keyspace}.{table.Table}: {failure.Node} could not compare with {failure.Peer}: {failure.Reason}");
            }
        }
    }

    private static IEnumerable<string[]> RowsOf(TableStaleness table)
    {
        var name = $"{table.Keyspace}.{table.Table}";
        return table.Regions.Select(one => new[] { name, one.Datacenter, RegionBound.Describe(one.Seconds), one.DescribeNodes() })
            .DefaultIfEmpty([name, "", table.WhyNoPairs ?? RegionBound.Describe(null), ""]);
    }
}
