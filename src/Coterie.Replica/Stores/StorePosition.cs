using System.Buffers;
using Coterie.Cluster.Membership;
using Coterie.Model.Formats;
using Coterie.Model.Wire;

namespace Coterie.Replica.Stores;

/// <summary>A point in the life of a member's store, as its witnesses remember it.</summary>
/// <param name="Created">Orders the stores of one member: about the store's creation time in milliseconds, or 0 if that is unknown.</param>
public readonly record struct StorePosition(long Created, StoreProgress Progress) : IWritable
{
    /// <summary>The first format level at which witnesses record positions.</summary>
    public static FormatLevel Since { get; } = new(11);

    /// <summary>Stands for no position.</summary>
    public static StorePosition None => default;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Created);
        destination.WriteInt64(Progress.Start);
        destination.WriteInt64(Progress.Count);
    }

    internal static StorePosition Read(ref ByteReader reader) =>
        new(reader.ReadInt64(), new StoreProgress(reader.ReadInt64(), reader.ReadInt64()));
}
