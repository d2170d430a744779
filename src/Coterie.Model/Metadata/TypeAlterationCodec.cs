using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>Serializes the metadata change for ALTER TYPE.</summary>
internal static class TypeAlterationCodec
{
    private const int NameBytesMax = 65_536;

    private enum Kind : byte
    {
        Add = 1,
        Rename = 2,
    }

    public static void Write(IBufferWriter<byte> writer, AlterType alter)
    {
        writer.WriteBoolean(alter.IfExists);
        writer.WriteString(alter.Keyspace);
        writer.WriteString(alter.Name);
        switch (alter.Alteration)
        {
            case AddField add:
                writer.WriteByte((byte)Kind.Add);
                writer.WriteBoolean(add.IfNotExists);
                writer.WriteString(add.Name);
                writer.WriteString(add.Type.Definition);
                break;
            case RenameFields rename:
                writer.WriteByte((byte)Kind.Rename);
                writer.WriteBoolean(rename.IfExists);
                writer.WriteInt32(rename.Names.Length);
                foreach (var (from, to) in rename.Names)
                {
                    writer.WriteString(from);
                    writer.WriteString(to);
                }

                break;
            default:
                throw new ArgumentException($"Unknown alteration {alter.Alteration.GetType().Name}.", nameof(alter));
        }
    }

    public static AlterType Read(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var keyspace = reader.ReadString(NameBytesMax, "keyspace name");
        var type = reader.ReadString(NameBytesMax, "type name");
        var kind = (Kind)reader.ReadByte();
        return new AlterType(keyspace, type, ifExists, kind switch
        {
            Kind.Add => ReadAdd(ref reader),
            Kind.Rename => ReadRename(ref reader),
            _ => throw new MalformedDataException($"alteration of a type: kind {(byte)kind} is not known"),
        });
    }

    private static AddField ReadAdd(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        var name = reader.ReadString(NameBytesMax, "field name");
        return new AddField(name, SchemaCodec.ReadType(ref reader), ifNotExists);
    }

    private static RenameFields ReadRename(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var names = new (string, string)[reader.ReadCount(Limits.TypeFieldsMax, 2 * sizeof(int), "fields")];
        for (var i = 0; i < names.Length; i++)
        {
            names[i] = (reader.ReadString(NameBytesMax, "field name"), reader.ReadString(NameBytesMax, "field name"));
        }

        return new RenameFields([.. names], ifExists);
    }
}
