using Coterie.Backups.Context;
using Coterie.Dynamo;

namespace Coterie.Backups.Exports;

/// <summary>Scans a table into a new export.</summary>
internal sealed class ExportRun(ExportRequest request, BackupContext node) : TransferRun
{
    protected override async Task<long> TransferAsync(CancellationToken cancellationToken)
    {
        var table = await TableClient.FindAsync(node, request.Table)
            ?? throw new BackupException($"DynamoDB's API has no table {request.Table}");
        using var export = new ExportWriter(node.Storage.OpenStore(request.To), node.Time.GetUtcNow(), node.Ids.NextGuid());
        await export.BeginAsync(cancellationToken);
        ReportExport(export.Address);
        await foreach (var page in table.ScanAsync("ALL_ATTRIBUTES", cancellationToken))
        {
            foreach (var item in page.Answer.GetProperty("Items").EnumerateArray())
            {
                await export.AddAsync(item, cancellationToken);
            }

            Report("exporting", export.Items, page.Fraction);
        }

        await export.FinishAsync(table.Table.ArnIn(DynamoScope.LocalRegion), table.Current().Id, node.Time.GetUtcNow(), cancellationToken);
        return export.Items;
    }
}
