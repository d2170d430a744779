using System.Runtime.CompilerServices;
using Coterie.Cluster.Consensus.Partitions;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Mistakes;

/// <summary>Planted mistake: a write decided at LOCAL_SERIAL reaches other data centres as a Paxos commit, not as a plain write.</summary>
public static class FarCommits
{
    /// <summary>For each simulation, the local proposals that were sent, by their mutation.</summary>
    private static readonly ConditionalWeakTable<Simulation, Dictionary<string, byte[]>> Proposals = [];

    /// <summary>The change for a <see cref="FrameTampering"/> of the connections to this node.</summary>
    public static FrameChange EnterTheLocalOrder(SimulatedNode target) => (verb, header, body) =>
    {
        if (header.Kind != PeerFrameKind.Request || target.Machine.Process is not { } process)
        {
            return (header, body);
        }

        var proposals = Proposals.GetOrCreateValue(process.Simulation);
        if (verb == Verb.PartitionAccept && PartitionAccept.Decode(body).Proposal is { IsLocal: true } accepted)
        {
            proposals[Convert.ToHexString(accepted.Mutation.Span)] = accepted.ToBytes();
        }

        return verb is Verb.Mutate or Verb.MutateStamped && proposals.TryGetValue(Convert.ToHexString(body), out var proposal)
            ? (header with { Code = (byte)Verb.PartitionCommit }, proposal)
            : (header, body);
    };
}
