using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Feeds;
using Coterie.Model.Items;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Types;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>Serializes keyspaces and tables. Types are written by CQL name, and dictionaries in ordinal key order.</summary>
internal static class SchemaCodec
{
    private const byte Simple = 0;
    private const byte NetworkTopology = 1;
    private const int TextBytesMax = 65_536;
    private const int CharacterBytesMax = 3;
    private const int LeastTypeBytes = 10;
    private const int ExtraOptionsMax = 64;
    private const byte DurableWritesFlag = 1;
    private const byte LeaderBasedFlag = 2;
    private const byte ReplicationFlag = 4;
    private const byte DroppedTablesFlag = 8;

    /// <summary>Set from format level 13 if a list of the data centres with provisional factors follows the replication.</summary>
    private const byte ProvisionalFlag = 0x10;

    /// <summary>A flag in a table's timestamp source byte, since format level 8: its DynamoDB settings follow the options.</summary>
    private const byte ItemsFlag = 0x80;

    /// <summary>A flag in the same byte, since format level 9: this is an add-wins table.</summary>
    private const byte AddWinsFlag = 0x40;

    /// <summary>A flag in the same byte, since format level 9: the feed's options follow the others.</summary>
    private const byte FeedFlag = 0x20;

    /// <summary>A flag in the same byte, since format level 10: the rule for sweeping expired cells comes last.</summary>
    private const byte SweepFlag = 0x10;

    /// <summary>Set in the timestamps byte, from format level 11, if the marker of a restore comes last.</summary>
    private const byte RestoreFlag = 0x08;

    /// <summary>Set in the same byte, from format level 11, if the longest TTL follows all of those.</summary>
    private const byte MaxTimeToLiveFlag = 0x04;
    private const int LeastColumnBytes = 12;
    private const int LeastTableBytes = 48;
    private const int LeastDroppedBytes = 19;
    private const int LeastDroppedTableBytes = LeastTableBytes + 17;

    /// <param name="canAlter">
    /// True from format level 4: dropped columns follow each table, and user-defined types follow the tables. From level 7, any pending
    /// replication and dropped tables are written too.
    /// </param>
    public static void WriteKeyspace(IBufferWriter<byte> writer, KeyspaceSchema keyspace, bool canAlter = false)
    {
        writer.WriteString(keyspace.Name);
        WriteReplication(writer, keyspace.Replication);
        var toCome = canAlter ? keyspace.PendingReplication : null;
        var hasDropped = canAlter && !keyspace.Dropped.IsEmpty;
        writer.WriteByte((byte)((keyspace.DurableWrites ? DurableWritesFlag : 0) | (keyspace.IsLeaderBased ? LeaderBasedFlag : 0)
            | (toCome is null ? 0 : ReplicationFlag) | (hasDropped ? DroppedTablesFlag : 0) | FlagOf(keyspace.Provisional)));
        if (toCome is not null)
        {
            WriteReplication(writer, toCome);
        }

        WriteProvisional(writer, keyspace.Provisional);
        writer.WriteInt32(keyspace.Tables.Count);
        foreach (var table in keyspace.Tables.Values)
        {
            WriteTable(writer, table);
            if (canAlter)
            {
                WriteAltered(writer, table);
            }
        }

        if (canAlter)
        {
            writer.WriteInt32(keyspace.Types.Count);
            foreach (var type in keyspace.Types.Values)
            {
                writer.WriteString(type.Definition);
            }
        }

        if (hasDropped)
        {
            WriteDroppedTables(writer, keyspace);
        }
    }

    public static KeyspaceSchema ReadKeyspace(ref ByteReader reader, bool canAlter = false)
    {
        var name = reader.ReadString(TextBytesMax, "keyspace name");
        var replication = ReadReplication(ref reader);
        var flags = reader.ReadByte();
        var known = DurableWritesFlag | LeaderBasedFlag | ProvisionalFlag | (canAlter ? ReplicationFlag | DroppedTablesFlag : 0);
        Require((flags & ~known) == 0, "unknown flags of a keyspace");
        var toCome = (flags & ReplicationFlag) != 0 ? ReadReplication(ref reader) : null;
        var provisional = ReadProvisional(ref reader, flags);
        var tables = ImmutableSortedDictionary.CreateBuilder<string, TableSchema>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.TablesMax, LeastTableBytes, "tables");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            var table = ReadTable(ref reader);
            table = canAlter ? ReadAltered(ref reader, table) : table;
            Require(table.Keyspace == name, "a table inside another keyspace than its own");
            last = Ascending(last, table.Name, "table");
            tables.Add(table.Name, table);
        }

        return new KeyspaceSchema(name, replication, (flags & DurableWritesFlag) != 0, tables.ToImmutable())
        {
            Consistency = (flags & LeaderBasedFlag) != 0 ? KeyspaceConsistency.Global : KeyspaceConsistency.Eventual,
            PendingReplication = toCome,
            Provisional = provisional,
            Types = canAlter ? ReadTypes(ref reader, name) : new KeyspaceSchema(name, replication).Types,
            Dropped = (flags & DroppedTablesFlag) != 0 ? ReadDroppedTables(ref reader, name) : new KeyspaceSchema(name, replication).Dropped,
        };
    }

    /// <summary>Writes ALTER KEYSPACE: a mask of the options given, the values of the flag options, then the replication.</summary>
    public static void WriteAlteration(IBufferWriter<byte> writer, AlterKeyspace alter)
    {
        writer.WriteBoolean(alter.IfExists);
        writer.WriteString(alter.Name);
        writer.WriteByte((byte)((alter.DurableWrites is null ? 0 : DurableWritesFlag) | (alter.Consistency is null ? 0 : LeaderBasedFlag)
            | (alter.Replication is null ? 0 : ReplicationFlag) | FlagOf(alter.Provisional)));
        writer.WriteByte((byte)((alter.DurableWrites == true ? DurableWritesFlag : 0) | (alter.Consistency == KeyspaceConsistency.Global ? LeaderBasedFlag : 0)));
        if (alter.Replication is { } replication)
        {
            WriteReplication(writer, replication);
        }

        WriteProvisional(writer, alter.Provisional);
    }

    public static AlterKeyspace ReadAlteration(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var name = reader.ReadString(TextBytesMax, "keyspace name");
        var given = reader.ReadByte();
        var flags = reader.ReadByte();
        Require((given & ~(DurableWritesFlag | LeaderBasedFlag | ReplicationFlag | ProvisionalFlag)) == 0, "unknown options of a keyspace");
        Require((flags & ~(given & (DurableWritesFlag | LeaderBasedFlag))) == 0, "flags of a keyspace that are not given");
        return new AlterKeyspace(
            name,
            ifExists,
            (given & ReplicationFlag) != 0 ? ReadReplication(ref reader) : null,
            (given & DurableWritesFlag) != 0 ? (flags & DurableWritesFlag) != 0 : null,
            (given & LeaderBasedFlag) == 0 ? null
                : (flags & LeaderBasedFlag) != 0 ? KeyspaceConsistency.Global : KeyspaceConsistency.Eventual)
        {
            Provisional = ReadProvisional(ref reader, given),
        };
    }

    public static void WriteTable(IBufferWriter<byte> writer, TableSchema table)
    {
        writer.WriteString(table.Keyspace);
        writer.WriteString(table.Name);
        writer.WriteGuid(table.Id);
        writer.WriteUInt32(table.StorageId.Value);
        writer.WriteInt32(table.Columns.Length);
        foreach (var column in table.Columns)
        {
            writer.WriteString(column.Name);
            writer.WriteByte((byte)column.Kind);
            writer.WriteString(column.Type.Definition);
            writer.WriteBoolean(column.Descending);

            // A key column is identified by its position, any other column by its id.
            writer.WriteUInt16(column.IsKey ? checked((ushort)column.Position) : column.Id.Value);
        }

        WriteOptions(writer, table.Options);
    }

    public static TableSchema ReadTable(ref ByteReader reader)
    {
        var keyspace = reader.ReadString(TextBytesMax, "keyspace name");
        var name = reader.ReadString(TextBytesMax, "table name");
        var id = reader.ReadGuid();
        var storageId = new StorageId(reader.ReadUInt32());
        var count = reader.ReadCount(Limits.ColumnsMax, LeastColumnBytes, "columns");
        var columns = new ColumnSchema[count];
        var names = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < count; i++)
        {
            var column = ReadColumn(ref reader);
            Require(names.Add(column.Name), "two columns of the same name");
            columns[i] = column;
        }

        // The table sorts its columns, so any other order is not the canonical encoding.
        var table = new TableSchema(keyspace, name, id, storageId, [.. columns], ReadOptions(ref reader));
        Require(table.Columns.AsSpan().SequenceEqual(columns), "columns out of order");
        return table;
    }

    /// <summary>Writes the table fields added in format level 4: dropped columns and indexes.</summary>
    private static void WriteAltered(IBufferWriter<byte> writer, TableSchema table)
    {
        WriteDropped(writer, table);
        writer.WriteInt32(table.Indexes.Count);
        foreach (var index in table.Indexes.Values)
        {
            IndexCodec.Write(writer, index);
        }
    }

    private static TableSchema ReadAltered(ref ByteReader reader, TableSchema table) => table.WithColumns(table.Columns, ReadDropped(ref reader)).WithIndexes(IndexCodec.ReadAll(ref reader));

    private static void WriteDroppedTables(IBufferWriter<byte> writer, KeyspaceSchema keyspace)
    {
        writer.WriteInt32(keyspace.Dropped.Count);
        foreach (var dropped in keyspace.Dropped.Values)
        {
            WriteTable(writer, dropped.Table);
            WriteAltered(writer, dropped.Table);
            writer.WriteInt64(dropped.DroppedAt.ToUnixTimeMilliseconds());
            writer.WriteBoolean(dropped.IsTruncated);
        }
    }

    private static ImmutableSortedDictionary<string, DroppedTable> ReadDroppedTables(ref ByteReader reader, string keyspace)
    {
        var tables = ImmutableSortedDictionary.CreateBuilder<string, DroppedTable>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.DroppedTablesMax, LeastDroppedTableBytes, "dropped tables");
        Require(count > 0, "dropped tables without any");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            var table = ReadTable(ref reader);
            table = ReadAltered(ref reader, table);
            Require(table.Keyspace == keyspace, "a dropped table inside another keyspace than its own");
            last = Ascending(last, table.Name, "dropped table");
            tables.Add(last, new DroppedTable(table, reader.ReadTime(), reader.ReadBoolean("truncated")));
        }

        return tables.ToImmutable();
    }

    private static void WriteDropped(IBufferWriter<byte> writer, TableSchema table)
    {
        writer.WriteInt32(table.Dropped.Count);
        foreach (var column in table.Dropped.Values)
        {
            writer.WriteString(column.Name);
            writer.WriteBoolean(column.Kind == ColumnKind.Static);
            writer.WriteString(column.Type.Definition);
            writer.WriteUInt16(column.Id.Value);
            writer.WriteFineTime(column.DroppedAt);
        }
    }

    private static ImmutableSortedDictionary<string, DroppedColumn> ReadDropped(ref ByteReader reader)
    {
        var dropped = ImmutableSortedDictionary.CreateBuilder<string, DroppedColumn>(StringComparer.Ordinal);
        var count = reader.ReadCount(ushort.MaxValue + 1, LeastDroppedBytes, "dropped columns");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            last = Ascending(last, reader.ReadString(TextBytesMax, "column name"), "dropped column");
            var kind = reader.ReadBoolean("static") ? ColumnKind.Static : ColumnKind.Regular;
            dropped.Add(last, new DroppedColumn(last, kind, ReadType(ref reader), new ColumnId(reader.ReadUInt16()), reader.ReadFineTime()));
        }

        return dropped.ToImmutable();
    }

    private static ImmutableSortedDictionary<string, UserType> ReadTypes(ref ByteReader reader, string keyspace)
    {
        var types = ImmutableSortedDictionary.CreateBuilder<string, UserType>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.TypesMax, LeastTypeBytes, "types");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            var type = ReadUserType(ref reader);
            Require(type.Keyspace == keyspace, "a type inside another keyspace than its own");
            last = Ascending(last, type.Name, "type");
            types.Add(last, type);
        }

        return types.ToImmutable();
    }

    internal static UserType ReadUserType(ref ByteReader reader) =>
        ReadType(ref reader) is UserType { Frozen: false } type ? type : throw new MalformedDataException("schema: not a user-defined type where one is needed");

    private static ColumnSchema ReadColumn(ref ByteReader reader)
    {
        var name = reader.ReadString(TextBytesMax, "column name");
        var kind = (ColumnKind)AtMost(reader.ReadByte(), (byte)ColumnKind.Regular, "column kind");
        var type = ReadType(ref reader);
        var descending = reader.ReadBoolean("descending");
        var number = reader.ReadUInt16();
        return kind is ColumnKind.PartitionKey or ColumnKind.Clustering
            ? new ColumnSchema(name, kind, type, number, descending, default)
            : new ColumnSchema(name, kind, type, 0, descending, new ColumnId(number));
    }

    internal static CqlType ReadType(ref ByteReader reader)
    {
        var name = reader.ReadString(Limits.TypeDefinitionLengthMax * CharacterBytesMax, "column type");
        var type = CqlTypeParser.Parse(name);
        Require(type.Definition == name, "a type that is not written in its one form");
        return type;
    }

    private static int FlagOf(ImmutableSortedSet<string> provisional) => provisional.IsEmpty ? 0 : ProvisionalFlag;

    private static void WriteProvisional(IBufferWriter<byte> writer, ImmutableSortedSet<string> datacenters)
    {
        if (!datacenters.IsEmpty)
        {
            writer.WriteInt32(datacenters.Count);
            foreach (var datacenter in datacenters)
            {
                writer.WriteString(datacenter);
            }
        }
    }

    private static ImmutableSortedSet<string> ReadProvisional(ref ByteReader reader, byte flags)
    {
        var datacenters = ProvisionalFactors.None;
        if ((flags & ProvisionalFlag) != 0)
        {
            var count = reader.ReadCount(Limits.NodesMax, sizeof(int), "provisional factors");
            Require(count > 0, "an empty list of provisional factors");
            for (var i = 0; i < count; i++)
            {
                datacenters = datacenters.Add(Ascending(datacenters.Max, reader.ReadString(TextBytesMax, "data centre"), "data centre"));
            }
        }

        return datacenters;
    }

    private static void WriteReplication(IBufferWriter<byte> writer, ReplicationStrategy replication)
    {
        switch (replication)
        {
            case SimpleStrategy simple:
                writer.WriteByte(Simple);
                writer.WriteInt32(simple.ReplicationFactor);
                break;
            case NetworkTopologyStrategy topology:
                writer.WriteByte(NetworkTopology);
                writer.WriteInt32(topology.ReplicationFactors.Count);
                foreach (var (datacenter, factor) in topology.ReplicationFactors)
                {
                    writer.WriteString(datacenter);
                    writer.WriteInt32(factor);
                }

                break;
            default:
                throw new ArgumentException($"Unknown replication strategy {replication.GetType().Name}.", nameof(replication));
        }
    }

    private static ReplicationStrategy ReadReplication(ref ByteReader reader)
    {
        if (AtMost(reader.ReadByte(), NetworkTopology, "replication strategy") == Simple)
        {
            return new SimpleStrategy(reader.ReadInt32());
        }

        var factors = ImmutableSortedDictionary.CreateBuilder<string, int>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.NodesMax, 8, "replication factors");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            last = Ascending(last, reader.ReadString(TextBytesMax, "data centre"), "data centre");
            factors.Add(last, reader.ReadInt32());
        }

        return new NetworkTopologyStrategy(factors.ToImmutable());
    }

    internal static void WriteOptions(IBufferWriter<byte> writer, TableOptions options)
    {
        writer.WriteString(options.Comment);
        writer.WriteInt64(options.GcGrace.Ticks);
        writer.WriteInt32(options.DefaultTimeToLiveSeconds);
        writer.WriteByte((byte)options.ReadRepair);
        writer.WriteByte((byte)((byte)options.Timestamps | (options.Items is null ? 0 : ItemsFlag)
            | (options.Conflicts == ConflictRule.AddWins ? AddWinsFlag : 0) | (options.Feed is null ? 0 : FeedFlag)
            | (options.SweepExpired == ExpirySweep.Unset ? 0 : SweepFlag) | (options.Restore is null ? 0 : RestoreFlag)
            | (options.MaxTimeToLiveSeconds == 0 ? 0 : MaxTimeToLiveFlag)));
        writer.WriteByte((byte)options.SpeculativeRetry.Kind);
        writer.WriteInt64(BitConverter.DoubleToInt64Bits(options.SpeculativeRetry.Value));
        writer.WriteInt32(options.Extra.Count);
        foreach (var (name, value) in options.Extra)
        {
            writer.WriteString(name);
            writer.WriteString(value);
        }

        if (options.Items is { } items)
        {
            ItemTableCodec.Write(writer, items);
        }

        options.Feed?.Write(writer);
        if (options.SweepExpired != ExpirySweep.Unset)
        {
            writer.WriteByte((byte)options.SweepExpired);
        }

        options.Restore?.Write(writer);
        if (options.MaxTimeToLiveSeconds != 0)
        {
            writer.WriteInt32(options.MaxTimeToLiveSeconds);
        }
    }

    internal static TableOptions ReadOptions(ref ByteReader reader)
    {
        byte timestamps;
        var options = new TableOptions
        {
            Comment = reader.ReadString(Limits.StatementBytesMax, "comment"),
            GcGrace = TimeSpan.FromTicks(reader.ReadInt64()),
            DefaultTimeToLiveSeconds = reader.ReadInt32(),
            ReadRepair = (ReadRepair)AtMost(reader.ReadByte(), (byte)ReadRepair.None, "read repair"),
            Timestamps = (TimestampSource)AtMost(
                (byte)((timestamps = reader.ReadByte()) & ~(ItemsFlag | AddWinsFlag | FeedFlag | SweepFlag | RestoreFlag | MaxTimeToLiveFlag)),
                (byte)TimestampSource.Server,
                "timestamps"),
            Conflicts = (timestamps & AddWinsFlag) == 0 ? ConflictRule.LastWriteWins : ConflictRule.AddWins,
            SpeculativeRetry = new SpeculativeRetry(
                (SpeculativeRetryKind)AtMost(reader.ReadByte(), (byte)SpeculativeRetryKind.Percentile, "speculative retry"),
                BitConverter.Int64BitsToDouble(reader.ReadInt64())),
        };
        var extra = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var count = reader.ReadCount(ExtraOptionsMax, 8, "options");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            last = Ascending(last, reader.ReadString(TextBytesMax, "option"), "option");
            extra.Add(last, reader.ReadString(Limits.StatementBytesMax, "option"));
        }

        return options with
        {
            Extra = extra.ToImmutable(),
            Items = (timestamps & ItemsFlag) == 0 ? null : ItemTableCodec.Read(ref reader),
            Feed = (timestamps & FeedFlag) == 0 ? null : FeedOptions.Read(ref reader),
            SweepExpired = (timestamps & SweepFlag) == 0 ? ExpirySweep.Unset : ReadSweep(ref reader),
            Restore = (timestamps & RestoreFlag) == 0 ? null : RestoreMark.Read(ref reader),
            MaxTimeToLiveSeconds = (timestamps & MaxTimeToLiveFlag) == 0 ? 0 : ReadMaxTimeToLive(ref reader),
        };
    }

    private static int ReadMaxTimeToLive(ref ByteReader reader)
    {
        var seconds = reader.ReadInt32();
        Require(seconds > 0, "a max_ttl that is not positive");
        return seconds;
    }

    private static ExpirySweep ReadSweep(ref ByteReader reader)
    {
        var sweep = (ExpirySweep)reader.ReadByte();
        Require(sweep is ExpirySweep.Early or ExpirySweep.AfterGrace, "an unknown value of sweep_expired");
        return sweep;
    }

    private static byte AtMost(byte value, byte most, string what) =>
        value <= most ? value : throw new MalformedDataException($"{what}: {value} is not known");

    internal static string Ascending(string? last, string next, string what) =>
        last is null || string.CompareOrdinal(last, next) < 0
            ? next
            : throw new MalformedDataException($"{what}: not in ascending order");

    private static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new MalformedDataException($"schema: {problem}");
        }
    }
}
