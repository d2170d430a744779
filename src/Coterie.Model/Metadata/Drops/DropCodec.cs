using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata.Drops;

/// <summary>Serializes the dropped keyspaces in the metadata, and the changes that restore or permanently delete dropped data.</summary>
internal static class DropCodec
{
    private const int NameBytesMax = 65_536;
    private const int LeastNameBytes = 5;
    private const int LeastKeyspaceBytes = 30;
    private const int IdBytes = 16;

    private enum Kind : byte
    {
        UndropKeyspace = 1,
        UndropTable = 2,
        Forget = 3,
    }

    public static void Write(IBufferWriter<byte> writer, DropChange change)
    {
        switch (change)
        {
            case UndropKeyspace undrop:
                writer.WriteByte((byte)Kind.UndropKeyspace);
                writer.WriteString(undrop.Name);
                writer.WriteString(undrop.To);
                break;
            case UndropTable undrop:
                writer.WriteByte((byte)Kind.UndropTable);
                Write(writer, undrop.Name);
                writer.WriteString(undrop.ToKeyspace);
                writer.WriteString(undrop.To);
                writer.WriteGuid(undrop.Id);
                break;
            case ForgetDropped forget:
                writer.WriteByte((byte)Kind.Forget);
                writer.WriteInt32(forget.Names.Length);
                foreach (var name in forget.Names)
                {
                    Write(writer, name);
                }

                break;
            default:
                throw new ArgumentException($"Unknown change of what was dropped {change.GetType().Name}.", nameof(change));
        }
    }

    /// <exception cref="MalformedDataException">The bytes are not a valid drop change.</exception>
    public static DropChange Read(ref ByteReader reader) => (Kind)reader.ReadByte() switch
    {
        Kind.UndropKeyspace => new UndropKeyspace(reader.ReadString(NameBytesMax, "keyspace name"), reader.ReadString(NameBytesMax, "keyspace name")),
        Kind.UndropTable => new UndropTable(ReadName(ref reader), reader.ReadString(NameBytesMax, "keyspace name"), reader.ReadString(NameBytesMax, "table name"), reader.ReadGuid()),
        Kind.Forget => ReadForget(ref reader),
        var kind => throw new MalformedDataException($"change of what was dropped: kind {(byte)kind} is not known"),
    };

    public static void WriteKeyspaces(IBufferWriter<byte> writer, ImmutableSortedDictionary<string, KeyspaceSchema> keyspaces)
    {
        writer.WriteInt32(keyspaces.Count);
        foreach (var keyspace in keyspaces.Values)
        {
            SchemaCodec.WriteKeyspace(writer, keyspace, canAlter: true);
            writer.WriteInt64(keyspace.DroppedAt.ToUnixTimeMilliseconds());
        }
    }

    public static ImmutableSortedDictionary<string, KeyspaceSchema> ReadKeyspaces(ref ByteReader reader)
    {
        var keyspaces = ImmutableSortedDictionary.CreateBuilder<string, KeyspaceSchema>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.DroppedTablesMax, LeastKeyspaceBytes, "dropped keyspaces");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            var keyspace = SchemaCodec.ReadKeyspace(ref reader, canAlter: true);
            last = SchemaCodec.Ascending(last, keyspace.Name, "dropped keyspace");
            keyspaces.Add(last, keyspace with { DroppedAt = reader.ReadTime() });
        }

        return keyspaces.ToImmutable();
    }

    public static void WriteRetiredIds(IBufferWriter<byte> writer, ImmutableArray<Guid> ids)
    {
        writer.WriteInt32(ids.Length);
        foreach (var id in ids)
        {
            writer.WriteGuid(id);
        }
    }

    public static ImmutableArray<Guid> ReadRetiredIds(ref ByteReader reader)
    {
        var ids = new Guid[reader.ReadCount(Limits.RetiredTableIdsMax, IdBytes, "retired table ids")];
        for (var i = 0; i < ids.Length; i++)
        {
            ids[i] = reader.ReadGuid();
        }

        return [.. ids];
    }

    private static ForgetDropped ReadForget(ref ByteReader reader)
    {
        var names = new DroppedName[reader.ReadCount(Limits.DroppedTablesMax, LeastNameBytes, "names")];
        for (var i = 0; i < names.Length; i++)
        {
            names[i] = ReadName(ref reader);
        }

        return new ForgetDropped([.. names]);
    }

    private static void Write(IBufferWriter<byte> writer, DroppedName name)
    {
        writer.WriteString(name.Keyspace);
        writer.WriteBoolean(name.Table is not null);
        if (name.Table is not null)
        {
            writer.WriteString(name.Table);
        }
    }

    private static DroppedName ReadName(ref ByteReader reader)
    {
        var keyspace = reader.ReadString(NameBytesMax, "keyspace name");
        return new DroppedName(keyspace, reader.ReadBoolean("table") ? reader.ReadString(NameBytesMax, "table name") : null);
    }
}
