using Coterie.Cluster.Ring;

namespace Coterie.Coordinator.Quorums;

internal static class MajorityOutcomes
{
    /// <summary>Expresses a Raft or Paxos result in the quorum terms that clients expect, with a majority as the required count.</summary>
    /// <param name="alive">For Unavailable, how many members were alive.</param>
    public static RequestOutcome OutcomeOf(this ReplicaSet members, RequestResult result, int alive = 0) => new(
        result,
        Required: members.Majority,
        Answered: result == RequestResult.Success ? members.Majority : alive,
        Failed: result == RequestResult.Failure ? 1 : 0,
        DataPresent: result == RequestResult.Success);
}
