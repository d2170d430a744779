using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Model.Metadata;

/// <summary>
/// The record of a rollback of the whole cluster. The default value stands for none. See docs/decisions/0052-rollbacks.md.
/// </summary>
/// <param name="Time">When it was recorded, in milliseconds since the Unix epoch. It is always above <paramref name="Previous"/>.</param>
/// <param name="Previous">The time of the last rollback that the snapshot itself had recorded; 0 if there was none.</param>
/// <param name="Snapshot">A hash of the snapshot's name, or <see cref="Declared"/>.</param>
/// <param name="Epoch">The epoch of the entry that recorded it; zero in that entry itself.</param>
public readonly record struct Rollback(long Time, long Previous, long Snapshot, Epoch Epoch = default) : IWritable
{
    public const int Bytes = 4 * sizeof(long);

    /// <summary>Stands for snapshots of volumes, which have no name. An operator has declared that they belong together.</summary>
    public const long Declared = 0;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Time);
        destination.WriteInt64(Previous);
        destination.WriteInt64(Snapshot);
        destination.WriteInt64(Epoch.Value);
    }

    /// <exception cref="MalformedDataException">Too few bytes are left.</exception>
    public static Rollback Read(ref ByteReader reader) =>
        new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), new Epoch(reader.ReadInt64()));
}
