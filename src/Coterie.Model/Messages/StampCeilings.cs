using System.Buffers;
using Coterie.Model.Formats;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Model.Messages;

/// <summary>For each of some tables, a bound on the timestamps that nodes have assigned to its rows. Format: docs/formats.md.</summary>
/// <remarks>It accompanies copied rows, because a row does not record whether a node or a client assigned its timestamps. See
/// docs/decisions/0014-stamps-of-nodes.md.</remarks>
public readonly record struct StampCeilings(IReadOnlyList<(StorageId Table, WriteTimestamp Ceiling)> Tables) : IWritable
{
    private const int EntryBytes = sizeof(uint) + sizeof(long);

    /// <summary>The format level from which each table has its own ceiling.</summary>
    public static FormatLevel Since { get; } = new(11);

    /// <summary>A request that raises nothing, and is answered with the ceilings of these tables.</summary>
    public static StampCeilings Query(params IEnumerable<StorageId> tables) =>
        new([.. tables.Select(static table => (table, default(WriteTimestamp)))]);

    public void Write(IBufferWriter<byte> destination)
    {
        foreach (var (table, ceiling) in Tables)
        {
            destination.WriteUInt32(table.Value);
            destination.WriteInt64(ceiling.Microseconds);
        }
    }

    /// <exception cref="MalformedDataException">The last entry is cut off.</exception>
    public static StampCeilings Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var tables = new (StorageId, WriteTimestamp)[body.Length / EntryBytes];
        for (var i = 0; i < tables.Length; i++)
        {
            tables[i] = (new StorageId(reader.ReadUInt32()), new WriteTimestamp(reader.ReadInt64()));
        }

        reader.ExpectEnd("timestamp ceilings");
        return new StampCeilings(tables);
    }
}
