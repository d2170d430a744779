using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Numerics;
using Coterie.Model.Consistency;

namespace Coterie.Raft;

/// <summary>A member's role in its Raft group.</summary>
public enum MemberRole : byte
{
    /// <summary>Not a member: the leader sends it nothing.</summary>
    None,

    /// <summary>Receives all entries but counts toward no quorum. A new member catches up in this role (Ongaro's thesis §4.2.1).</summary>
    Learner,

    /// <summary>Votes in elections and counts toward the commit quorum.</summary>
    Voter,
}

/// <summary>
/// The members of a Raft group (the cluster configuration of Ongaro's thesis, chapter 4). Immutable: a change is a log entry that carries a
/// new membership. If two memberships differ by one voter, their majorities overlap (thesis §4.1, figure 4.3).
/// </summary>
public sealed class Membership : IEquatable<Membership>
{
    /// <summary>The exclusive upper bound of member indexes.</summary>
    public const int MembersMax = 64;

    private readonly ulong _voterBits;

    private Membership(ImmutableArray<int> voters, ImmutableArray<int> learners)
    {
        Voters = voters;
        Learners = learners;
        Everyone = [.. voters.Concat(learners).Order()];
        _voterBits = BitsOf(voters);
    }

    /// <summary>The voters' indexes in ascending order. Never empty.</summary>
    public ImmutableArray<int> Voters { get; }

    public ImmutableArray<int> Learners { get; }

    /// <summary>The indexes of all voters and learners, in ascending order.</summary>
    public ImmutableArray<int> Everyone { get; }

    public int Majority => ReplicaCounts.Majority(Voters.Length);

    /// <summary>A new group, of voters 0 to <paramref name="voters"/> - 1.</summary>
    public static Membership Of(int voters)
    {
        Check.That(voters is >= 1 and <= MembersMax);
        return new Membership([.. Enumerable.Range(0, voters)], []);
    }

    /// <summary>A group with one member.</summary>
    public static Membership Only(int voter) => new([voter], []);

    /// <exception cref="MalformedDataException">The bytes were not produced by <see cref="Encode"/>.</exception>
    public static Membership Decode(ReadOnlySpan<byte> bytes)
    {
        // The encoding is two 64-bit masks of member indexes: the voters, then the learners.
        var isWhole = bytes.Length == 2 * sizeof(ulong);
        var (voters, learners) = isWhole ? (BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[sizeof(ulong)..])) : default;
        return voters != 0 && (voters & learners) == 0
            ? new Membership(MembersOf(voters), MembersOf(learners))
            : throw new MalformedDataException("This is not a membership of a group.");
    }

    /// <summary>Serializes the membership as bit masks of voters and learners. Format: docs/formats.md.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, _voterBits);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(sizeof(ulong)), BitsOf(Learners));
        return bytes;
    }

    public MemberRole RoleOf(int member) => Voters.Contains(member) ? MemberRole.Voter : Learners.Contains(member) ? MemberRole.Learner : MemberRole.None;

    public bool IsVoter(int member) => Voters.Contains(member);

    /// <summary>Whether the given members include a majority of the voters.</summary>
    /// <param name="members">A bit mask of member indexes.</param>
    public bool IsMajority(ulong members) => BitOperations.PopCount(members & _voterBits) >= Majority;

    /// <summary>Returns a copy in which the given member has the given role.</summary>
    public Membership With(int member, MemberRole role)
    {
        Check.That(member is >= 0 and < MembersMax);
        var (voters, learners) = (Voters.Remove(member), Learners.Remove(member));
        var changed = role switch
        {
            MemberRole.Voter => new Membership([.. voters.Add(member).Order()], learners),
            MemberRole.Learner => new Membership(voters, [.. learners.Add(member).Order()]),
            _ => new Membership(voters, learners),
        };
        Check.That(!changed.Voters.IsEmpty, "a group has a voter");
        return changed;
    }

    public bool Equals(Membership? other) => other is not null && Voters.SequenceEqual(other.Voters) && Learners.SequenceEqual(other.Learners);

    public override bool Equals(object? obj) => Equals(obj as Membership);

    public override int GetHashCode() => HashCode.Combine(_voterBits, BitsOf(Learners));

    public override string ToString() => string.Join(' ', Voters) + (Learners.IsEmpty ? "" : $" learning {string.Join(' ', Learners)}");

    private static ulong BitsOf(ImmutableArray<int> members) => members.Aggregate(0UL, static (bits, member) => bits | (1UL << member));

    private static ImmutableArray<int> MembersOf(ulong bits) => [.. Enumerable.Range(0, MembersMax).Where(member => ((bits >> member) & 1) != 0)];
}
