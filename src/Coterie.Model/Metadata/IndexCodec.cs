using System.Buffers;
using System.Collections.Immutable;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>Serializes indexes in the metadata and in metadata changes.</summary>
internal static class IndexCodec
{
    private const int TextBytesMax = 65_536;
    private const int OptionsMax = 64;
    private const int LeastIndexBytes = 21;

    public static void Write(IBufferWriter<byte> writer, IndexSchema index)
    {
        writer.WriteString(index.Name);
        writer.WriteString(index.Column);
        writer.WriteByte((byte)index.Target);
        writer.WriteUInt32(index.StorageId.Value);
        writer.WriteString(index.ClassName ?? "");
        writer.WriteInt32(index.Options.Count);
        foreach (var (name, value) in index.Options)
        {
            writer.WriteString(name);
            writer.WriteString(value);
        }
    }

    public static ImmutableSortedDictionary<string, IndexSchema> ReadAll(ref ByteReader reader)
    {
        var indexes = ImmutableSortedDictionary.CreateBuilder<string, IndexSchema>(StringComparer.Ordinal);
        var count = reader.ReadCount(Limits.IndexesMax, LeastIndexBytes, "indexes");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            var index = Read(ref reader);
            last = SchemaCodec.Ascending(last, index.Name, "index");
            indexes.Add(last, index);
        }

        return indexes.ToImmutable();
    }

    public static CreateIndex ReadCreate(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        var keyspace = reader.ReadString(TextBytesMax, "keyspace name");
        var table = reader.ReadString(TextBytesMax, "table name");
        return new CreateIndex(keyspace, table, Read(ref reader), ifNotExists);
    }

    public static DropIndex ReadDrop(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var keyspace = reader.ReadString(TextBytesMax, "keyspace name");
        return new DropIndex(keyspace, reader.ReadString(TextBytesMax, "index name"), ifExists);
    }

    private static IndexSchema Read(ref ByteReader reader)
    {
        var name = reader.ReadString(TextBytesMax, "index name");
        var column = reader.ReadString(TextBytesMax, "column name");
        var target = (IndexTarget)reader.ReadByte();
        if (target > IndexTarget.Full)
        {
            throw new MalformedDataException($"index: target {(byte)target} is not known");
        }

        var id = new StorageId(reader.ReadUInt32());
        var className = reader.ReadString(TextBytesMax, "class of an index");
        var options = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var count = reader.ReadCount(OptionsMax, 2 * sizeof(int), "options");
        string? last = null;
        for (var i = 0; i < count; i++)
        {
            last = SchemaCodec.Ascending(last, reader.ReadString(TextBytesMax, "option"), "option");
            options.Add(last, reader.ReadString(TextBytesMax, "option"));
        }

        return new IndexSchema(name, column, target, id, className.Length == 0 ? null : className, options.ToImmutable());
    }
}
