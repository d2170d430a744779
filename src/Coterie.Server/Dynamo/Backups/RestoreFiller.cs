using Coterie.Dynamo.Backups;
using Coterie.Dynamo.Tables;
using Coterie.Server.Dynamo.Background;
using Coterie.Server.Dynamo.Items;

namespace Coterie.Server.Dynamo.Backups;

/// <summary>
/// Fills the tables that RestoreTableFromBackup has created through this node, one at a time, and also after a restart. A table becomes
/// active once its indexes are built, and is deleted if it cannot be filled.
/// </summary>
internal sealed class RestoreFiller(LoopParts parts, IClusterBackups backups) : TableLoop(parts, Period)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private ItemTables Tables => Parts.Items.Tables;

    protected override bool Concerns(DynamoTable table) =>
        table.Restore is { Node: var node } && (node == Parts.Self || !Parts.Metadata.Current.Nodes.ContainsKey(node));

    protected override async Task VisitAsync(DynamoTable table)
    {
        if (table.Restore!.Node != Parts.Self)
        {
            // The node that was filling the table has left the cluster, so claim the restore for this node. Only one node's claim succeeds,
            // because each names the version of the table's definition.
            await Tables.TryChangeAsync(table, (table.Restore with { Node = Parts.Self }).Mark(table.Schema.Id, table.Definition));
            return;
        }

        if (!await backups.TryFillAsync(Tables.Current(table), Stopping))
        {
            await Tables.DeleteAsync(Tables.Current(table));
            return;
        }

        while (!Tables.Current(table).Indexes.All(static index => index.IsFilled))
        {
            await Task.Delay(Period, Parts.Time, Stopping);
        }

        await Tables.ChangeAsync(table, TableRestore.Finished);
    }
}
