using System.Buffers;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Rows;
using Coterie.Model.Time;

namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>A replica's copy of the partition: an encoded header and row, each empty if absent. Instances are interned.</summary>
internal sealed class Data
{
    public required byte[] Header { get; init; }

    public required byte[] Row { get; init; }

    /// <summary>Whether the data contains the delete.</summary>
    public required bool HasDelete { get; init; }

    /// <summary>Whether a read of this replica alone would return the deleted value, unless that has expired.</summary>
    public bool ShowsDeleted => ShowsDeletedUntil > 0;

    /// <summary>The time in milliseconds until which such a read returns the deleted value; 0 if it never does.</summary>
    public required long ShowsDeletedUntil { get; init; }

    public required long OldestPurgeable { get; init; }

    public bool IsEmpty => Header.Length == 0 && Row.Length == 0;

    public override string ToString() => IsEmpty ? "nothing" : $"{(HasDelete ? "delete " : "")}{(ShowsDeleted ? "VALUE " : "")}{Convert.ToHexString(Header)}/{Convert.ToHexString(Row)}";
}

/// <summary>Interns the <see cref="Data"/> of one search, and applies the product's merge and purge functions to it.</summary>
internal sealed class DataTable
{
    public const long DeletedTimestamp = 1;
    public const long DeleteTimestamp = 2;
    public const byte DeletedValue = 1;
    public const byte LaterValue = 2;
    public const byte ExpiringValue = 3;

    private readonly Dictionary<string, Data> _all = [];
    private readonly Dictionary<(Data, Data), Data> _merged = [];
    private readonly Dictionary<(Data, long, bool, bool), Data> _sent = [];

    public DataTable() => Nothing = Of([], []);

    public Data Nothing { get; }

    /// <param name="expiry">The default value if it does not expire.</param>
    public Data Value(byte value, CreationTime expiry = default) => Of([], Row((ref RowWriter writer) => writer.SimpleColumn(new ColumnId(0), new Cell
    {
        Kind = expiry == default ? CellKind.Plain : CellKind.Expiring,
        ExpiresAtSeconds = expiry.Milliseconds / 1000,
        TtlSeconds = expiry == default ? 0 : 1,
        Timestamp = new WriteTimestamp(DeletedTimestamp),
        Value = [value],
    })));

    public Data Delete(DeleteShape shape, CreationTime created) => shape switch
    {
        DeleteShape.Partition => Of(Row((ref RowWriter writer) => writer.RowDeletion(new Deletion(new WriteTimestamp(DeleteTimestamp), created))), []),
        DeleteShape.Row => Of([], Row((ref RowWriter writer) => writer.SimpleColumn(new ColumnId(0), new Cell
        {
            Kind = CellKind.Tombstone,
            Timestamp = new WriteTimestamp(DeleteTimestamp),
            Created = created,
        }))),
        _ => Of([], Row((ref RowWriter writer) => writer.SimpleColumn(new ColumnId(0), new Cell
        {
            Kind = CellKind.Expiring,
            Timestamp = new WriteTimestamp(DeleteTimestamp),
            ExpiresAtSeconds = (created.Milliseconds / 1000) + 1,
            TtlSeconds = 1,
            Value = [ExpiringValue],
        }))),
    };

    public Data Merge(Data left, Data right)
    {
        if (!_merged.TryGetValue((left, right), out var merged))
        {
            _merged[(left, right)] = merged = Of(Merge(left.Header, right.Header), Merge(left.Row, right.Row));
        }

        return merged;
    }

    /// <summary>The data purged at the horizon: what a replica sends, and what it holds after a full sweep.</summary>
    public Data At(Data data, CreationTime horizon, bool shadow = true, bool purge = true)
    {
        var key = (data, horizon.Milliseconds, shadow, purge);
        if (!_sent.TryGetValue(key, out var left))
        {
            var at = purge ? horizon : default;
            _sent[key] = left = Of(SweptHeader(data, at), shadow ? SweptRow(data, at) : data.Row);
        }

        return left;
    }

    public Data WithoutHeader(Data data, CreationTime horizon) => Of(SweptHeader(data, horizon), data.Row);

    public Data WithRowSwept(Data data, CreationTime horizon) => Of(data.Header, SweptRow(data, horizon));

    private static byte[] SweptRow(Data data, CreationTime horizon)
    {
        if (data.Row.Length == 0)
        {
            return [];
        }

        var left = new ArrayBufferWriter<byte>();
        return Purge(data, horizon).Row([(byte)EntryKind.Row], data.Row, left, out _) switch
        {
            PurgeAction.Keep => data.Row,
            PurgeAction.Replace => left.WrittenSpan.ToArray(),
            _ => [],
        };
    }

    private static byte[] SweptHeader(Data data, CreationTime horizon) =>
        data.Header.Length == 0 || Purge(data, horizon).LastHeader(data.Header, anyRangeLeft: false, new ArrayBufferWriter<byte>()) == PurgeAction.Remove
            ? []
            : data.Header;

    private static PartitionPurge Purge(Data data, CreationTime horizon)
    {
        var purge = new PartitionPurge();
        purge.Begin(horizon);
        if (data.Header.Length > 0)
        {
            purge.Header(data.Header);
        }

        return purge;
    }

    private static byte[] Merge(byte[] left, byte[] right)
    {
        if (left.Length == 0 || right.Length == 0)
        {
            return left.Length == 0 ? right : left;
        }

        var destination = new ArrayBufferWriter<byte>();
        RowMerge.Merge(left, right, destination);
        return destination.WrittenSpan.ToArray();
    }

    private static byte[] Row(WriteRow write)
    {
        var destination = new ArrayBufferWriter<byte>();
        var writer = new RowWriter(destination);
        write(ref writer);
        writer.Finish();
        return destination.WrittenSpan.ToArray();
    }

    private Data Of(byte[] header, byte[] row)
    {
        var name = $"{Convert.ToHexString(header)}/{Convert.ToHexString(row)}";
        if (!_all.TryGetValue(name, out var data))
        {
            _all[name] = data = Describe(header, row);
        }

        return data;
    }

    private static Data Describe(byte[] header, byte[] row)
    {
        var deletion = header.Length == 0 ? Deletion.None : new RowReader(header).RowDeletion;
        var hasDelete = !deletion.IsNone;
        var showsUntil = 0L;
        if (row.Length > 0)
        {
            var reader = new RowReader(row);
            while (reader.MoveNext())
            {
                hasDelete |= reader.Cell.Timestamp.Microseconds == DeleteTimestamp;
                if (reader.Cell.Value is [DeletedValue] && !deletion.Shadows(reader.Cell.Timestamp))
                {
                    showsUntil = reader.Cell.Kind == CellKind.Plain ? long.MaxValue : reader.Cell.ExpiresAtSeconds * 1000;
                }
            }
        }

        var oldest = Math.Min(header.Length == 0 ? long.MaxValue : RowPurge.OldestPurgeable(header), row.Length == 0 ? long.MaxValue : RowPurge.OldestPurgeable(row));
        return new Data { Header = header, Row = row, HasDelete = hasDelete, ShowsDeletedUntil = showsUntil, OldestPurgeable = oldest };
    }

    private delegate void WriteRow(ref RowWriter writer);
}
