using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Progress;
using Coterie.Cli.Migrate.Rows;
using Coterie.Clients.Cql;

namespace Coterie.Cli.Migrate;

/// <summary>Brings one token range of a target table up to date with the source.</summary>
/// <remarks>
/// A row that exists only in the target is deleted if an earlier run copied it. The delete uses the write time of that copy, so it never
/// covers what an application has written to the target since. Copies are identified by write time where that is reliable, and by
/// <see cref="CopiedRows"/> otherwise.
/// </remarks>
/// <param name="copiedUpTo">See <see cref="MigrationState.CopiedUpTo"/>.</param>
internal sealed class RangeCopy(MigrationLinks links, CqlWriter writer, TableCopy table, long copiedUpTo, Tally tally)
{
    private const int ChangesAtOnce = 500;

    /// <summary>Whether write times cannot tell the copied rows from the target's own.</summary>
    private bool NotesEachRow => table.Progress.HadRows || table.Shape.IsAddWins;

    public async Task RunAsync(int range, string notesPath, CancellationToken cancellationToken)
    {
        var copied = CopiedRows.Open(notesPath);
        var changes = new List<RowChange>();
        await foreach (var (source, target) in RangeReader.ReadAsync(links, table, range, tally, cancellationToken))
        {
            if (source is not null && NeedsChoice(source))
            {
                tally.CountDifferent(() =>
                    $"{table.Describe(source)}: the source does not show whether all of it expires: add --hidden-ttl expire, or keep");
                continue;
            }

            var times = TimesOf((source ?? target)!, copied) with { KeepsHidden = table.Shape.HiddenTimeToLive == HiddenTimeToLive.Keep };
            var rowChanges = table.Shape.IsAddWins ? RowDifference.ForAddWins(source, target, times)
                : table.Shape.UnknownTimeToLive > 0 ? RowDifference.ForExpiring(source, target, times)
                : RowDifference.Between(source, target, times);
            changes.AddRange(rowChanges);
            tally.CountChanges(rowChanges);
            if (changes.Count >= ChangesAtOnce)
            {
                await WriteAsync(changes, copied, cancellationToken);
            }
        }

        await WriteAsync(changes, copied, cancellationToken);
    }

    private bool NeedsChoice(StoredRow source) => table.Shape is { HiddenTimeToLive: null, MaxTimeToLive: 0 }
        && (RowDifference.HidesTimeToLive(source) || (table.Shape.DefaultTimeToLive > 0 && source.NewestTime is null));

    private CopyTimes TimesOf(StoredRow row, CopiedRows copied)
    {
        var noted = copied.IsEmpty ? null : copied.TimeOf(row.Place.Fingerprint());
        long? known = NotesEachRow ? null : copiedUpTo;
        return new CopyTimes(noted > known || known is null ? noted : known, Math.Max(copiedUpTo, (noted ?? long.MinValue) + 1));
    }

    private async Task WriteAsync(List<RowChange> changes, CopiedRows copied, CancellationToken cancellationToken)
    {
        copied.Note([
            .. changes.Where(change => change.Kind is RowChangeKind.Insert or RowChangeKind.Update
                    && (NotesEachRow || change.Time > copiedUpTo))
                .Select(static change => (change.Row.Place.Fingerprint(), change.Time)),
        ]);
        await Task.WhenAll(changes.Select(change => WriteAsync(change, cancellationToken)));
        changes.Clear();
    }

    private async Task WriteAsync(RowChange change, CancellationToken cancellationToken)
    {
        try
        {
            await writer.ExecuteAsync(RowStatements.Of(table.Shape, change), change.Time, cancellationToken);
        }
        catch (CqlErrorException e)
        {
            tally.CountDifferent(() => $"{table.Describe(change.Row)}: refused: {e.Message}");
        }
    }
}
