using System.Buffers;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Paxos;

/// <summary>The durable state of a Paxos acceptor for one instance.</summary>
/// <param name="Promised">The acceptor rejects ballots below this one. It only rises. Invariant: ≥ <paramref name="Accepted"/>.</param>
/// <param name="Accepted">
/// The ballot of the last accepted value; <see cref="Ballot.None"/> if there is none. Invariant: within one instance, it never decreases.
/// </param>
/// <param name="Value">The last accepted value; empty if there is none.</param>
public readonly record struct AcceptorState(Ballot Promised, Ballot Accepted, ReadOnlyMemory<byte> Value) : IWritable
{
    private const byte Version = 1;

    public static AcceptorState Initial => default;

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Version);
        Promised.Write(destination);
        Accepted.Write(destination);
        destination.WriteCounted(Value.Span);
    }

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Write"/>.</exception>
    public static AcceptorState Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        var version = reader.ReadByte();
        if (version != Version)
        {
            throw new MalformedDataException($"acceptor state: version {version} is not known");
        }

        var promised = Ballot.Read(ref reader);
        var accepted = Ballot.Read(ref reader);
        var value = reader.ReadCounted(Limits.ConsensusValueBytesMax, "accepted value").ToArray();
        reader.ExpectEnd("acceptor state");
        return promised >= accepted
            ? new AcceptorState(promised, accepted, value)
            : throw new MalformedDataException("acceptor state: accepted above what was promised");
    }
}
