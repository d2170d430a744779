using Coterie.Cli.Cql;
using Coterie.Host.Configuration;

namespace Coterie.Cli.Status;

/// <summary>Prints when each table's replicas were last known to be equal, then one line per failed comparison.</summary>
internal static class EqualityTable
{
    /// <param name="tables">The repair state of each table, according to the nodes that responded.</param>
    /// <param name="silent">The nodes that did not respond. The pairs that they compare are not counted.</param>
    public static void Show(IReadOnlyList<TableEquality> tables, IReadOnlyList<string> silent)
    {
        if (tables.Count == 0)
        {
            return;
        }

        ResultTable.Write(
            ResultTable.CreateConsole(!Console.IsOutputRedirected),
            [("table", false), ("replicas known to be equal", false)],
            [.. tables.Select(static table => new[] { $"{table.Keyspace}.{table.Table}", Describe(table) })]);
        if (silent.Count > 0)
        {
            Console.WriteLine($"These times leave out the comparisons made by nodes that do not answer: {string.Join(", ", silent)}");
        }

        foreach (var table in tables)
        {
            foreach (var failure in table.Failures)
            {
                Console.WriteLine($"{table.Keyspace}.{table.Table}: {failure.Node} could not compare with {failure.Peer}: {failure.Reason}");
            }
        }
    }

    private static string Describe(TableEquality table) =>
        table.SecondsSinceEqual is { } seconds ? $"{Duration.Describe(TimeSpan.FromSeconds(seconds))} ago"
        : table.WhyNoPairs is { } reason ? reason
        : table.PairsNeverEqual == table.Pairs ? "not since the nodes started"
        : $"only {table.Pairs - table.PairsNeverEqual} of {table.Pairs} pairs of replicas so far";
}
