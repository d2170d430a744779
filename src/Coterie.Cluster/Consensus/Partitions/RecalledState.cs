namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>The Paxos state for a partition that another replica has reported to a replica which has lost its own state.</summary>
/// <param name="IsFar">Whether the two replicas are in different data centres.</param>
/// <param name="MayLackFastBallot">
/// Whether the reporting node may lack a proposal that all replicas have accepted: it is only a future replica, or has lost its state too.
/// </param>
public readonly record struct RecalledState(PartitionOrders Orders, bool IsFar, bool MayLackFastBallot)
{
    /// <summary>Rebuilds the lost state: the global order from all other replicas, and the local one from those nearby.</summary>
    /// <param name="areSeparate">Whether this replica keeps an order for each level.</param>
    public static PartitionOrders Combine(IReadOnlyList<RecalledState> others, bool areSeparate)
    {
        if (!areSeparate && !others.Any(static other => other.Orders.AreSeparate))
        {
            return new PartitionOrders(Recover(others, static orders => orders.Global));
        }

        var global = Recover(others, static orders => orders.Separated().Global);
        var local = Recover([.. others.Where(static other => !other.IsFar)], static orders => orders.Separated().Of(isLocal: true));
        return new PartitionOrders(global, local);
    }

    private static PartitionState Recover(IReadOnlyList<RecalledState> voters, Func<PartitionOrders, PartitionState> order) =>
        PartitionState.Recovered(
            [.. voters.OrderBy(static voter => voter.MayLackFastBallot).Select(voter => order(voter.Orders))],
            present: voters.Count(static voter => !voter.MayLackFastBallot));
}
