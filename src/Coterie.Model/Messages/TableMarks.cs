using System.Buffers;
using System.IO.Hashing;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>
/// A node's change marks: for each table without recent writes, a number that changes with every write. Two replicas that were equal need
/// no new comparison while their marks stay the same.
/// </summary>
/// <param name="Start">Changes on every node start. Marks from different starts are not comparable.</param>
/// <param name="Tables">The marks by storage id.</param>
public sealed record TableMarks(long Start, IReadOnlyDictionary<uint, long> Tables) : IWritable
{
    /// <summary>One number for the start and the table's mark; 0 if the table has none.</summary>
    public long Of(StorageId table) =>
        Tables.TryGetValue(table.Value, out var mark) ? (long)XxHash3.HashToUInt64(BitConverter.GetBytes(mark), seed: Start) | 1 : 0;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Start);
        destination.WriteVariable((uint)Tables.Count);
        foreach (var (table, mark) in Tables)
        {
            destination.WriteUInt32(table);
            destination.WriteInt64(mark);
        }
    }

    /// <exception cref="MalformedDataException">The message is invalid.</exception>
    public static TableMarks Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var start = reader.ReadInt64();
        var tables = new Dictionary<uint, long>();
        for (var left = reader.ReadVariable(); left > 0; left--)
        {
            tables[reader.ReadUInt32()] = reader.ReadInt64();
        }

        reader.ExpectEnd("the marks of tables");
        return new TableMarks(start, tables);
    }
}
