using Coterie.Coordinator;
using Coterie.Coordinator.Hints;
using Coterie.Node;
using Coterie.Simulator.Checkers;

namespace Coterie.Simulator.Cluster;

/// <summary>Copies a node's production metric counters into the simulation's probes.</summary>
internal static class NodeProbes
{
    public const string LeafWrong = "Merkle leaf reported as wrong";

    public static void Collect(CoterieNode node, Probes probes)
    {
        var coordinator = node.Counters.Coordinator;
        foreach (var result in Enum.GetValues<RequestResult>())
        {
            probes.Hit($"write ended: {result}", coordinator.Writes(result));
            probes.Hit($"read ended: {result}", coordinator.Reads(result));
        }

        probes.Hit("mutation missed", coordinator.MutationsMissed.Value);
        probes.Hit("digest mismatch", coordinator.DigestMismatches.Value);
        probes.Hit("repair sent", coordinator.RepairsSent.Value);
        probes.Hit("repair failed", coordinator.RepairsFailed.Value);
        probes.Hit("speculative read", coordinator.SpeculativeReads.Value);
        probes.Hit("read answered within the bound", coordinator.ReadsWithinBound.Value);
        probes.Hit("short read continued", coordinator.ShortReads.Value);

        var replica = node.Counters.Replica;
        probes.Hit("mutation not durable", replica.MutationsFailed.Value);
        probes.Hit("read from the cold", replica.ReadsScheduled.Value);
        probes.Hit("request too old at its handler", replica.Expired.Value);
        probes.Hit("request for a dropped table", replica.Stale.Value);

        var trees = node.Counters.Trees;
        probes.Hit(LeafWrong, trees.LeavesWrong.Value + node.Counters.Repair.Total().LeavesWrong);
        probes.Hit("Merkle leaf verified", trees.CleanLeavesRead.Value);
        probes.Hit("entry swept", trees.EntriesSwept.Value);
        probes.Hit("repair refused by a horizon", replica.RepairsRefused.Value + trees.RepairsRefused.Value);
        probes.Hit("mutation too old", replica.MutationsTooOld.Value);
        probes.Hit("read refused by an incomplete replica", replica.ReadsIncomplete.Value);

        probes.Hit("Raft members found equal", node.Counters.Repair.GroupsEqual.Value);
        probes.Hit(GroupWatch.MembersDiffer, node.Counters.Repair.GroupsDifferent.Value);

        var hints = node.Counters.Hints;
        probes.Hit("hint stored", hints.Stored.Value);
        probes.Hit("hint replayed", hints.Replayed.Value);
        probes.Hit("hint replay unanswered", hints.Unanswered.Value);
        probes.Hit("batch stored", hints.BatchesStored.Value);
        probes.Hit("batch refused", hints.BatchesRefused.Value);
        probes.Hit("batch replayed", hints.BatchesReplayed.Value);
        foreach (var reason in Enum.GetValues<HintDrop>())
        {
            probes.Hit($"hint dropped: {reason}", hints.Dropped(reason));
        }

        if (node.Messenger?.Counters is { } transport)
        {
            probes.Hit("request to a peer timed out", transport.Timeouts.Value);
            probes.Hit("peer unreachable", transport.Unreachable.Value);
            probes.Hit("reply too late", transport.LateReplies.Value);
            probes.Hit("request too old on arrival", transport.Expired.Value);
            probes.Hit("request held for an epoch", transport.HeldRequests.Value);
            probes.Hit("peer connection lost", transport.ConnectionsLost.Value);
            probes.Hit("peer connection failed", transport.ConnectFailures.Value);
        }
    }
}
