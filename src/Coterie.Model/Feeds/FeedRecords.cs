using System.Collections.Immutable;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Feeds;

/// <summary>
/// The columns of the table <c>TABLE_feed</c>. A record is one entry of a mutation: a change of one row, or one deletion.
/// Column ids rise in the order in which <see cref="FeedRecordWriter"/> finds the values.
/// </summary>
public sealed class FeedRecords
{
    private readonly List<ColumnSchema> _columns =
        [FeedNames.ShardColumn, new(FeedNames.Sequence, ColumnKind.Clustering, NativeType.BigInt, 0, false, default)];

    internal FeedRecords(Feed feed)
    {
        var table = feed.Table;
        (TableId, Id) = (Add(FeedNames.TableId, NativeType.Uuid), Add(FeedNames.Id, NativeType.Uuid));
        (Operation, Timestamp) = (Add(FeedNames.Operation, NativeType.Text), Add(FeedNames.Timestamp, NativeType.BigInt));
        (TimeToLive, Expiry) = (Add("feed_ttl", NativeType.Int), Add("feed_expires_at", NativeType.Timestamp));
        PartitionKey = [.. table.PartitionKey.Select(column => Add(column.Name, column.Type))];
        Clustering = [.. table.Clustering.Select(column => Add(column.Name, column.Type))];
        if (!table.Clustering.IsEmpty)
        {
            var bound = new TupleType([.. table.Clustering.Select(static column => column.Type)]);
            From = new Bound(Add("feed_from", bound), Add("feed_from_inclusive", NativeType.Boolean));
            To = new Bound(Add("feed_to", bound), Add("feed_to_inclusive", NativeType.Boolean));
        }

        Values = table.Statics.Concat(table.Regulars).OrderBy(static column => column.Id.Value).ToDictionary(static column => column.Id, Add);
        (Deleted, Replaced) = (Add("feed_deleted", SetOf(NativeType.Text)), Add("feed_replaced", SetOf(NativeType.Text)));
        Schema = feed.Derive(FeedNames.RecordsSuffix, feed.Log.StorageId, [.. _columns]);
    }

    public TableSchema Schema { get; }

    internal ColumnId TableId { get; }

    internal ColumnId Id { get; }

    internal ColumnId Operation { get; }

    internal ColumnId Timestamp { get; }

    internal ColumnId TimeToLive { get; }

    internal ColumnId Expiry { get; }

    internal ImmutableArray<ColumnId> PartitionKey { get; }

    internal ImmutableArray<ColumnId> Clustering { get; }

    internal Bound From { get; }

    internal Bound To { get; }

    /// <summary>Where each static or regular column of the table is shown, by its id there.</summary>
    internal Dictionary<ColumnId, Shown> Values { get; }

    internal ColumnId Deleted { get; }

    internal ColumnId Replaced { get; }

    /// <summary>How many numbers a mutation takes. Part of the storage format.</summary>
    public static int CountOf(ReadOnlySpan<byte> mutation)
    {
        var reader = new MutationReader(mutation);
        if (AttachedRecords.CountOf(reader) is { } attached)
        {
            return attached;
        }

        var count = 0;
        while (reader.MoveNext())
        {
            count += IsRecord(reader) ? 1 : 0;
        }

        return count;
    }

    /// <summary>False for entries that no client has written: a header that only announces range tombstones, and a write intent.</summary>
    internal static bool IsRecord(in MutationReader entry) => (EntryKind)entry.EntryKey[0] switch
    {
        EntryKind.Header => !new RowReader(entry.Row).RowDeletion.IsNone,
        EntryKind.Static => new RowReader(entry.Row) is var row && row.MoveNext() && row.Column != PartitionIntent.Column,
        _ => true,
    };

    private static SetType SetOf(CqlType element) => new(element, frozen: false);

    private ColumnId Add(string name, CqlType type)
    {
        _columns.Add(new ColumnSchema(name, ColumnKind.Regular, type, 0, false, new ColumnId((ushort)_columns.Count)));
        return _columns[^1].Id;
    }

    private Shown Add(ColumnSchema column)
    {
        var value = Add(column.Name, column.Type);
        ColumnId? positions = column.Type is ListType { IsMultiCell: true } ? Add($"feed_keys_{column.Name}", SetOf(NativeType.Blob)) : null;
        var key = column.Type switch
        {
            { IsMultiCell: false } => null,
            SetType set => set.Element,
            MapType map => map.Key,
            ListType => NativeType.Blob,
            _ => NativeType.Text,
        };
        return new Shown(column, value, positions, key is null ? null : Add($"feed_removed_{column.Name}", SetOf(key)));
    }

    internal readonly record struct Bound(ColumnId Values, ColumnId IsInclusive);

    /// <param name="Positions">For a list, the keys of the elements that were written.</param>
    /// <param name="Removed">For a multi-cell column, the keys of the elements or the names of the fields that were deleted.</param>
    internal sealed record Shown(ColumnSchema Source, ColumnId Value, ColumnId? Positions, ColumnId? Removed);
}
