using System.Globalization;
using Coterie.Model.Items;
using Coterie.Model.Schema;

namespace Coterie.Dynamo.Backups;

/// <summary>The state of a table that RestoreTableFromBackup has created and not finished. It is stored in a tag of the table.</summary>
/// <param name="Node">
/// The only node that may fill the table. A second node could still be writing rows after clients have begun to write.
/// </param>
public sealed record TableRestore(BackupArn From, DateTimeOffset BackupTime, NodeId Node)
{
    /// <summary>The key of the tag that holds the state. Clients cannot set a tag with this prefix.</summary>
    internal const string Tag = "aws:coterie:restore";

    public static ItemTable Finished(ItemTable table) => table with { Tags = table.Tags.Remove(Tag) };

    /// <summary>
    /// Returns the table's definition with this state in its tag. The tag includes the table's id, so that it is ignored on a copy of the
    /// table.
    /// </summary>
    public ItemTable Mark(Guid id, ItemTable table) =>
        table with { Tags = table.Tags.SetItem(Tag, $"{id} {Node} {From.Table} {From.Id} {BackupTime:O}") };

    internal static TableRestore? Of(TableSchema schema, ItemTable table) =>
        table.Tags.GetValueOrDefault(Tag)?.Split(' ') is [var id, var node, var source, var backup, var time] && id == schema.Id.ToString()
            ? new(new BackupArn(source, backup), DateTimeOffset.Parse(time, CultureInfo.InvariantCulture), new NodeId(Guid.Parse(node)))
            : null;
}
