using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Progress;
using Coterie.Cli.Migrate.Rows;
using Coterie.Cli.Migrate.Schema;
using Coterie.Clients.Cql;
using Coterie.Model.Schema;

namespace Coterie.Cli.Migrate;

/// <summary>One migration run: copies schema and rows, then compares. It is idempotent, so it can be interrupted and rerun.</summary>
internal sealed class Migration(MigrateSettings settings, MigrationLinks links, MigrateOutput output, TimeProvider time) : IAsyncDisposable
{
    /// <summary>A table with fewer rows is read as a single token range.</summary>
    private const int SmallTableRows = 2_000;

    private const int LargeTableRanges = 256;

    private readonly CqlReader _source = new(links.Source, links.Retries);
    private readonly CqlReader _target = new(links.Target, links.Retries);

    /// <returns>Whether both clusters have the same rows in all tables but the skipped ones.</returns>
    /// <exception cref="FormatException">The options do not fit the two clusters.</exception>
    /// <exception cref="InvalidDataException">The state file cannot be used.</exception>
    /// <exception cref="IOException">A server does not answer.</exception>
    /// <exception cref="CqlErrorException">A server rejects a request that every migration needs.</exception>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var source = await ClusterInfo.ReadAsync(_source, cancellationToken);
        var target = await ClusterInfo.ReadAsync(_target, cancellationToken);
        var progress = settings.VerifyOnly ? null : MigrationProgress.Open(settings.StateFile, source.Name, target.Name, time);
        var schema = await SchemaReader.ReadAsync(_source, settings.Keyspaces, cancellationToken);
        if (settings.Keyspaces.FirstOrDefault(name => schema.Keyspaces.All(keyspace => keyspace.Name != name)) is { } unknown)
        {
            throw new FormatException($"there is no keyspace {unknown} in the source");
        }

        if (settings.SkippedTables.Except(schema.Tables.Select(static table => table.FullName)).FirstOrDefault() is { } missing)
        {
            throw new FormatException($"--skip-table: there is no table {missing} among those to copy");
        }

        schema = schema with { Tables = [.. schema.Tables.ExceptBy(settings.SkippedTables, static table => table.FullName)] };
        schema = await ColumnMasks.CheckAsync(_source, links.Source.Credentials?.User, schema, cancellationToken);
        var copy = new SchemaCopy(_target, new ReplicationFit(target.Datacenters, settings.Replication));
        var found = settings.VerifyOnly ? await copy.MatchAsync(schema, mayAddColumns: false, cancellationToken) : await copy.ApplyAsync(schema, cancellationToken);
        output.ShowPlan(source, target, found.Count, copy.Skipped);
        var tables = new List<TableCopy>();
        foreach (var (table, targetId) in found)
        {
            tables.Add(await PrepareAsync(table, targetId, progress?.State, cancellationToken));
        }

        var copied = progress is null || await CopyAsync(tables, progress, cancellationToken);
        var differentOptions = copy.Skipped.Count(static item => item.Kind == OptionDifferences.Kind);
        var areAlike = await VerifyAsync(tables, differentOptions, cancellationToken);
        var behind = schema.Tables.Select(static table => table.FullName).Except(found.Select(static one => one.Table.FullName)).ToList();
        output.ShowLeftBehind(behind);
        return areAlike && copied && behind.Count == 0;
    }

    public async ValueTask DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    private async Task<TableCopy> PrepareAsync(TableDefinition table, Guid targetId, MigrationState? state, CancellationToken cancellationToken)
    {
        var columns = new TableShape(table, sourceReportsMultiCell: false).Values;
        var shape = new TableShape(table, await ReportsWriteTimeAsync(table, columns.FirstOrDefault(static column => column.Kind == CellKind.Whole), cancellationToken))
        {
            HiddenTimeToLive = settings.HiddenTimeToLive,
            SourceReportsFrozen = await ReportsWriteTimeAsync(table, columns.FirstOrDefault(static column => column.IsFrozenCollection), cancellationToken),
        };
        var any = await _target.ExecuteAsync(shape.SelectKeys(1), cancellationToken);
        var known = state?.Tables.GetValueOrDefault(table.FullName);
        if (known is null || known.SourceId != table.Id || known.TargetId != targetId)
        {
            var first = await _source.ExecuteAsync(shape.SelectKeys(SmallTableRows), cancellationToken);
            known = new TableProgress(table.Id, targetId, HadRows: any.Rows.Count > 0, first.Rows.Count < SmallTableRows ? 1 : LargeTableRanges);
            state?.Tables[table.FullName] = known;
        }

        return new TableCopy(shape, any.Columns ?? [], known);
    }

    /// <summary>Whether the source accepts <c>writetime</c> on the column; true if the column is null. Older versions reject it for collections.</summary>
    private async Task<bool> ReportsWriteTimeAsync(TableDefinition table, ValueColumn? column, CancellationToken cancellationToken)
    {
        try
        {
            if (column is not null)
            {
                await _source.ExecuteAsync($"SELECT writetime({CqlText.QuotedName(column.Name)}) FROM {SchemaStatements.Name(table.Keyspace, table.Name)} LIMIT 1", cancellationToken);
            }

            return true;
        }
        catch (CqlErrorException)
        {
            return false;
        }
    }

    private async Task<bool> CopyAsync(List<TableCopy> tables, MigrationProgress progress, CancellationToken cancellationToken)
    {
        // Before writing any row, save which target tables were not empty.
        progress.Save();

        // Copy the unfinished ranges first. Ranges that an interrupted run finished are compared again last, since they may have changed.
        var left = tables.SelectMany(static table => table.Progress.Left.Select(range => (table, range)));
        var done = tables.SelectMany(static table => table.Progress.Done.Select(range => (table, range)));
        List<(TableCopy Table, int Range)> ranges = [.. left, .. done];
        var tally = new Tally(ranges.Count);
        output.ShowBegin(tables.Sum(static table => table.Progress.Done.Count));
        await using var writer = new CqlWriter(links.Target, links.Retries);
        try
        {
            await output.WatchAsync("copying", tally, links.Retries, () => RangeLoop.RunAsync(ranges, settings.Parallel, tally, async (table, range, token) =>
            {
                var notes = progress.CopiedRowsPath(table.Progress, range);
                await (table.Shape.IsLeaderBased
                    ? new LeaderRangeCopy(links, writer, table, CopiedRows.Open(notes), tally, time).RunAsync(range, token)
                    : new RangeCopy(links, writer, table, progress.State.CopiedUpTo, tally).RunAsync(range, notes, token));
                progress.Finish(table.Progress, range);
            }, cancellationToken));

            // Mark the run complete even if one table failed, so that the next run still copies all changes to the other tables.
            progress.State.IsComplete = true;
        }
        finally
        {
            progress.Save();
        }

        output.ShowCopied(tally, tables);
        return tally.Different == 0 && tables.All(static table => table.Failure is null);
    }

    private async Task<bool> VerifyAsync(List<TableCopy> tables, int differentOptions, CancellationToken cancellationToken)
    {
        var healthy = tables.Where(static table => table.Failure is null).ToList();
        var tally = new Tally(healthy.Sum(static table => table.Progress.Ranges));
        var ranges = healthy.SelectMany(static table => Enumerable.Range(0, table.Progress.Ranges).Select(range => (table, range)));
        await output.WatchAsync("comparing", tally, links.Retries, () => RangeLoop.RunAsync(
            ranges, settings.Parallel, tally, (table, range, token) => RangeVerification.RunAsync(links, table, range, tally, token), cancellationToken));
        output.ShowCompared(tally, tables, differentOptions);
        return tally.Different == 0 && tables.All(static table => table.Failure is null);
    }
}
