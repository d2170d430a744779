using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Swarm;

/// <summary>Empties the Raft logs of random nodes, as <c>coterie compact</c> does, but also while other members are down.</summary>
internal static class Compactions
{
    public const string Situation = "Raft logs emptied";

    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);

    public static void RunUntil(SimulatedCluster cluster, Random random, TimeSpan end)
    {
        var chosen = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        if (chosen is { Node: { Groups.Count: > 0 } node, Machine.Process: { } process })
        {
            process.Post(async () => cluster.Probes.Hit(Situation, await node.TryDropRaftLogsAsync(Every) ? 1 : 0));
        }

        if (cluster.Simulation.Now < end)
        {
            cluster.Simulation.Network.After(Every, () => RunUntil(cluster, random, end));
        }
    }
}
