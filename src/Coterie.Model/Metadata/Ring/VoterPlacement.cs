using Coterie.Model.Consistency;

namespace Coterie.Model.Metadata.Ring;

/// <summary>
/// Chooses the voters of the metadata log, so that the loss of a data centre or a rack takes as few voters as possible. A
/// machine has at most one voter. Pure.
/// </summary>
public static class VoterPlacement
{
    /// <summary>
    /// Returns the next change towards a set of voters in which no data centre has a majority; null if that is reached or impossible.
    /// Replacing a voter takes two log entries, so that each majority of one epoch's voters overlaps each majority of the next epoch's.
    /// </summary>
    /// <param name="isHealthy">Whether a member can be expected to vote.</param>
    public static SetVoter? NextStep(ClusterMetadata metadata, Func<NodeId, bool> isHealthy)
    {
        var voters = VotersOf(metadata);
        var candidates = Candidates(metadata).FindAll(node => IsFree(node, voters) && isHealthy(node.Id));
        if (candidates.Count == 0)
        {
            return null;
        }

        if (voters.Count < Limits.VotersMax)
        {
            return new SetVoter(Best(candidates, voters).Id, IsVoter: true);
        }

        var minority = voters.Count - ReplicaCounts.Majority(voters.Count);
        var largest = voters.GroupBy(static voter => voter.Datacenter).MaxBy(static same => same.Count())!;
        var seats = voters.Concat(candidates).DistinctBy(static node => node.Machine).CountBy(static node => node.Datacenter)
            .Sum(pair => Math.Min(pair.Value, minority));
        return largest.Count() > minority && seats >= voters.Count && voters.TrueForAll(voter => isHealthy(voter.Id))
            ? new SetVoter(largest.MaxBy(voter => largest.Count(other => other.Rack == voter.Rack))!.Id, IsVoter: false)
            : null;
    }

    /// <summary>Keeps the voters that are neither gone nor departing, and adds more up to the limit.</summary>
    internal static ClusterMetadata Refilled(ClusterMetadata metadata)
    {
        var former = metadata.Ring.Gone.Union(metadata.Ring.Departing);
        var voters = VotersOf(metadata).FindAll(voter => !former.Contains(voter.Id));
        var members = Candidates(metadata);
        while (voters.Count < Limits.VotersMax && members.FindAll(node => IsFree(node, voters)) is [_, ..] candidates)
        {
            // Earlier format levels ignored data centres in this choice. Their rule is kept, because every node must get the same result
            // when it replays their entries.
            var counted = voters.FindAll(members.Contains);
            voters.Add(
                metadata.FormatLevel < SetVoter.Level ? candidates.MinBy(node => InRack(node, counted))! : Best(candidates, counted));
        }

        var addresses = voters.ConvertAll(static voter => voter.PeerAddress);
        return addresses.SequenceEqual(metadata.Voters) ? metadata : metadata with { Voters = [.. addresses] };
    }

    internal static ChangeOutcome Apply(ClusterMetadata metadata, SetVoter change)
    {
        var voters = metadata.Voters;
        return (change.IsVoter, metadata.Nodes.GetValueOrDefault(change.Node)) switch
        {
            (true, { } node) when voters.Length < Limits.VotersMax && Candidates(metadata).Contains(node)
                && IsFree(node, VotersOf(metadata)) =>
                ChangeOutcome.Done(metadata with { Voters = voters.Add(node.PeerAddress) }),
            (false, { } node) when voters.Length == Limits.VotersMax && voters.Contains(node.PeerAddress) =>
                ChangeOutcome.Done(metadata with { Voters = voters.Remove(node.PeerAddress) }),
            _ => ChangeOutcome.Refused(metadata, "The voters have changed meanwhile"),
        };
    }

    private static List<NodeInfo> VotersOf(ClusterMetadata metadata) =>
        [.. metadata.Voters.Select(metadata.MemberAt).OfType<NodeId>().Select(id => metadata.Nodes[id])];

    /// <summary>
    /// The members that may become voters, ordered by id. They must own tokens, so that a new node that never comes up is not chosen.
    /// </summary>
    private static List<NodeInfo> Candidates(ClusterMetadata metadata) =>
        [.. metadata.Nodes.Values.Where(node => !node.Tokens.IsEmpty && !metadata.Ring.Leaving.Contains(node.Id))];

    /// <summary>Whether neither the node nor another one on its machine is a voter.</summary>
    private static bool IsFree(NodeInfo node, List<NodeInfo> voters) => !voters.Exists(voter => voter.Machine == node.Machine);

    private static NodeInfo Best(List<NodeInfo> candidates, List<NodeInfo> voters) =>
        candidates.MinBy(node => (voters.Count(voter => voter.Datacenter == node.Datacenter), InRack(node, voters)))!;

    private static int InRack(NodeInfo node, List<NodeInfo> voters) =>
        voters.Count(voter => voter.Datacenter == node.Datacenter && voter.Rack == node.Rack);
}
