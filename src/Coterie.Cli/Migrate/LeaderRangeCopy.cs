using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Progress;
using Coterie.Cli.Migrate.Rows;
using Coterie.Clients.Cql;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate;

/// <summary>Brings one token range of a leader-based target table up to date with the source.</summary>
/// <remarks>
/// A leader assigns its own timestamps, so a copied row would overwrite an application's newer write. A row is therefore changed only if it
/// is still as the last copy left it, with a write that is conditional on the values that were read. The migration's comparison reports the
/// other rows.
/// </remarks>
internal sealed class LeaderRangeCopy(
    MigrationLinks links, CqlWriter writer, TableCopy table, CopiedRows notes, Tally tally, TimeProvider time)
{
    private const int RowsAtOnce = 500;

    private readonly LeaderCopies _copies = new(table.Shape, notes);

    private long Now => time.GetUtcNow().ToUnixTimeSeconds();

    public async Task RunAsync(int range, CancellationToken cancellationToken)
    {
        var outdated = new List<Pair>();
        var lacksTimes = false;
        await foreach (var (source, target) in RangeReader.ReadAsync(links, table, range, tally, cancellationToken))
        {
            var key = (source ?? target)!.Place.Fingerprint();
            if (source is not null && target is not null && _copies.IsCurrent(key, source, target))
            {
                lacksTimes |= _copies.LacksTime(key, target);
            }
            else if (_copies.IsUntouched(key, target, Now))
            {
                outdated.Add(new Pair(key, source, target));
                lacksTimes = true;
            }

            if (outdated.Count == RowsAtOnce)
            {
                await WriteAsync(outdated, cancellationToken);
            }
        }

        await WriteAsync(outdated, cancellationToken);
        if (lacksTimes)
        {
            await NoteTimesAsync(range, cancellationToken);
        }
    }

    private async Task WriteAsync(List<Pair> rows, CancellationToken cancellationToken)
    {
        var began = Now;
        notes.Note([.. rows.Select(row => _copies.BeforeWrite(row.Key, row.Source))]);
        var applied = await Task.WhenAll(rows.Select(row => TryWriteAsync(row, cancellationToken)));
        notes.Note([.. rows.Where((_, place) => applied[place]).SelectMany(row => _copies.AfterWrite(row.Key, row.Source, began))]);
        rows.Clear();
    }

    private async Task<bool> TryWriteAsync(Pair row, CancellationToken cancellationToken)
    {
        var changes = RowDifference.ForLeader(row.Source, row.Target);
        try
        {
            if (changes.Count > 0
                && !IsApplied(await writer.ExecuteAsync(RowStatements.IfStill(table.Shape, row.Target, changes), 0, cancellationToken)))
            {
                return false;
            }

            tally.CountChanges(changes);
            return true;
        }
        catch (CqlErrorException e)
        {
            tally.CountDifferent(() => $"{table.Describe(changes[0].Row)}: refused: {e.Message}");
            return false;
        }

        static bool IsApplied(CqlResult result) => result.Rows[0][0] is { Span: [not 0] };
    }

    private async Task NoteTimesAsync(int range, CancellationToken cancellationToken)
    {
        await using var target = new CqlReader(links.Target, links.Retries);
        var reader = new RowReader(target, table.Shape, table.Order, ofSource: false);
        var times = new List<(UInt128, long)>();
        await foreach (var row in reader.ReadAsync(TokenRange.Part(range, table.Progress.Ranges), cancellationToken))
        {
            var key = row.Place.Fingerprint();
            if (_copies.LacksTime(key, row))
            {
                times.Add(_copies.AfterRead(key, row));
            }
        }

        notes.Note(times);
    }

    private sealed record Pair(UInt128 Key, StoredRow? Source, StoredRow? Target);
}
