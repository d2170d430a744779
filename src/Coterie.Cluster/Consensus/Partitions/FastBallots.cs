using Coterie.Cluster.Consensus.Paxos;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>A fast ballot skips the prepare phase and reads from one replica only. A majority is then not enough: all replicas must accept, and each does so
/// only if its rows match those that were read (after Lamport, "Fast Paxos", 2006, §2, where fewer may suffice). Fast ballots have odd round numbers.</summary>
public static class FastBallots
{
    public static bool IsFast(Ballot ballot) => (ballot.Round & 1) != 0;

    /// <summary>Given the states of a majority, returns the state whose accepted value must be proposed again; null if no value can have been
    /// decided.</summary>
    /// <remarks>The value with the highest ordinary ballot wins, because no fast ballot can then have been accepted by all replicas. Otherwise a fast ballot's
    /// value wins if the whole majority accepted it, which shows that they had the rows it was based on. Any other value was not decided, and its condition may
    /// never have been true.</remarks>
    /// <param name="asked">The states of the replicas that were sent fast ballots, if not all were. While a range moves, these are its old replicas.</param>
    public static PartitionState? Pending(IReadOnlyList<PartitionState> majority, IReadOnlyList<PartitionState>? asked = null)
    {
        asked ??= majority;
        return majority.Where(static state => state.HasPending && !IsFast(state.Next.Accepted)).MaxBy(static state => state.Next.Accepted)
            ?? (asked.Count > 0 && asked.All(state => state.HasPending && state.Next.Accepted == asked[0].Next.Accepted) ? asked[0] : null);
    }
}
