using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>Serializes the metadata change for ALTER TABLE.</summary>
internal static class AlterationCodec
{
    private const int NameBytesMax = 65_536;
    private const int LeastAddedBytes = 9;

    private enum Kind : byte
    {
        Add = 1,
        Drop = 2,
        Rename = 3,
        Options = 4,
    }

    public static void Write(IBufferWriter<byte> writer, AlterTable alter)
    {
        writer.WriteBoolean(alter.IfExists);
        writer.WriteString(alter.Keyspace);
        writer.WriteString(alter.Name);
        switch (alter.Alteration)
        {
            case AddColumns add:
                writer.WriteByte((byte)Kind.Add);
                writer.WriteBoolean(add.IfNotExists);
                writer.WriteInt32(add.Columns.Length);
                foreach (var column in add.Columns)
                {
                    writer.WriteString(column.Name);
                    writer.WriteString(column.Type.Definition);
                    writer.WriteBoolean(column.IsStatic);
                }

                break;
            case DropColumns drop:
                writer.WriteByte((byte)Kind.Drop);
                writer.WriteBoolean(drop.IfExists);
                writer.WriteFineTime(drop.DroppedAt ?? DateTimeOffset.UnixEpoch);
                writer.WriteInt32(drop.Names.Length);
                foreach (var name in drop.Names)
                {
                    writer.WriteString(name);
                }

                break;
            case RenameColumns rename:
                writer.WriteByte((byte)Kind.Rename);
                writer.WriteInt32(rename.Names.Length);
                foreach (var (from, to) in rename.Names)
                {
                    writer.WriteString(from);
                    writer.WriteString(to);
                }

                break;
            case SetTableOptions set:
                writer.WriteByte((byte)Kind.Options);
                writer.WriteByte((byte)set.Given);
                SchemaCodec.WriteOptions(writer, set.Values);
                break;
            default:
                throw new ArgumentException($"Unknown alteration {alter.Alteration.GetType().Name}.", nameof(alter));
        }
    }

    public static AlterTable Read(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var keyspace = reader.ReadString(NameBytesMax, "keyspace name");
        var table = reader.ReadString(NameBytesMax, "table name");
        var kind = (Kind)reader.ReadByte();
        return new AlterTable(keyspace, table, ifExists, kind switch
        {
            Kind.Add => ReadAdd(ref reader),
            Kind.Drop => ReadDrop(ref reader),
            Kind.Rename => ReadRename(ref reader),
            Kind.Options => ReadSet(ref reader),
            _ => throw new MalformedDataException($"alteration of a table: kind {(byte)kind} is not known"),
        });
    }

    private static AddColumns ReadAdd(ref ByteReader reader)
    {
        var ifNotExists = reader.ReadBoolean("if not exists");
        var columns = new AddedColumn[reader.ReadCount(Limits.ColumnsMax, LeastAddedBytes, "columns")];
        for (var i = 0; i < columns.Length; i++)
        {
            columns[i] = new AddedColumn(reader.ReadString(NameBytesMax, "column name"), SchemaCodec.ReadType(ref reader), reader.ReadBoolean("static"));
        }

        return new AddColumns([.. columns], ifNotExists);
    }

    private static DropColumns ReadDrop(ref ByteReader reader)
    {
        var ifExists = reader.ReadBoolean("if exists");
        var droppedAt = reader.ReadFineTime();
        var names = new string[reader.ReadCount(Limits.ColumnsMax, sizeof(int), "columns")];
        for (var i = 0; i < names.Length; i++)
        {
            names[i] = reader.ReadString(NameBytesMax, "column name");
        }

        return new DropColumns([.. names], ifExists, droppedAt);
    }

    private static RenameColumns ReadRename(ref ByteReader reader)
    {
        var names = new (string, string)[reader.ReadCount(Limits.ColumnsMax, 2 * sizeof(int), "columns")];
        for (var i = 0; i < names.Length; i++)
        {
            names[i] = (reader.ReadString(NameBytesMax, "column name"), reader.ReadString(NameBytesMax, "column name"));
        }

        return new RenameColumns([.. names]);
    }

    private static SetTableOptions ReadSet(ref ByteReader reader)
    {
        var given = (GivenOptions)reader.ReadByte();
        return (given & ~GivenOptions.All) == 0
            ? new SetTableOptions(SchemaCodec.ReadOptions(ref reader), given)
            : throw new MalformedDataException($"options of a table: {given} is not known");
    }
}
