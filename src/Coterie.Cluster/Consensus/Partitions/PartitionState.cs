using System.Buffers;
using System.Collections.Immutable;
using Coterie.Cluster.Consensus.Paxos;
using Coterie.Model;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>
/// What a replica remembers of the agreement on one partition: the last decree that it knows to be decided, and what it has promised and accepted for the next one. Pure: each step
/// gives a new state, which is durable before anybody is told of it.
/// </summary>
/// <remarks>
/// Each decree is a single-decree Paxos of its own (<see cref="Paxos.Acceptor"/>), named by the decree that it follows. Invariant: who accepts one has applied the one before it; so each
/// decided write is in the tables of a majority before the next one is decided, and a read of a majority finds all of them but perhaps the last.
/// Promises outlive the decree for which they were given: they only rise.
/// </remarks>
/// <param name="Next">The acceptor's state for the decree after <paramref name="Settled"/>. The value is an encoded <see cref="Decree"/>.</param>
/// <param name="Settled">The last decree that is known to be decided, applied here. Without what it has written, if all replicas had accepted it: nobody has to be given it. Null: none.</param>
/// <param name="Earlier">The names of <paramref name="Settled"/> and of those before it, the last one first.</param>
public sealed record PartitionState(AcceptorState Next, Decree? Settled, ImmutableArray<DecreeName> Earlier) : IWritable
{
    private const byte Version = 2;

    /// <summary>Nobody asks any more about what was decided so long before the last one, in microseconds.</summary>
    private const long RememberedFor = 60_000_000;

    /// <summary>Members of earlier levels take part in no such agreement.</summary>
    public static FormatLevel Since { get; } = new(5);

    /// <summary>So many requests may overtake one that is in doubt, and it still finds out.</summary>
    private const int EarlierMax = 32;

    public static PartitionState Initial { get; } = new(AcceptorState.Initial, null, []);

    /// <summary>The newest timestamp that was ever decided on, in microseconds: the next decree writes above it.</summary>
    public long Written { get; private init; }

    /// <summary>Of the last decree that is known to be decided; 0: there is none.</summary>
    public long SettledStamp => Settled?.Stamp ?? 0;

    /// <summary>What has been accepted and may have been decided; null: nothing.</summary>
    public Decree? InDoubt => HasDoubt ? Decree.Read(Next.Value) : null;

    public bool HasDoubt => Next.Accepted != Ballot.None;

    /// <summary>The same with all that was promised, and nothing accepted.</summary>
    public PartitionState WithoutDoubt => HasDoubt ? this with { Next = new AcceptorState(Next.Promised, Ballot.None, default) } : this;

    /// <summary>Bytes of what was accepted and of what was decided.</summary>
    public int ValueBytes => Next.Value.Length + (Settled?.Mutation.Length ?? 0);

    /// <summary>Phase 1b: promises to take part in nothing below the ballot.</summary>
    public (PartitionState State, bool IsGranted) Prepare(Ballot ballot)
    {
        var (next, reply) = Acceptor.Prepare(Next, ballot);
        return (reply.Granted ? this with { Next = next } : this, reply.Granted);
    }

    /// <summary>Phase 2b: accepts the decree unless a later ballot has been promised, or it does not follow the one that is known here; or another is in doubt, and it comes without promises.</summary>
    public (PartitionState State, bool IsGranted) Accept(Ballot ballot, Decree decree)
    {
        if (decree.After != SettledStamp || (FastBallots.IsFast(ballot) && HasDoubt))
        {
            return (this, false);
        }

        var (next, reply) = Acceptor.Accept(Next, ballot, decree.ToBytes());
        return (reply.Granted ? this with { Next = next } : this, reply.Granted);
    }

    /// <summary>The decree is decided. Of one that is older than what is known only the name is new.</summary>
    /// <param name="isAcceptedByAll">Whether each replica has accepted it, and so has what it writes.</param>
    public PartitionState Settle(Decree decree, bool isAcceptedByAll = false)
    {
        var isLate = decree.Stamp <= SettledStamp;
        if (isLate && HasSettled(decree.Id))
        {
            return this;
        }

        if (isLate)
        {
            return this with { Earlier = WithName(decree) };
        }

        return new PartitionState(new AcceptorState(Next.Promised, Ballot.None, default), isAcceptedByAll ? decree.WithoutEntries() : decree, WithName(decree))
        {
            Written = Math.Max(Written, NewestTimestamp.OfMutation(decree.Mutation.Span).Microseconds),
        };
    }

    /// <summary>The same with what was accepted since.</summary>
    public PartitionState WithDoubt(Ballot accepted, ReadOnlyMemory<byte> decree) =>
        this with { Next = new AcceptorState(accepted > Next.Promised ? accepted : Next.Promised, accepted, decree) };

    /// <summary>
    /// What a replica goes by that has lost what it remembered: the last decree that any of the others knows, the greatest promise that it may have given together with one of them, and what it may have
    /// accepted with them. Without that it would say that not all had accepted a decree that all have, and whose client has been told.
    /// </summary>
    /// <param name="others">Empty: nobody is left to ask.</param>
    /// <param name="present">So many of them, from the first on, keep the range now. The others are to come, and were never asked to accept without promises.</param>
    public static PartitionState Recalled(IReadOnlyList<PartitionState> others, int present = int.MaxValue)
    {
        if (others.MaxBy(static state => state.SettledStamp) is not { } newest)
        {
            return Initial;
        }

        var recalled = new PartitionState(new AcceptorState(others.Max(static state => state.Next.Promised), Ballot.None, default), newest.Settled, newest.Earlier)
        {
            Written = others.Max(static state => state.Written),
        };

        // What one accepted that is behind has come to its end.
        List<PartitionState> current = [.. others.Select(state => state.SettledStamp == newest.SettledStamp ? state : state.WithoutDoubt)];
        return FastBallots.InDoubt(current, [.. current.Take(present)]) is { } doubt
            ? recalled.WithDoubt(doubt.Next.Accepted, doubt.Next.Value)
            : recalled;
    }

    /// <summary>Whether the decree is among the last ones that are known to be decided.</summary>
    public bool HasSettled(Guid id)
    {
        foreach (var name in Earlier)
        {
            if (name.Id == id)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the request's decree is the one that was decided after <paramref name="after"/>; null: that is not known here any more.</summary>
    public bool? HasDecided(Guid request, long after)
    {
        if (HasSettled(request))
        {
            return true;
        }

        return Earlier.Any(name => name.After == after) ? false : null;
    }

    public void Write(IBufferWriter<byte> destination)
    {
        destination.WriteByte(Version);
        Next.Promised.Write(destination);
        Next.Accepted.Write(destination);
        destination.WriteBlock(Next.Value.Span);
        destination.WriteVariable((uint)(Settled?.Bytes ?? 0));
        Settled?.Write(destination);
        destination.WriteVariable((uint)Earlier.Length);
        foreach (var name in Earlier)
        {
            destination.WriteInt64(name.After);
            destination.WriteGuid(name.Id);
        }

        destination.WriteInt64(Written);
    }

    /// <exception cref="MalformedDataException">Not what <see cref="Write"/> wrote.</exception>
    public static PartitionState Read(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        if (reader.ReadByte() is var version && version is not (1 or Version))
        {
            throw new MalformedDataException($"state of a partition's agreement: version {version} is not known");
        }

        var promised = Ballot.Read(ref reader);
        var accepted = Ballot.Read(ref reader);
        var value = reader.ReadBlock(Decree.BytesMax, "accepted decree").ToArray();
        var settled = reader.ReadBlock(Decree.BytesMax, "settled decree").ToArray();
        var earlier = new DecreeName[reader.ReadCount(EarlierMax, "names of decrees")];
        for (var i = 0; i < earlier.Length; i++)
        {
            earlier[i] = new DecreeName(reader.ReadInt64(), reader.ReadGuid());
        }

        var last = settled.Length == 0 ? null : Decree.Read(settled);
        var written = version == Version ? reader.ReadInt64() : last is null ? 0 : NewestTimestamp.OfMutation(last.Mutation.Span).Microseconds;
        reader.ExpectEnd("the state of a partition's agreement");
        return new PartitionState(new AcceptorState(promised, accepted, value), last, [.. earlier]) { Written = written };
    }

    private ImmutableArray<DecreeName> WithName(Decree decree)
    {
        var place = 0;
        while (place < Earlier.Length && Earlier[place].After > decree.After)
        {
            place++;
        }

        // The one before the last stays in any case: whoever proposed it may still ask, however much later the last one came.
        var names = Earlier.Insert(place, new DecreeName(decree.After, decree.Id));
        var kept = Math.Min(2, names.Length);
        var newest = Math.Max(decree.Stamp, SettledStamp);
        while (kept < names.Length && kept < EarlierMax && newest - names[kept - 1].After <= RememberedFor)
        {
            kept++;
        }

        return names[..kept];
    }
}

/// <summary>Enough of a decree to find it by.</summary>
/// <param name="After">The stamp of the one before it.</param>
/// <param name="Id">Of the request that it came from.</param>
public readonly record struct DecreeName(long After, Guid Id);
