using System.Buffers.Binary;
using Coterie.Model.Schema;
using Coterie.Protocol;

namespace Coterie.Cli.Migrate.Rows;

/// <summary>Turns row changes into CQL statements. The TTL is always explicit, so that 0 overrides the table's default TTL.</summary>
internal static class RowStatements
{
    public static WireStatement Of(TableShape shape, RowChange change)
    {
        var columns = change.Cells.Select(cell => shape.Values[cell.Column]);
        var values = change.Cells.Where(static cell => cell.Kind != CellChangeKind.Delete).Select(static cell => cell.Value);
        var key = change.Row.Key;
        ReadOnlyMemory<byte>[] time = shape.TakesTimestamps ? [Time(change)] : [];
        return change.Kind switch
        {
            RowChangeKind.Insert => new WireStatement(shape.Insert(columns), [.. key, .. values, .. time, TimeToLive(shape, change)]),
            RowChangeKind.Update => new WireStatement(
                shape.Update(change.Cells.Select(cell => Assignment(shape, cell)), change.Row.IsStatic),
                [.. time, TimeToLive(shape, change), .. values, .. key]),
            _ => new WireStatement(shape.Delete(columns, change.Row.IsStatic), [.. time, .. key]),
        };
    }

    /// <summary>One statement that makes all changes to a row, if the row still has the values that were read.</summary>
    /// <param name="read">The target's row; null if it had none.</param>
    public static WireStatement IfStill(TableShape shape, StoredRow? read, IReadOnlyList<RowChange> changes)
    {
        List<WireStatement> all = [Conditional(shape, read, changes[0]), .. changes.Skip(1).Select(change => Of(shape, change))];
        return all.Count == 1 ? all[0] : new WireStatement(
            $"BEGIN BATCH {string.Join("; ", all.Select(static one => one.Text))}; APPLY BATCH",
            [.. all.SelectMany(static one => one.Values)]);
    }

    private static WireStatement Conditional(TableShape shape, StoredRow? read, RowChange change)
    {
        var plain = Of(shape, change);
        if (change.Kind == RowChangeKind.Insert)
        {
            return plain with { Text = shape.Insert(change.Cells.Select(cell => shape.Values[cell.Column]), ifNotExists: true) };
        }

        var conditions = shape.Values.Index().Where(column => column.Item.IsStatic == change.Row.IsStatic)
            .Select(column => $"{CqlText.QuotedName(column.Item.Name)} = {(read?.Cells[column.Index] is null ? "null" : "?")}");
        return new WireStatement(
            $"{plain.Text} IF {string.Join(" AND ", conditions.DefaultIfEmpty("EXISTS"))}",
            [.. plain.Values, .. (read?.Cells ?? []).OfType<StoredCell>().Select(static cell => cell.Value)]);
    }

    private static string Assignment(TableShape shape, CellChange cell)
    {
        var name = CqlText.QuotedName(shape.Values[cell.Column].Name);
        return cell.Kind switch
        {
            CellChangeKind.Add => $"{name} = {name} + ?",
            CellChangeKind.Remove => $"{name} = {name} - ?",
            _ => $"{name} = ?",
        };
    }

    private static byte[] Time(RowChange change)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, change.Time);
        return bytes;
    }

    /// <summary>
    /// The change's TTL. A target with <c>max_ttl</c> needs one in every write, also in one that removes elements or has no
    /// values. A value that is known to live longer is not shortened; the target refuses it.
    /// </summary>
    private static byte[] TimeToLive(TableShape shape, RowChange change)
    {
        var isUnknown = change.Row.NewestTime is null || change.Cells.All(static cell => cell.Kind == CellChangeKind.Remove);

        // A source node whose clock is behind can report more than the source's own limit.
        var isOverstated = shape.SourceFitsMaxTimeToLive && (change.TimeToLive == 0 || change.TimeToLive > shape.MaxTimeToLive);
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, isUnknown || isOverstated ? shape.UnknownTimeToLive : change.TimeToLive);
        return bytes;
    }
}
