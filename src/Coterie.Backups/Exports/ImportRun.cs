using System.Text.Json;
using Coterie.Backups.Context;

namespace Coterie.Backups.Exports;

/// <summary>Imports an export: checks its files, puts its items, and counts the table.</summary>
internal sealed class ImportRun(ImportRequest request, BackupContext node) : TransferRun
{
    /// <summary>The most items that are written concurrently, so that they share fsyncs. The next constant limits their bytes.</summary>
    private const int ItemsAtOnce = 256;
    private const int BytesAtOnce = 1024 * 1024;

    protected override async Task<long> TransferAsync(CancellationToken cancellationToken)
    {
        var export = await ExportReader.OpenAsync(node.Storage.OpenStore, request.From, cancellationToken);
        ReportExport(export.Address);
        var table = await FindOrCreateAsync(cancellationToken);
        var mark = new ImportMark(table, export.Digest, node.Changer, node.Time);
        var resumed = mark.Position;
        if (resumed is not null)
        {
            Note($"resuming an interrupted import after {resumed:N0} items");
        }
        else
        {
            await CheckEmptyAsync(table, cancellationToken);
        }

        foreach (var (file, before) in FilesAfter(export, resumed ?? 0))
        {
            Report("checking", before, (double)before / Math.Max(export.Items, 1));
            await export.CheckAsync(file, cancellationToken);
        }

        if (resumed is null)
        {
            // Another import may have filled the table while the files were checked.
            await CheckEmptyAsync(table, cancellationToken);
            await mark.BeginAsync(cancellationToken);
        }

        await WriteAsync(export, table, mark, resumed ?? 0, cancellationToken);
        var count = await CountAsync(table, cancellationToken);
        await mark.EndAsync(cancellationToken);
        CheckCount(count, export.Items, expires: table.Table.Definition.ExpiryAttribute is not null);
        return export.Items;
    }

    /// <summary>Returns the data files that are not wholly before a position, each with the number of items in all earlier files.</summary>
    private static IEnumerable<(ExportFile File, long Before)> FilesAfter(ExportReader export, long position)
    {
        var before = 0L;
        foreach (var file in export.DataFiles)
        {
            if (before >= position || before + file.ItemCount > position)
            {
                yield return (file, before);
            }

            before += file.ItemCount;
        }
    }

    private static async Task PutAsync(TableClient table, ImportMark mark, ExportLine line, CancellationToken cancellationToken)
    {
        try
        {
            using var json = JsonDocument.Parse(line.Json, TableClient.Parsing);
            await (json.RootElement.ValueKind == JsonValueKind.Object && json.RootElement.TryGetProperty("Item", out var item)
                ? table.PutAsync(item, () => mark.Check(), cancellationToken)
                : throw new BackupException("it has no Item"));
        }
        catch (Exception exception) when (exception is JsonException or BackupException)
        {
            throw new BackupException($"line {line.Number} of {line.File} was not imported: {exception.Message}");
        }
    }

    private async Task<TableClient> FindOrCreateAsync(CancellationToken cancellationToken)
    {
        if (request.Definition is { } definition && await TableClient.FindAsync(node, request.Table) is null)
        {
            await TableClient.CreateAsync(node, TableDefinition.RequestOf(definition, request.Table), cancellationToken);
        }
        else if (request.Definition is not null)
        {
            Note($"{request.Table} exists already, so the definition is not used");
        }

        return await TableClient.FindAsync(node, request.Table) ?? throw new BackupException(
            $"DynamoDB's API has no table {request.Table}, and an export does not name its keys: create the table, or give --definition");
    }

    private async Task CheckEmptyAsync(TableClient table, CancellationToken cancellationToken)
    {
        if (!request.Overwrite && await table.HasItemsAsync(cancellationToken))
        {
            throw new BackupException($"{request.Table} has items: use an empty table, or replace those with the same keys (--overwrite)");
        }
    }

    private async Task WriteAsync(
        ExportReader export, TableClient table, ImportMark mark, long written, CancellationToken cancellationToken)
    {
        var (batch, bytes) = (new List<ExportLine>(), 0);
        foreach (var (file, before) in FilesAfter(export, written))
        {
            await foreach (var line in export.ReadAsync(file, cancellationToken).Where(line => before + line.Number > written))
            {
                batch.Add(line);
                bytes += line.Json.Length;
                if (batch.Count == ItemsAtOnce || bytes >= BytesAtOnce)
                {
                    await FlushAsync();
                }
            }
        }

        await FlushAsync();

        async Task FlushAsync()
        {
            await mark.PassAsync(written, cancellationToken);
            await Task.WhenAll(batch.Select(line => PutAsync(table, mark, line, cancellationToken)));
            (written, bytes) = (written + batch.Count, 0);
            batch.Clear();
            Report("importing", written, (double)written / Math.Max(export.Items, 1));

            // Yield, so that the next batch is not read on the thread that acknowledged the last write.
            await Task.Yield();
        }
    }

    private async Task<long> CountAsync(TableClient table, CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var page in table.ScanAsync("COUNT", cancellationToken))
        {
            count += page.Count;
            Report("counting", count, page.Fraction);
        }

        return count;
    }

    /// <summary>
    /// Checks that the table has at least as many items as the export. If the table lacks the original's range key, items overwrite each
    /// other without any error, and only the count shows that.
    /// </summary>
    private void CheckCount(long count, long exported, bool expires)
    {
        if (count < exported)
        {
            var problem = $"all {exported:N0} items were written, but {request.Table} has only {count:N0}: unless the others "
                + $"{(expires ? "have expired" : "were deleted")} since, its key is not that of the exported table";
            if (!expires)
            {
                throw new BackupException(problem);
            }

            Note(problem);
        }
        else if (request.Overwrite)
        {
            Note($"the count includes earlier items of {request.Table}, so it does not show that its key is that of the exported table");
        }
    }
}
