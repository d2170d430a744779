using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Consistency;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Forced recovery of the metadata log after a majority of voters is permanently dead or has lost its Paxos state. The takeover takes the place of the
/// next log entry, and all remaining members must agree to it. See docs/decisions/0001-metadata-log.md.</summary>
/// <param name="Gone">The permanently dead members. They are removed even if fewer nodes remain than the replication factor needs.</param>
/// <param name="Forgotten">The remaining voters that have lost their Paxos promises and accepted values.</param>
public sealed record TakeOver(ImmutableSortedSet<NodeId> Gone, ImmutableSortedSet<NodeId> Forgotten) : MembershipChange
{
    /// <summary>How far a takeover advances the epoch: beyond any epoch that the excluded members could have reached on their own.</summary>
    private const long EpochsAhead = 1_000_000;

    /// <summary>The offset added to the epoch when voting on a takeover. The log never gets that far, so normal votes cannot collide with it.</summary>
    private const long VotedAhead = 1L << 40;

    /// <summary>An extra epoch jump, taken from the clock and less than <see cref="EpochsAhead"/>. If both sides of a network partition take over, they
    /// continue at different epochs, so neither mistakes the other's log entries for its own.</summary>
    public long Tie { get; init; }

    /// <summary>The loss of the proposer's own store, which this entry records too because no ordinary entry could.</summary>
    public LoseVotes? Loss { get; init; }

    public override Formats.FormatLevel LeastLevel => Loss?.LeastLevel ?? Since;

    /// <summary>The epoch used for voting on a takeover that follows the given epoch.</summary>
    public static Epoch VotedAfter(Epoch last) => new(last.Value + VotedAhead);

    /// <summary>The epoch that the takeover being voted on would follow; null if the vote is on an ordinary entry.</summary>
    public static Epoch? LastBefore(Epoch voted) => voted.Value >= VotedAhead ? new Epoch(voted.Value - VotedAhead) : null;

    /// <summary>Whether a takeover happened between the two epochs.</summary>
    public static bool IsBetween(Epoch before, Epoch after) => after.Value - before.Value >= EpochsAhead;

    public override MetadataChange At(DateTimeOffset now, Formats.FormatLevel level) => this with { Tie = now.UtcTicks / TimeSpan.TicksPerMicrosecond % EpochsAhead };

    /// <summary>The peer addresses of the remaining members, which must all agree.</summary>
    public ImmutableArray<IPEndPoint> Remaining(ClusterMetadata metadata) =>
        [.. metadata.Nodes.Values.Where(node => !Gone.Contains(node.Id) && !metadata.Ring.Gone.Contains(node.Id))
        .Select(static node => node.PeerAddress)];

    public Epoch EpochAfter(Epoch last) => new(last.Value + EpochsAhead + Tie);

    /// <summary>Returns why the takeover is not allowed; null if it is.</summary>
    public string? Problem(ClusterMetadata metadata)
    {
        var needed = ReplicaCounts.Majority(metadata.Voters.Length);
        var voting = metadata.Voters.Count(voter => metadata.MemberAt(voter) is { } member && !Gone.Contains(member) && !Forgotten.Contains(member));
        return voting >= needed ? $"Of the {metadata.Voters.Length} members that vote on the metadata {voting} remain, and {needed} are enough: a node that is dead is removed with: coterie remove"
            : !metadata.Nodes.Values.Any(node => !node.Tokens.IsEmpty && !Gone.Contains(node.Id) && !metadata.Ring.Leaving.Contains(node.Id)) ? "None of the remaining members holds any data"
            : null;
    }
}
