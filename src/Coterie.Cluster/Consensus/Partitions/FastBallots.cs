using Coterie.Cluster.Consensus.Paxos;

namespace Coterie.Cluster.Consensus.Partitions;

/// <summary>
/// A fast ballot skips the prepare phase and reads from one replica only. A majority is then not enough: all replicas must accept, each
/// only if it has the same rows (after Lamport, "Fast Paxos", 2006, §2, where fewer may suffice). Fast ballots have odd round numbers.
/// </summary>
public static class FastBallots
{
    public static bool IsFast(Ballot ballot) => (ballot.Round & 1) != 0;

    /// <summary>
    /// Picks the accepted value that must be proposed again, given the states of a majority. The latest value of an ordinary ballot wins,
    /// because no other can then have been accepted by all. Otherwise it is the value that each of them accepted, which is safe because a
    /// majority had the rows it was based on. Any other value was not decided, and its condition may never have been true.
    /// </summary>
    /// <param name="asked">The subset that was sent fast ballots, if not all were: a moving range's old replicas.</param>
    public static PartitionState? Pending(IReadOnlyList<PartitionState> majority, IReadOnlyList<PartitionState>? asked = null)
    {
        asked ??= majority;
        return majority.Where(static state => state.HasPending && !IsFast(state.Next.Accepted)).MaxBy(static state => state.Next.Accepted)
            ?? (asked.Count > 0 && asked.All(state => state.HasPending && state.Next.Accepted == asked[0].Next.Accepted) ? asked[0] : null);
    }
}
