using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Rows;

namespace Coterie.Cli.Migrate;

/// <summary>Compares the rows of one token range in both clusters, value by value.</summary>
internal static class RangeVerification
{
    public static async Task RunAsync(MigrationLinks links, TableCopy table, int range, Tally tally, CancellationToken cancellationToken)
    {
        await foreach (var (source, target) in RangeReader.ReadAsync(links, table, range, tally, cancellationToken))
        {
            var difference = source is null ? "only in the target" : target is null ? "only in the source" : RowDifference.AreAlike(source, target) ? null
                : target.NewestTime > source.NewestTime ? "newer values in the target"
                : "different values";
            if (difference is not null)
            {
                tally.CountDifferent(() => $"{table.Describe((source ?? target)!)}: {difference}");
            }
        }
    }
}
