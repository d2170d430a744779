using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Model.Items;

/// <summary>Serializes an <see cref="ItemRole"/> in the metadata. Format: docs/formats.md.</summary>
internal static class ItemTableCodec
{
    private const byte OfItems = 1;
    private const byte OfEntries = 2;
    private const int Protected = 0x01;
    private const int ClassShift = 1;
    private const int ClassMask = 0x06;
    private const int HasReported = 0x40;
    private const int HasStreams = 0x80;
    private const int Regional = 0x20;
    private const int HasProvisioned = 0x01;
    private const int HasCeiling = 0x02;
    private const int HasWarm = 0x04;
    private const int TextBytesMax = 65_536;

    public static void Write(IBufferWriter<byte> writer, ChangeItemTable change)
    {
        writer.WriteString(change.Keyspace);
        writer.WriteString(change.Name);
        writer.WriteGuid(change.Id);
        WriteTable(writer, change.Next);
    }

    public static ChangeItemTable ReadChange(ref ByteReader reader) => new(ReadText(ref reader), ReadText(ref reader), reader.ReadGuid(), ReadTable(ref reader));

    public static void Write(IBufferWriter<byte> writer, ItemRole role)
    {
        if (role is ItemEntries entries)
        {
            writer.WriteByte(OfEntries);
            writer.WriteGuid(entries.Table);
            writer.WriteString(entries.Index);
            writer.WriteInt32(entries.Generation);
        }
        else
        {
            writer.WriteByte(OfItems);
            WriteTable(writer, (ItemTable)role);
        }
    }

    public static ItemRole Read(ref ByteReader reader) => reader.ReadByte() switch
    {
        OfItems => ReadTable(ref reader),
        OfEntries => new ItemEntries(reader.ReadGuid(), ReadText(ref reader), reader.ReadInt32()),
        var other => throw new MalformedDataException($"a table of items of kind {other}"),
    };

    private static void WriteTable(IBufferWriter<byte> writer, ItemTable table)
    {
        writer.WriteString(table.Name);
        writer.WriteInt64(table.CreatedAt.ToUnixTimeMilliseconds());
        writer.WriteInt32(table.Version);
        writer.WriteInt32(table.Generation);
        writer.WriteInt32(table.Filled);
        writer.WriteInt32(table.Settled);
        writer.WriteBoolean(table.IsAgreed);
        var parts = (table.Reported == default ? 0 : HasReported) | (table.Streams.IsEmpty ? 0 : HasStreams);
        var settings = (table.IsProtected ? Protected : 0) | (table.IsRegional ? Regional : 0) | ((int)table.Class << ClassShift);
        writer.WriteByte((byte)(settings | parts));
        WriteThroughput(writer, table.Throughput);
        writer.WriteString(table.ExpiryAttribute ?? "");
        writer.WriteInt32(table.Tags.Count);
        foreach (var (key, value) in table.Tags)
        {
            writer.WriteString(key);
            writer.WriteString(value);
        }

        writer.WriteInt32(table.Indexes.Length);
        foreach (var index in table.Indexes)
        {
            WriteIndex(writer, index);
        }

        if (table.Reported != default)
        {
            writer.WriteBoolean(table.Reported.IsEncrypted);
            writer.WriteString(table.Reported.KmsKey ?? "");
            writer.WriteByte(table.Reported.RecoveryDays);
        }

        if (!table.Streams.IsEmpty)
        {
            writer.WriteInt32(table.Streams.Length);
            foreach (var stream in table.Streams)
            {
                stream.Write(writer);
            }
        }
    }

    private static ItemTable ReadTable(ref ByteReader reader) => new(ReadText(ref reader), reader.ReadTime())
    {
        Version = reader.ReadInt32(),
        Generation = reader.ReadInt32(),
        Filled = reader.ReadInt32(),
        Settled = reader.ReadInt32(),
        IsAgreed = reader.ReadBoolean("agreed"),
        IsProtected = ReadProtected(ref reader, out var flags),
        IsRegional = (flags & Regional) != 0,
        Class = (TableClass)((flags & ClassMask) >> ClassShift),
        Throughput = ReadThroughput(ref reader),
        ExpiryAttribute = ReadText(ref reader) is { Length: > 0 } attribute ? attribute : null,
        Tags = ReadTags(ref reader),
        Indexes = ReadAll(ref reader, Limits.ItemIndexesMax, ReadIndex),
        Reported = (flags & HasReported) != 0 ? ReadReported(ref reader) : default,
        Streams = (flags & HasStreams) == 0 ? [] : ReadAll(ref reader, Limits.ItemStreamsMax, ItemStream.Read) is [_, ..] streams ? streams
            : throw new MalformedDataException("an empty list of streams"),
    };

    private static ReportedSettings ReadReported(ref ByteReader reader) =>
        new(reader.ReadBoolean("encrypted"), ReadText(ref reader) is { Length: > 0 } key ? key : null, reader.ReadByte());

    /// <summary>Reads the deletion protection flag, whose byte also has the table class and says which parts follow.</summary>
    private static bool ReadProtected(ref ByteReader reader, out byte flags)
    {
        flags = reader.ReadByte();
        return Enum.IsDefined((TableClass)((flags & ~(HasReported | HasStreams | Regional)) >> ClassShift))
            ? (flags & Protected) != 0
            : throw new MalformedDataException($"a table with the flags {flags}");
    }

    private static ImmutableSortedDictionary<string, string> ReadTags(ref ByteReader reader)
    {
        var tags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        string? last = null;
        for (var left = reader.ReadCount(Limits.ItemTagsMax, 2 * sizeof(int), "tags"); left > 0; left--)
        {
            last = SchemaCodec.Ascending(last, ReadText(ref reader), "tag");
            tags.Add(last, ReadText(ref reader));
        }

        return tags.ToImmutable();
    }

    private static void WriteIndex(IBufferWriter<byte> writer, ItemIndex index)
    {
        writer.WriteString(index.Name);
        writer.WriteByte((byte)(index.IsGlobal ? index.Key.Hashes.Length : 0));
        writer.WriteInt32(index.Key.All.Length);
        foreach (var attribute in index.Key.All)
        {
            writer.WriteString(attribute.Name);
            writer.WriteByte((byte)attribute.Kind);
        }

        writer.WriteBoolean(index.Projected is not null);
        if (index.Projected is { } projected)
        {
            writer.WriteInt32(projected.Length);
            foreach (var name in projected)
            {
                writer.WriteString(name);
            }
        }

        WriteThroughput(writer, index.Throughput);
        writer.WriteInt32(index.Generation);
    }

    private static ItemIndex ReadIndex(ref ByteReader reader)
    {
        var (name, globalHashes) = (ReadText(ref reader), reader.ReadByte());
        var (hashes, most) = globalHashes == 0 ? (1, 1) : (globalHashes, ItemKeySchema.AttributesMax);
        var all = ReadAll(ref reader, hashes + most, ReadAttribute);
        var key = hashes <= Math.Min(all.Length, most)
            ? new ItemKeySchema(all[..hashes], all[hashes..])
            : throw new MalformedDataException($"an index with {hashes} hash attributes in a key of {all.Length}");
        return new ItemIndex(name, globalHashes > 0, key, reader.ReadBoolean("projected") ? ReadAll(ref reader, Limits.ItemProjectedMax, ReadText) : null)
        {
            Throughput = ReadThroughput(ref reader),
            Generation = reader.ReadInt32(),
        };
    }

    private static KeyAttribute ReadAttribute(ref ByteReader reader) =>
        new(ReadText(ref reader), (ItemKind)reader.ReadByte() is var kind && kind.IsScalar ? kind : throw new MalformedDataException($"a key of kind {(byte)kind}"));

    private static void WriteThroughput(IBufferWriter<byte> writer, Throughput throughput)
    {
        var (provisioned, ceiling, warm) = throughput;
        writer.WriteByte((byte)((provisioned is null ? 0 : HasProvisioned) | (ceiling is null ? 0 : HasCeiling) | (warm is null ? 0 : HasWarm)));
        foreach (var (reads, writes) in new[] { provisioned, ceiling, warm }.OfType<Capacity>())
        {
            writer.WriteInt64(reads);
            writer.WriteInt64(writes);
        }
    }

    private static Throughput ReadThroughput(ref ByteReader reader)
    {
        var parts = reader.ReadByte();
        return parts <= (HasProvisioned | HasCeiling | HasWarm)
            ? new Throughput(ReadIf(HasProvisioned, ref reader), ReadIf(HasCeiling, ref reader), ReadIf(HasWarm, ref reader))
            : throw new MalformedDataException($"a throughput with the parts {parts}");

        Capacity? ReadIf(int part, ref ByteReader rest) => (parts & part) != 0 ? new Capacity(rest.ReadInt64(), rest.ReadInt64()) : null;
    }

    private static string ReadText(ref ByteReader reader) => reader.ReadString(TextBytesMax, "name");

    private static ImmutableArray<T> ReadAll<T>(ref ByteReader reader, int most, ReadOne<T> read)
    {
        var all = new T[reader.ReadCount(most, sizeof(int), typeof(T).Name)];
        for (var i = 0; i < all.Length; i++)
        {
            all[i] = read(ref reader);
        }

        return [.. all];
    }

    private delegate T ReadOne<out T>(ref ByteReader reader);
}
