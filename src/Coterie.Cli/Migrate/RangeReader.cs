using System.Runtime.CompilerServices;
using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Rows;

namespace Coterie.Cli.Migrate;

/// <summary>Reads one token range of a table from both clusters, and pairs the rows by key.</summary>
internal static class RangeReader
{
    /// <summary>The number of rows per call to the rate limiter, chosen so that pauses are both short and few.</summary>
    private const int RateStep = 50;

    public static async IAsyncEnumerable<(StoredRow? Source, StoredRow? Target)> ReadAsync(
        MigrationLinks links, TableCopy table, int range, Tally tally, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var source = new CqlReader(links.Source, links.Retries);
        await using var target = new CqlReader(links.Target, links.Retries);
        var tokens = TokenRange.Part(range, table.Progress.Ranges);
        var read = 0;
        await foreach (var pair in RowPairs.MatchAsync(
            new RowReader(source, table.Shape, table.Order, ofSource: true).ReadAsync(tokens, cancellationToken),
            new RowReader(target, table.Shape, table.Order, ofSource: false).ReadAsync(tokens, cancellationToken),
            cancellationToken))
        {
            tally.CountRow(pair.Source is { IsStatic: false }, pair.Target is { IsStatic: false });
            yield return pair;
            if (pair.Source is not null && ++read % RateStep == 0)
            {
                await links.Rate.WaitAsync(RateStep, cancellationToken);
            }
        }

        await links.Rate.WaitAsync(read % RateStep, cancellationToken);
    }
}
