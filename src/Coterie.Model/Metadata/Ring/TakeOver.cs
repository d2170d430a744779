using System.Collections.Immutable;
using System.Net;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// The voters cannot decide anything any more, since a majority of them is gone for good or has lost its votes: the members that remain go on without them. It takes the place of the next entry of the log, and all
/// that remain must agree on it. See docs/decisions/0001-metadata-log.md.
/// </summary>
/// <param name="Gone">Members that will not come back. They are removed, even if fewer nodes are left than there are to be copies.</param>
/// <param name="Forgotten">Voters that remain, and do not know what they have promised and accepted.</param>
public sealed record TakeOver(ImmutableSortedSet<NodeId> Gone, ImmutableSortedSet<NodeId> Forgotten) : MembershipChange
{
    /// <summary>More entries than those who are left behind can have decided on their own.</summary>
    private const long EpochsAhead = 1_000_000;

    /// <summary>Votes on it are for an epoch that the log itself never comes to, so that they are not taken for votes on the next entry.</summary>
    private const long VotedAhead = 1L << 40;

    /// <summary>Less than <see cref="EpochsAhead"/>, and never the same: if two parts of a cluster that are cut off from each other both go on alone, neither takes the other's entries for its own.</summary>
    public long Tie { get; init; }

    /// <summary>The epoch that is voted on when the remaining members take over after this one.</summary>
    public static Epoch VotedAfter(Epoch last) => new(last.Value + VotedAhead);

    /// <summary>The epoch after which the remaining members would take over; null: the votes are on an entry like any other.</summary>
    public static Epoch? LastBefore(Epoch voted) => voted.Value >= VotedAhead ? new Epoch(voted.Value - VotedAhead) : null;

    /// <summary>Whether others have taken over between the two.</summary>
    public static bool IsBetween(Epoch before, Epoch after) => after.Value - before.Value >= EpochsAhead;

    public override MetadataChange At(DateTimeOffset now, Formats.FormatLevel level) => this with { Tie = now.UtcTicks / TimeSpan.TicksPerMicrosecond % EpochsAhead };

    /// <summary>Those who must all agree.</summary>
    public ImmutableArray<IPEndPoint> Remaining(ClusterMetadata metadata) => [.. metadata.Nodes.Values.Where(node => !Gone.Contains(node.Id) && !metadata.Ring.Gone.Contains(node.Id)).Select(static node => node.PeerAddress)];

    public Epoch EpochAfter(Epoch last) => new(last.Value + EpochsAhead + Tie);

    /// <summary>Why the remaining members must not take over; null: they may.</summary>
    public string? Problem(ClusterMetadata metadata)
    {
        var needed = ReplicaCounts.Majority(metadata.Voters.Length);
        var voting = metadata.Voters.Count(voter => metadata.MemberAt(voter) is { } member && !Gone.Contains(member) && !Forgotten.Contains(member));
        return voting >= needed ? $"Of the {metadata.Voters.Length} members that vote on the metadata {voting} remain, and {needed} are enough: a node that is dead is removed with: coterie remove"
            : !metadata.Nodes.Values.Any(node => !node.Tokens.IsEmpty && !Gone.Contains(node.Id) && !metadata.Ring.Leaving.Contains(node.Id)) ? "None of the remaining members holds any data"
            : null;
    }
}
