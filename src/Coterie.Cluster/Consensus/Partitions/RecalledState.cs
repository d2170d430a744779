namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>Another replica's Paxos state for a partition, as a replica that has lost its own sees it.</summary>
/// <param name="IsNear">Whether the two replicas are in the same data centre.</param>
/// <param name="IsJoining">Whether the other one is only a future replica.</param>
public readonly record struct RecalledState(PartitionState State, bool IsNear, bool IsJoining)
{
    /// <summary>Rebuilds the lost state from all other replicas' states. The local proposals of other data centres are left out.</summary>
    public static PartitionState Combine(IReadOnlyList<RecalledState> others)
    {
        // Far replicas are not sent a local proposal, so the fact that they lack it says nothing about its outcome.
        var isPendingLocally = others.Any(static other => other is { IsNear: true, State: { HasPending: true, IsLocal: true } });
        var byScope = others.ToLookup(other => other.IsNear || !(isPendingLocally || other.State.IsLocal == true));
        var (voters, outsiders) = (byScope[true], byScope[false]);
        List<PartitionState> states =
        [
            .. voters.OrderBy(static voter => voter.IsJoining).Select(static voter => voter.State),
            .. outsiders.Select(static outsider => outsider.State.OnlyPromise),
        ];
        return PartitionState.Recovered(states, present: voters.Count(static voter => !voter.IsJoining));
    }
}
