using System.Net;
using Coterie.Model.Consistency;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Stories;

/// <summary>
/// The nodes and the client with which a chapter of the player is recorded. Every node is a replica. Hints and background
/// repair are off by default, so that only the mechanism of the chapter moves data.
/// </summary>
internal sealed class StoryCluster
{
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(90);

    public StoryCluster(int nodes, bool repairs = false, Func<SimulatedNode, IStreamTampering>? observer = null, bool hints = false)
    {
        Cluster = new SimulatedCluster(1, new SimulatedClusterOptions
        {
            Nodes = nodes,
            Tampering = observer,
            Configure = options => options with
            {
                Repair = options.Repair with { Enabled = repairs },
                Hints = hints ? options.Hints : options.Hints with { Window = TimeSpan.Zero },
            },
        });
        Client = new SimulatedMachine(Simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
        Cluster.Start(MaxWait);
    }

    public SimulatedCluster Cluster { get; }

    public SimulatedProcess Client { get; }

    public Simulation Simulation => Cluster.Simulation;

    public IReadOnlyList<SimulatedNode> Nodes => Cluster.Nodes;

    /// <summary>The node's name in the player: A, B or C.</summary>
    public static string NameOf(SimulatedNode node) => ((char)('A' + node.Number - 1)).ToString();

    /// <summary>Creates a keyspace with one table, whose name is <c>t</c>.</summary>
    public void Create(string keyspace, string columns, string keyspaceOptions = "", string tableOptions = "")
    {
        var replication = new Replication(Nodes.Count);
        Ask(Nodes[0], $"CREATE KEYSPACE {keyspace} WITH replication = {replication} {keyspaceOptions}", ConsistencyLevel.One);
        Ask(Nodes[0], $"CREATE TABLE {keyspace}.t ({columns}) {tableOptions}", ConsistencyLevel.One);
        Require(Cluster.AwaitPaxos(MaxWait), "the nodes do not agree on the schema");
    }

    /// <summary>Runs a statement on a node until it succeeds, and returns its rows.</summary>
    public IReadOnlyList<byte[][]> Ask(SimulatedNode node, string statement, ConsistencyLevel level)
    {
        var answer = Simulation.Insist(Client, [node.Cql], new CqlRequest(statement, (ushort)level), MaxWait);
        Require(answer.Outcome == CqlOutcome.Ok, answer.Text);
        return [.. answer.Rows.Select(static row => Array.ConvertAll(row, static value => value!))];
    }

    /// <summary>Cuts a node off from the others, and waits until all nodes have noticed.</summary>
    public void CutOff(SimulatedNode node)
    {
        foreach (var other in Nodes.Where(other => other != node))
        {
            Simulation.Network.CutBothWays(node.Machine.Address, other.Machine.Address);
        }

        Await(() => Nodes.All(one => Alive(one) == (one == node ? 1 : Nodes.Count - 1)), "the nodes did not notice the split");
    }

    public void Heal()
    {
        Simulation.Network.HealAll();
        Await(() => Nodes.All(one => Alive(one) == Nodes.Count), "the nodes did not reconnect");
    }

    public void Await(Func<bool> condition, string otherwise) => Require(Simulation.RunUntil(condition, MaxWait), otherwise);

    public static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new SimulationViolationException($"The chapter cannot be recorded: {otherwise}.");
        }
    }

    private static int Alive(SimulatedNode node) => node.Node!.Metadata.Nodes.Keys.Count(node.Node.Liveness!.IsAlive);
}
