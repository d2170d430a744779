using Coterie.Cluster.Transport;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Wire;
using Coterie.Replica.Recovery;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage.Memory;

namespace Coterie.Simulator.Tests.Recovery;

/// <summary>The steps of tests in which most copies of the leader-based table <c>g.t</c> are lost. Nodes are given by index.</summary>
internal static class LossSteps
{
    /// <summary>The table begins with the keys below this one, on all replicas.</summary>
    public const int Initial = 20;

    public static readonly TimeSpan Limit = 4 * Script.Limit;

    public static void Run(Action<Script> steps) => Run(nodes: 3, copies: 3, steps);

    public static void Run(int nodes, int copies, Action<Script> steps) =>
        Run(new SimulatedClusterOptions { Nodes = nodes, Configure = Hurried.Members }, copies, steps);

    public static void Run(SimulatedClusterOptions options, int copies, Action<Script> steps) => Script.Run(options, script =>
    {
        script.Must(
            $"CREATE KEYSPACE g WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {copies}}} "
                + "AND consistency = 'global'",
            "CREATE TABLE g.t (k bigint PRIMARY KEY)");
        script.Insert(0, Initial);
        script.Wait(1);
        var nodes = script.Cluster.Nodes.ToDictionary(static node => node.Node!.Id);
        var groups = LeaderLayout.Of(script.Cluster.Newest).Groups;
        steps(script);

        // A group whose members were all emptied begins again at term 1, like a new one.
        var begunAgain = groups.Where(group => group.Value.Nodes.All(node => nodes[node].StoresLost > 0));
        if (script.Cluster.BrokenGroup is { } broken)
        {
            Assert.True(begunAgain.Any(group => broken.StartsWith($"group {group.Key} had two", StringComparison.Ordinal)), broken);
        }
    });

    public static IEnumerable<long> Below(int end) => Enumerable.Range(0, end).Select(static key => (long)key);

    public static void Insert(this Script script, int first, int end, int via = 0)
    {
        for (var key = first; key < end; key++)
        {
            script.Must(new($"INSERT INTO g.t (k) VALUES ({key})", Workloads.RegisterWorkloadOptions.Quorum), via);
        }
    }

    public static List<long> Keys(this Script script, int via = 0) => [.. script.Longs("SELECT k FROM g.t", node: via).Order()];

    /// <summary>Restarts the nodes with empty disks, heals the network, and returns the old disks.</summary>
    public static List<MemoryDisk> Empty(this Script script, params int[] indexes)
    {
        var nodes = indexes.Select(index => script.Cluster.Nodes[index]).ToList();
        var disks = nodes.ConvertAll(static node => node.Disk);
        nodes.ForEach(static node => node.LoseStore());
        script.Reconnect(static _ => new FrameTampering(static (_, header, body) => (header, body)));
        script.Cluster.Simulation.Network.HealAll();
        nodes.ForEach(static node => node.Start());
        script.Await(() => nodes.TrueForAll(static node => node.IsServing));
        script.AwaitLinks();
        return disks;
    }

    /// <summary>Waits until connections to machines that lost power have timed out, and all running nodes see each other alive.</summary>
    public static void AwaitLinks(this Script script)
    {
        script.Wait(new TransportOptions().SilenceMax.TotalSeconds + 2);
        var running = script.Cluster.Nodes.Where(static node => node.Node is not null).Select(static node => node.Node!).ToList();
        script.Await(() => running.TrueForAll(node => running.TrueForAll(other => node.Liveness!.IsAlive(other.Id))));
    }

    public static void StartWith(this SimulatedNode node, MemoryDisk disk)
    {
        node.ChangeDisk(disk);
        node.MayBeRefused = true;
        node.Start();
    }

    public static (RecoveryReport Report, string? Refusal) TryTakeOver(this Script script, bool isConfirmed, int via, params int[] gone)
    {
        var (cluster, contact) = (script.Cluster, script.Cluster.Nodes[via]);
        var ids = gone.Select(index => cluster.Newest.MemberAt(cluster.Nodes[index].Peer)!.Value).ToList();
        return cluster.Simulation.Run(contact.Machine.Process!, () => contact.Node!.Recovery!.TakeOverAsync([.. ids], isConfirmed), Limit);
    }

    public static RecoveryReport TakeOver(this Script script, int via = 0, params int[] gone)
    {
        var (report, refusal) = script.TryTakeOver(isConfirmed: true, via, gone);
        Assert.True(refusal is null, refusal);
        return report;
    }

    /// <summary>Waits until every group has its copies again, and checks that they are equal and that the table takes writes.</summary>
    public static void ExpectRebuilt(this Script script, IEnumerable<long> keys, int copies = 3)
    {
        var cluster = script.Cluster;
        Assert.Equal(keys, script.Keys());
        script.Insert(1000, 1000 + Initial);
        var isEqual = false;
        for (var waited = 0; !isEqual && waited < Limit.TotalSeconds; waited += 2)
        {
            script.Wait(2);
            isEqual = cluster.Nodes.All(static node => node.IsWhole) && cluster.Divergence(copies) is null;
        }

        Assert.True(isEqual, $"{cluster.Divergence(copies)}\n{cluster.DescribeRing()}\n{cluster.Log.Tail(30)}");
        cluster.AwaitServing(Limit);
        Assert.Equal(keys.Concat(Below(Initial).Select(static key => 1000 + key)), script.Keys());
    }

    /// <summary>Plants a mistake in the reports that nodes send to the one that takes over.</summary>
    public static void Falsify(this Script script, Func<StoreReport, StoreReport> mistake)
    {
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
            (header, verb == Verb.StoreSurvey && header.Kind == PeerFrameKind.Reply ? mistake(StoreReport.Read(body)).ToBytes() : body)));
        script.AwaitLinks();
    }
}
