using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Storage;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>The bound on how stale a replica can be, and the reads that accept an age. No node keeps hints.</summary>
public sealed class StalenessTests
{
    private const double Interval = 10;

    private static readonly SimulatedClusterOptions Options = new()
    {
        Configure = static node => node with
        {
            Hints = node.Hints with { Window = TimeSpan.Zero },
            Repair = node.Repair with { Interval = TimeSpan.FromSeconds(Interval) },
        },
    };

    [Fact]
    [Quick]
    public void The_bound_stays_below_two_intervals_while_a_table_is_idle() => Run(static script =>
    {
        script.Wait(10 * Interval);
        var exchanges = Exchanges();
        for (var second = 0; second < 3 * Interval; second++)
        {
            script.Wait(1);
            Assert.All(Enumerable.Range(0, 3), node => Assert.InRange(Bound(script, node) ?? double.MaxValue, 0, 2 * Interval));
        }

        Assert.Equal(exchanges, Exchanges());

        long Exchanges() => script.Cluster.Nodes.Sum(static node => node.Node!.Counters.Repair.Exchanges);
    });

    [Fact]
    public void Only_the_receipts_of_a_dead_peer_age_and_a_start_forgets_all() => Run(static script =>
    {
        var (first, dead) = (script.Cluster.Nodes[0], script.Cluster.Nodes[2]);
        var id = dead.Node!.Id;
        dead.Kill();
        script.Wait(10 * Interval);
        Assert.All(first.Node!.Staleness, bound => Assert.Equal(bound.Peer == id, bound.Age!.Value.TotalSeconds > 2 * Interval));

        first.Kill();
        first.Start();
        script.Wait(3 * Interval);
        Assert.All(first.Node!.Staleness, bound => Assert.Equal(bound.Peer == id, bound.Age is null));

        dead.Start();
        script.Await(() => Bound(script, 0) < Interval);
    });

    [Fact]
    public void A_node_that_is_cut_off_answers_alone_until_its_bound_passes_the_age() => Run(static script =>
    {
        script.CutOff(script.Cluster.Nodes[2]);
        script.Must("UPDATE k.t SET v = 2 WHERE k = 0");
        Assert.Equal([1], Read(script, Quorum, 3 * Interval));
        Assert.Equal([1], Read(script, All, 3 * Interval));

        script.Wait(3 * Interval);
        Assert.Null(Read(script, Quorum, 3 * Interval));
    });

    [Fact]
    public void A_quorum_needs_the_receipt_of_only_one_peer() => Run(static script =>
    {
        script.Cluster.Nodes[0].Kill();
        script.Wait(5 * Interval);
        script.CutOff(script.Cluster.Nodes[2]);

        Assert.Equal([1], Read(script, Quorum, 3 * Interval));
        Assert.Null(Read(script, All, 3 * Interval));
    });

    /// <summary>Either may have made the node leave rows out of the exchange.</summary>
    [Theory]
    [InlineData("nothing")]
    [InlineData("restart")]
    [InlineData("damage")]
    public void A_replica_withdraws_its_mark_after_a_restart_or_damage(string meanwhile) => Run(script =>
    {
        var (node, table) = (script.Cluster.Nodes[0], script.Cluster.Newest.Table("k", "t")!.StorageId);
        var (group, peer) = (node.Node!.Maps!.For("k")!.Groups[0], script.Cluster.Nodes[1]);
        var begun = new CreationTime(script.Now.ToUnixTimeMilliseconds());
        var request = new ExchangeRequest(table, group.Nodes, peer.Node!.Id, begun, null, default) { Group = group.Name }.ToBytes();
        Assert.NotNull(ExchangeReply.Read(Ask(Verb.TreeBegin, request), members: 3).Mark);

        if (meanwhile == "restart")
        {
            node.Kill();
            node.Start();
            script.Cluster.AwaitServing(Script.Limit);
        }
        else if (meanwhile == "damage")
        {
            node.Damage(StorageArea.Data, KeyRange.Of(table));
            node.BadBlock!.Find();
            Ask(Verb.RowDigests, new TreeRangeRequest(new(table, Cut: 0, Salt: 1, WithRecent: true), KeyRange.Of(table)).ToBytes());
        }

        Assert.Equal(meanwhile == "nothing" ? [] : [1], Ask(Verb.TreeBarrier, request));

        byte[] Ask(Verb verb, byte[] body) => script.Cluster.Simulation.Run(
            node.Machine.Process!,
            async () => (await node.Node!.Messenger!.AskAsync(node.Node.Id, verb, body, Script.Limit, CancellationToken.None)).Body,
            Script.Limit);
    });

    /// <summary>Some proposal is pending at almost every moment, and each for longer than a round trip.</summary>
    [Fact]
    public void Conditional_writes_between_far_regions_do_not_keep_the_bound_from_falling()
    {
        var run = new PaxosRun { Faults = FaultOptions.None, Span = TimeSpan.FromSeconds(9 * Interval) };
        var bounds = new List<double?>();
        var far = run with
        {
            Cluster = Options with { Datacenters = 3, Distance = TimeSpan.FromMilliseconds(120) },
            Workload = run.Workload with { Keys = 200, Clients = 12, WriteShare = 1, ThinkTime = TimeSpan.Zero },
            Plant = cluster => cluster.Simulation.Network.After(
                run.Span, () => bounds.AddRange(cluster.Nodes.Select(static node => Bound(node)))),
            HealLimit = TimeSpan.FromMinutes(2),
        };

        far.Run(1).ThrowIfWrong();

        Assert.Equal(3, bounds.Count(static bound => bound < 4 * Interval));
    }

    [Fact]
    public void A_table_that_was_idle_during_a_refill_gets_its_bounds_back() => Run(static script =>
    {
        script.Wait(6 * Interval);
        script.Cluster.Nodes[1].LoseStore();
        script.Cluster.Nodes[1].Start();
        script.Wait(20 * Interval);

        Assert.All(Enumerable.Range(0, 3), node => Assert.InRange(Bound(script, node) ?? double.MaxValue, 0, 2 * Interval));
    });

    [Fact]
    public void Under_faults_reads_see_every_write_from_before_their_age() => new RegisterRun
    {
        Cluster = new() { Configure = static node => Hurried.Repair(Options.Configure(node)) },
        Workload = new() { MaxStaleness = TimeSpan.FromSeconds(12), Keys = 40 },
    }.MustHold(8);

    private static double? Bound(Script script, int node) => Bound(script.Cluster.Nodes[node]);

    private static double? Bound(SimulatedNode node) =>
        node.Node?.Staleness is [_, ..] bounds && bounds.All(static one => one.Age is not null)
            ? bounds.Max(static one => one.Age!.Value.TotalSeconds)
            : null;

    /// <summary>Reads through the third node. Returns null if that fails.</summary>
    private static List<long>? Read(Script script, ushort level, double seconds)
    {
        var request = new CqlRequest("SELECT v FROM k.t WHERE k = 0", level) { MaxStaleness = TimeSpan.FromSeconds(seconds) };
        var answer = script.AskAs(("DRIVER_NAME", "test"), request, 2);
        return answer.Outcome == CqlOutcome.Ok ? [.. answer.Rows.Select(static row => (long)row[0]![^1])] : null;
    }

    private static void Run(Action<Script> steps) => Script.Run(Options, script =>
    {
        script.Must(
            "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
            "CREATE TABLE k.t (k int PRIMARY KEY, v bigint)",
            "INSERT INTO k.t (k, v) VALUES (0, 1)");
        script.Wait(3 * Interval);
        steps(script);
    });
}
