using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Wire;

namespace Coterie.Server.Cql.Prepared;

/// <summary>A prepared statement as a node keeps it across a restart, with what clients assume about it.</summary>
/// <param name="Markers">The id of the bind markers that were last sent to a client.</param>
/// <param name="Columns">The id of the result columns that all clients have; 0 if they may have different ones.</param>
internal sealed record SavedStatement(PreparedId Id, string? Keyspace, string Text, UInt128 Markers, UInt128 Columns)
{
    private const byte Version = 1;

    public static UInt128 IdOf(Messages.ColumnSpecs? columns) => columns is null ? 1 : BinaryPrimitives.ReadUInt128BigEndian(columns.Id);

    /// <summary>Encodes the first statements, as many as fit into <see cref="Limits.SavedStatementBytesMax"/>.</summary>
    public static byte[] Encode(IEnumerable<SavedStatement> statements)
    {
        const int OtherBytes = 256;
        var writer = new ArrayBufferWriter<byte>();
        writer.WriteByte(Version);
        foreach (var statement in statements.Take(Limits.PreparedStatementsMax))
        {
            if (writer.WrittenCount + Encoding.UTF8.GetByteCount(statement.Text) + OtherBytes <= Limits.SavedStatementBytesMax)
            {
                statement.Write(writer);
            }
        }

        return writer.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Decodes saved statements. Returns none if the bytes are damaged or of another version, since clients can prepare them again.
    /// </summary>
    public static List<SavedStatement> Decode(ReadOnlySpan<byte> bytes)
    {
        var statements = new List<SavedStatement>();
        try
        {
            var reader = new ByteReader(bytes);
            for (var isKnown = reader.ReadByte() == Version; isKnown && reader.Position < bytes.Length;)
            {
                var (id, markers, columns) =
                    (PreparedId.Read(reader.ReadBytes(PreparedId.Size)), reader.ReadUInt128(), reader.ReadUInt128());
                var keyspace = Encoding.UTF8.GetString(reader.ReadBlock(Limits.SavedStatementBytesMax, "keyspace"));
                var text = Encoding.UTF8.GetString(reader.ReadBlock(Limits.SavedStatementBytesMax, "statement"));
                statements.Add(new SavedStatement(id, keyspace.Length == 0 ? null : keyspace, text, markers, columns));
            }

            return statements;
        }
        catch (MalformedDataException)
        {
            return [];
        }
    }

    private void Write(ArrayBufferWriter<byte> writer)
    {
        writer.WriteUInt64(Id.High);
        writer.WriteUInt64(Id.Low);
        writer.WriteUInt128(Markers);
        writer.WriteUInt128(Columns);
        writer.WriteBlock(Encoding.UTF8.GetBytes(Keyspace ?? ""));
        writer.WriteBlock(Encoding.UTF8.GetBytes(Text));
    }
}
