using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Coterie.Model.Formats;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Local;

/// <summary>A node's own persistent state: its identity and its hybrid clock's ceiling. Each write completes when durable.</summary>
/// <remarks>
/// These writes go before queued rows, or the clock would run out of timestamps behind them. So nothing may be kept here that stands for
/// "all earlier writes are durable", as the records of <see cref="Deletes.HorizonStore"/> do.
/// </remarks>
public sealed class LocalState(IStorageEngine engine, IStorageWriter writer)
{
    private const string TableCeilingPrefix = "node/stamp-ceiling/";

    private readonly LocalArea _area = new(engine, writer, "node/", isUrgent: true);

    public FormatLevel Format => engine.Format;

    /// <summary>The identity chosen at the first start; null before it.</summary>
    /// <exception cref="MalformedDataException">The stored id is corrupt.</exception>
    public NodeId? NodeId()
    {
        var value = _area.Get("id");
        return value is null ? null
            : value.Length == 16 ? new NodeId(new Guid(value, bigEndian: true))
            : throw new MalformedDataException($"node id of {value.Length} bytes");
    }

    /// <exception cref="IOException">The id could not be made durable.</exception>
    public Task SetNodeIdAsync(NodeId id) => _area.PutAsync("id", id.Value.ToByteArray(bigEndian: true));

    /// <summary>This store's seed for <see cref="CountingIdentity"/>; null until one is chosen.</summary>
    /// <exception cref="MalformedDataException">The stored seed is corrupt.</exception>
    public Guid? CountingSeed()
    {
        var value = _area.Get("counting");
        return value is null ? null
            : value.Length == 16 ? new Guid(value, bigEndian: true)
            : throw new MalformedDataException($"seed of counting identities of {value.Length} bytes");
    }

    /// <exception cref="IOException">The seed could not be made durable.</exception>
    public Task SetCountingSeedAsync(Guid seed) => _area.PutAsync("counting", seed.ToByteArray(bigEndian: true));

    /// <summary>The last durable ceiling of the hybrid clock, in microseconds; 0 before the first.</summary>
    /// <exception cref="MalformedDataException">The stored ceiling is corrupt.</exception>
    public long ClockCeiling() => Number("clock-ceiling", "clock ceiling") ?? 0;

    /// <exception cref="IOException">The ceiling could not be made durable.</exception>
    public Task SetClockCeilingAsync(long ceiling) => PutAsync("clock-ceiling", ceiling);

    /// <summary>Stores the ceiling and, in the same sync, the store's count.</summary>
    /// <exception cref="IOException">The values could not be made durable.</exception>
    public Task SetClockCeilingAsync(long ceiling, long storeCount) =>
        _area.PutAllAsync(("clock-ceiling", Encode(ceiling)), ("store-count", Encode(storeCount)));

    /// <summary>The last durable count of the store's running time, in milliseconds; 0 before the first.</summary>
    /// <exception cref="MalformedDataException">The stored count is corrupt.</exception>
    public long StoreCount() => Number("store-count", "count of the store") ?? 0;

    /// <summary>The encoded list of this store's starts; null before the first.</summary>
    internal byte[]? StoreHistory() => _area.Get("store-history");

    internal Task SetStoreHistoryAsync(byte[] history) => _area.PutAsync("store-history", history);

    /// <summary>Whether the store is a <see cref="Stores.StandIn"/>.</summary>
    internal bool IsStandIn() => _area.Get("stand-in") is not null;

    internal Task SetStandInAsync(bool isStandIn) => SetFlagAsync("stand-in", isStandIn);

    /// <summary>The first storage id that the store did not know when it was found to be old; 0 if that is not recorded.</summary>
    /// <exception cref="MalformedDataException">The stored number is corrupt.</exception>
    internal long KnownTables() => Number("known-tables", "number of known tables") ?? 0;

    internal Task SetKnownTablesAsync(long firstUnknown) => _area.PutAsync("known-tables", Encode(firstUnknown));

    /// <summary>Whether the store was lost and put back, and is to be taken into service at the next start.</summary>
    internal bool IsPutBack() => _area.Get("put-back") is not null;

    internal Task SetPutBackAsync(bool isPutBack) => SetFlagAsync("put-back", isPutBack);

    /// <summary>Whether the store took writes while a witness had not been asked about it.</summary>
    internal bool HasUncheckedWrites() => _area.Get("unchecked-writes") is not null;

    internal static void SetUncheckedWrites(StorageBatch batch, bool exist)
    {
        var key = "node/unchecked-writes"u8;
        if (exist)
        {
            batch.Put(StorageArea.Local, key, [1]);
        }
        else
        {
            batch.Delete(StorageArea.Local, key);
        }
    }

    /// <summary>The encoded positions of other members' stores; null before the first.</summary>
    internal byte[]? RememberedStores() => _area.Get("remembered-stores");

    internal Task SetRememberedStoresAsync(byte[] stores) => _area.PutAsync("remembered-stores", stores);

    /// <summary>The encoded timeline on which this store has started; null if the metadata alone tells.</summary>
    internal byte[]? Timeline() => _area.Get("timeline");

    internal Task SetTimelineAsync(byte[] timeline) => _area.PutAsync("timeline", timeline);

    /// <summary>The encoded statements that clients have prepared; empty before the first.</summary>
    public byte[] PreparedStatements() => _area.Get("prepared-statements") ?? [];

    /// <exception cref="IOException">The statements could not be made durable.</exception>
    public Task SetPreparedStatementsAsync(byte[] statements) => _area.PutAsync("prepared-statements", statements);

    /// <summary>The epoch of the last reset of floors that the hybrid clock reflects.</summary>
    /// <exception cref="MalformedDataException">The stored epoch is corrupt.</exception>
    public long ClockReset() => Number("clock-reset", "epoch of the clock's reset") ?? 0;

    /// <exception cref="IOException">The epoch could not be made durable.</exception>
    public Task SetClockResetAsync(long epoch) => PutAsync("clock-reset", epoch);

    /// <summary>The clock's ceiling from before the node started with an unconfirmed time; null once the time is confirmed.</summary>
    /// <exception cref="MalformedDataException">The stored ceiling is corrupt.</exception>
    public long? ConfirmedCeiling() => Number("confirmed-ceiling", "confirmed ceiling");

    /// <exception cref="IOException">The change could not be made durable.</exception>
    public Task SetConfirmedCeilingAsync(long? ceiling) =>
        ceiling is { } value ? PutAsync("confirmed-ceiling", value) : _area.DeleteAsync("confirmed-ceiling");

    /// <summary>The timestamp ceiling that all tables share, in microseconds; null if none is stored.</summary>
    /// <exception cref="MalformedDataException">The stored ceiling is corrupt.</exception>
    public long? StampCeiling() => Number("stamp-ceiling", "stamp ceiling");

    /// <summary>Adds the timestamp ceiling to a batch, with which it becomes durable.</summary>
    public static void PutStampCeiling(StorageBatch batch, long ceiling) => Put(batch, "node/stamp-ceiling"u8, ceiling);

    /// <summary>The tables' own timestamp ceilings, in microseconds.</summary>
    /// <exception cref="MalformedDataException">A stored ceiling is corrupt.</exception>
    public List<(StorageId Table, long Ceiling)> TableStampCeilings()
    {
        var found = new List<(StorageId, long)>();
        new LocalArea(engine, writer, TableCeilingPrefix).Scan((key, value) => found.Add(
            value.Length == 8 && uint.TryParse(key, CultureInfo.InvariantCulture, out var table)
                ? (new StorageId(table), BinaryPrimitives.ReadInt64BigEndian(value))
                : throw new MalformedDataException($"stamp ceiling of table '{key}', of {value.Length} bytes")));
        return found;
    }

    public static void PutStampCeiling(StorageBatch batch, StorageId table, long ceiling) => Put(batch, CeilingKeyOf(table), ceiling);

    public static void DeleteStampCeiling(StorageBatch batch, StorageId table) => batch.Delete(StorageArea.Local, CeilingKeyOf(table));

    private static byte[] CeilingKeyOf(StorageId table) =>
        Encoding.UTF8.GetBytes(TableCeilingPrefix + table.Value.ToString(CultureInfo.InvariantCulture));

    private static void Put(StorageBatch batch, ReadOnlySpan<byte> key, long number)
    {
        Span<byte> value = stackalloc byte[8];
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        batch.Put(StorageArea.Local, key, value);
    }

    private Task PutAsync(string key, long number) => _area.PutAsync(key, Encode(number));

    private static byte[] Encode(long number)
    {
        var value = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(value, number);
        return value;
    }

    private long? Number(string key, string what)
    {
        var value = _area.Get(key);
        return value is null ? null
            : value.Length == 8 ? BinaryPrimitives.ReadInt64BigEndian(value)
            : throw new MalformedDataException($"{what} of {value.Length} bytes");
    }

    private Task SetFlagAsync(string key, bool isSet) => isSet ? _area.PutAsync(key, new byte[] { 1 }) : _area.DeleteAsync(key);
}
