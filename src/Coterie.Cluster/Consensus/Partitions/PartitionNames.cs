using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>One page of a replica's partitions with Paxos state, for a peer that lost its store. Format: docs/formats.md.</summary>
/// <param name="Partitions">The storage key prefix of each partition.</param>
/// <param name="Next">The start of the next page; empty on the last page.</param>
public readonly record struct PartitionNames(IReadOnlyList<ReadOnlyMemory<byte>> Partitions, ReadOnlyMemory<byte> Next) : IWritable
{
    /// <summary>The maximum number of entries scanned for one page.</summary>
    public const int ScannedMax = 4_096;

    /// <summary>The size at which a page ends. A page may exceed it, so that partitions accepted in one batch are listed together.</summary>
    public const int EnoughBytes = 256 << 10;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteBlock(Next.Span);
        destination.WriteVariable((uint)Partitions.Count);
        foreach (var partition in Partitions)
        {
            destination.WriteBlock(partition.Span);
        }
    }

    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
    public static PartitionNames Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var next = reader.ReadBlock(ushort.MaxValue * 3, "key to go on from").ToArray();
        var partitions = new ReadOnlyMemory<byte>[reader.ReadCount(reader.Remaining, "partitions")];
        for (var i = 0; i < partitions.Length; i++)
        {
            partitions[i] = reader.ReadBlock(ushort.MaxValue * 3, "key of a partition").ToArray();
        }

        reader.ExpectEnd("names of partitions");
        return new PartitionNames(partitions, next);
    }
}
