using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>Steps of scripts with several data centres.</summary>
internal static class RegionScripts
{
    /// <summary>Creates the table <c>s.t</c>, with a copy on every node.</summary>
    public static void CreateTable(this Script script)
    {
        var factors = script.Cluster.Nodes.CountBy(static node => node.Datacenter).Select(static pair => $"'{pair.Key}': {pair.Value}");
        script.Must(
            $"CREATE KEYSPACE s WITH replication = {{'class': 'NetworkTopologyStrategy', {string.Join(", ", factors)}}}",
            "CREATE TABLE s.t (k int, c int, v text, PRIMARY KEY (k, c))");
    }

    /// <summary>Runs the statements at LOCAL_QUORUM, in unlogged batches of the given size.</summary>
    public static void WriteLocally(this Script script, IEnumerable<string> statements, int batchSize = 100, int node = 0)
    {
        foreach (var batch in statements.Chunk(batchSize))
        {
            var text = $"BEGIN UNLOGGED BATCH {string.Join("; ", batch)}; APPLY BATCH";
            script.Must(new CqlRequest(text, RegisterWorkloadOptions.LocalQuorum), node);
        }
    }

    public static IEnumerable<string> Inserts(IEnumerable<int> keys, string value) =>
        keys.Select(key => $"INSERT INTO s.t (k, c, v) VALUES ({key}, 0, '{value}')");

    /// <summary>Cuts a data centre off, and waits until all nodes have noticed.</summary>
    public static void CutOff(this Script script, string datacenter)
    {
        var nodes = script.Cluster.Nodes;
        script.Cluster.Simulation.Network.CutOff(datacenter);
        script.Await(() => nodes.All(one => nodes.All(other => !AreApart(one, other) || !one.Node!.Liveness!.IsAlive(other.Node!.Id))));

        bool AreApart(SimulatedNode one, SimulatedNode other) => one.Datacenter == datacenter != (other.Datacenter == datacenter);
    }

    public static void Heal(this Script script) => script.Cluster.Simulation.Network.HealAll();

    /// <summary>The virtual seconds from when the count first rises until it has risen by the given amount.</summary>
    public static double SecondsToRise(this Script script, Func<long> count, long by)
    {
        var before = count();
        script.Await(() => count() > before);
        var began = script.Now;
        script.Await(() => count() >= before + by);
        return (script.Now - began).TotalSeconds;
    }
}
