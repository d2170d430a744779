using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>Six nodes in three zones, with a copy in each, and a .NET client in the first zone.</summary>
public sealed class ZoneTests
{
    private const ushort One = RegisterWorkloadOptions.One;
    private const int Reads = 200;
    private const int ValueBytes = 5_000;

    private static readonly SimulatedClusterOptions Options = new()
    {
        Nodes = 6,
        Racks = 3,
        Configure = static options => options with { Repair = options.Repair with { Enabled = false } },
    };

    [Fact]
    [Quick]
    public void Reads_at_one_stay_in_the_zone() => Run("Local Rack=rack1", static (script, read) =>
        Assert.Equal(0, ReadsOutside(script, () => read(One))));

    [Fact]
    public void Without_its_rack_a_client_reads_in_all_zones() => Run("", static (script, read) =>
        Assert.InRange(ReadsOutside(script, () => read(One)), Reads / 2, Reads));

    [Fact]
    public void Reads_at_local_quorum_send_only_digests_across() => Run("Local Rack=rack1", static (script, read) =>
    {
        var before = BytesIntoZone();
        Assert.InRange(ReadsOutside(script, () => read(RegisterWorkloadOptions.LocalQuorum)), Reads, Reads * 1.1);
        Assert.InRange(BytesIntoZone() - before, Reads * 16, Reads * ValueBytes / 20);

        long BytesIntoZone() => Outside(script).SelectMany(static node => node.Node!.Messenger!.Counters.BytesSentByRack)
            .Where(static sent => sent.Rack == "rack1").Sum(static sent => sent.Bytes);
    });

    [Fact]
    public void A_coordinator_without_a_copy_reads_in_its_own_zone() => Run("", static (script, _) =>
    {
        // Otherwise the slowest read in a hundred is also sent to a second replica, which is in another zone.
        script.Must("ALTER TABLE z.t WITH speculative_retry = 'NONE'");
        Assert.Equal(0, ReadsOutside(script, () =>
        {
            for (var key = 0; key < Reads; key++)
            {
                script.Must(new CqlRequest($"SELECT v FROM z.t WHERE k = {key}", One));
            }
        }));
    });

    [Fact]
    public void A_client_leaves_its_zone_while_the_nodes_there_are_slow() => Run("Local Rack=rack1", static (script, read) =>
    {
        foreach (var node in script.Cluster.Nodes.Except(Outside(script)))
        {
            script.Cluster.Simulation.Network.Slow(node.Machine.Address, new IPAddress([10, 0, 1, 2]), TimeSpan.FromMilliseconds(600));
        }

        Assert.InRange(ReadsOutside(script, () => read(One)), Reads / 2, Reads);
    });

    /// <param name="steps">Gets an action that reads every key once through the client, at the given level.</param>
    private static void Run(string settings, Action<Script, Action<ushort>> steps) => Script.Run(Options, script =>
    {
        script.Must(
            "CREATE KEYSPACE z WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
            "CREATE TABLE z.t (k int PRIMARY KEY, v text)");
        script.Must(
            [.. Enumerable.Range(0, Reads).Select(static key => $"INSERT INTO z.t (k, v) VALUES ({key}, '{new('v', ValueBytes)}')")]);
        var (simulation, clients) =
            (script.Cluster.Simulation, new DotNetClients(script.Cluster, ClientKind.DotNet) { Settings = settings });
        var app = new SimulatedMachine(simulation, "app", 101, new IPAddress([10, 0, 1, 2]), new SimulatedClock()).Start();

        // The client connects to all nodes, and prepares the statement on them.
        ReadAll(One);
        steps(script, ReadAll);

        void ReadAll(ushort level)
        {
            for (var key = 0; key < Reads; key++)
            {
                var request = new CqlRequest($"SELECT v FROM z.t WHERE k = {key}", level);
                Assert.Single(simulation.Run(app, () => clients.QueryAsync(app, request, Script.Limit), Script.Limit).Rows);
            }
        }
    });

    private static List<SimulatedNode> Outside(Script script) => [.. script.Cluster.Nodes.Where(static node => node.Rack != "rack1")];

    private static long ReadsOutside(Script script, Action read)
    {
        var before = Count();
        read();
        return Count() - before;

        long Count() => Outside(script).Sum(static node => node.Node!.Counters.Replica.Reads.Value);
    }
}
