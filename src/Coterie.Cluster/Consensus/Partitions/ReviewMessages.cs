using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>Lists the partitions in which a replica has long had a pending proposal with no known outcome. Format: docs/formats.md.</summary>
public readonly record struct PartitionReview(IReadOnlyList<PendingPartition> Partitions) : IWritable
{
    public const int PartitionsMax = 1_000;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteVariable((uint)Partitions.Count);
        foreach (var (key, isLocal, age) in Partitions)
        {
            destination.WriteBlock(key.Span);
            destination.WriteByte(isLocal ? (byte)1 : (byte)0);
            destination.WriteUInt32((uint)Math.Min(uint.MaxValue, age.TotalMilliseconds));
        }
    }

    /// <exception cref="MalformedDataException">The reply is malformed.</exception>
    public static PartitionReview Read(ReadOnlySpan<byte> body)
    {
        var reader = new ByteReader(body);
        var partitions = new PendingPartition[reader.ReadCount(PartitionsMax, "partitions")];
        for (var i = 0; i < partitions.Length; i++)
        {
            partitions[i] = new PendingPartition(reader.ReadBlock(ushort.MaxValue * 3, "key of a partition").ToArray(), reader.ReadByte() != 0, TimeSpan.FromMilliseconds(reader.ReadUInt32()));
        }

        reader.ExpectEnd("a review of partitions");
        return new PartitionReview(partitions);
    }
}

/// <summary>A partition in which a replica has accepted a proposal and does not know whether it was decided.</summary>
/// <param name="Key">The prefix of the partition's storage keys (<see cref="Model.Keys.DataKey"/>).</param>
/// <param name="IsLocal">Whether Paxos runs among the replicas of one data centre only.</param>
/// <param name="Age">The time since it was accepted; <see cref="TimeSpan.MaxValue"/> if a request awaits the outcome.</param>
public readonly record struct PendingPartition(ReadOnlyMemory<byte> Key, bool IsLocal, TimeSpan Age);
