using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>A node's progress in receiving its new ranges, counted in pairs of table and replica group.</summary>
/// <param name="Ring">The ring epoch that the node knows.</param>
/// <param name="All">The total number of pairs.</param>
/// <param name="Unready">The number of pairs that lack rows, or that anti-entropy has not compared with other replicas since the move last advanced.</param>
public sealed record RingProgress(Epoch Ring, int All, int Unready) : IWritable
{
    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Ring.Value);
        destination.WriteVariable((uint)All);
        destination.WriteVariable((uint)Unready);
    }

    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
    public static RingProgress Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var progress = new RingProgress(new Epoch(reader.ReadInt64()), (int)reader.ReadVariable(), (int)reader.ReadVariable());
        reader.ExpectEnd("the progress of a ring");
        return progress;
    }
}
