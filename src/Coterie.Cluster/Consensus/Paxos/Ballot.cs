using System.Buffers;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Paxos;

/// <summary>A Paxos ballot number, unique to each attempt of each proposer. Ordered by round, then by proposer id.</summary>
public readonly record struct Ballot(long Round, NodeId Proposer) : IComparable<Ballot>, IWritable
{
    /// <summary>The serialized size.</summary>
    public const int Bytes = sizeof(long) + 16;

    /// <summary>A ballot lower than any that a proposer uses.</summary>
    public static Ballot None => default;

    public int CompareTo(Ballot other) => Round != other.Round ? Round.CompareTo(other.Round) : Proposer.CompareTo(other.Proposer);

    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteInt64(Round);
        destination.WriteNode(Proposer);
    }

    /// <exception cref="MalformedDataException">Not a ballot.</exception>
    public static Ballot Read(ref ByteReader reader)
    {
        var round = reader.ReadInt64();
        var proposer = reader.ReadNode();

        // Reject rounds anywhere near overflow, so that a proposer can always pick a higher one.
        return round is >= 0 and < long.MaxValue / 2 ? new Ballot(round, proposer) : throw new MalformedDataException($"ballot: round {round}");
    }
}
