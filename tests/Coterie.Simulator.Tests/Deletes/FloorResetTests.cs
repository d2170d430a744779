using System.Buffers.Binary;
using System.Net;
using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Deletes;

/// <summary>Tests how a reset of the floors recovers a cluster whose clocks were a month ahead.</summary>
public sealed class FloorResetTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Jump = TimeSpan.FromDays(30);

    [Fact]
    [Quick]
    public void After_all_clocks_were_ahead_a_reset_restores_writes_and_an_absent_member_does_not_undo_it() => Seeds.Run(8, static seed =>
    {
        var run = new Running(seed, Hurried.Repair);
        var (first, absent) = (run.Cluster.Nodes[0], run.Cluster.Nodes[2]);
        run.Insist(first, "INSERT INTO l.t (k, v) VALUES (1, 1)");
        run.StepAll(Jump);
        run.Await(() => run.Cluster.Nodes.All(node => HorizonOf(node) > run.Now));
        run.WriteEveryKind(first, 1);
        run.Insist(absent, "INSERT INTO l.t (k, v) VALUES (9, 1)");
        absent.Crash(silent: false);
        run.StepAll(-Jump);

        string[] refused =
            ["DELETE FROM l.t WHERE k = 1", "INSERT INTO l.t (k) VALUES (2) IF NOT EXISTS", "UPDATE l.c SET v = v + 1 WHERE k = 1"];
        Assert.All(refused, write => Assert.Contains("coterie reset-floors", run.Ask(first, write).Text, StringComparison.Ordinal));

        run.Reset(first);
        run.WriteEveryKind(first, 2);
        run.Insist(first, "DELETE FROM l.t WHERE k = 1");
        run.Insist(first, "INSERT INTO l.t (k, v) VALUES (3, 1) USING TTL 86400");
        var deleted = run.Now;

        // The hints expire, so that only exchanges can bring the tombstone to the absent member.
        run.Cluster.Simulation.RunFor(TimeSpan.FromSeconds(70));
        absent.Start();
        run.Cluster.AwaitServing(Limit);
        run.AssertTimestampsArePresent();
        run.Await(() => run.Cluster.Nodes.All(node => HorizonOf(node) > deleted && HorizonOf(node) < run.Now));

        // A replica that has learned the horizon sweeps the tombstone only in its next exchange.
        run.Await(() => run.Cluster.Divergence(3) is null);
        Assert.Empty(run.Insist(absent, "SELECT v FROM l.t WHERE k IN (1, 2)").Rows);
        Assert.Equal(1, run.Number(absent, "SELECT v FROM l.t WHERE k = 3"));
        string[] rewritten = ["l.t WHERE k = 4", "l.s WHERE k = 1", "l.c WHERE k = 1", "g.t WHERE k = 1"];
        Assert.All(rewritten, row => Assert.Equal(2, run.Number(absent, $"SELECT v FROM {row}")));
        return run.Cluster.Simulation;
    });

    [Fact]
    public void Nodes_that_issued_no_timestamp_keep_no_ceiling_in_the_future() => Seeds.Run(4, static seed =>
    {
        var run = new Running(seed, static options => options);
        run.StepAll(TimeSpan.FromMinutes(5));
        run.StepAll(TimeSpan.FromMinutes(-5));
        run.Cluster.Nodes[0].Crash(silent: false);
        run.Cluster.Nodes[0].Start();
        run.Cluster.AwaitServing(Limit);
        run.AssertTimestampsArePresent();
        return run.Cluster.Simulation;
    });

    private static long HorizonOf(SimulatedNode node) => node.Node!.Deletes!.Index.Lagging().Min(static lag => lag.Horizon.Milliseconds);

    private sealed class Running
    {
        private readonly SimulatedProcess _client;

        public Running(ulong seed, Func<NodeOptions, NodeOptions> configure)
        {
            const string Three = "replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";
            Cluster = new SimulatedCluster(seed, new SimulatedClusterOptions { Configure = configure });
            Cluster.Start(Limit);
            _client = new SimulatedMachine(Cluster.Simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
            string[] schema =
            [
                $"CREATE KEYSPACE l WITH {Three}",
                $"CREATE KEYSPACE g WITH {Three} AND consistency = 'global'",
                "CREATE TABLE l.t (k int PRIMARY KEY, v bigint) WITH gc_grace_seconds = 60",
                "CREATE TABLE l.s (k int PRIMARY KEY, v bigint) WITH gc_grace_seconds = 60 AND timestamps = 'server'",
                "CREATE TABLE l.c (k int PRIMARY KEY, v counter) WITH gc_grace_seconds = 60",
                "CREATE TABLE g.t (k int PRIMARY KEY, v bigint)",
            ];
            Array.ForEach(schema, statement => Insist(Cluster.Nodes[0], statement));
        }

        public SimulatedCluster Cluster { get; }

        /// <summary>The true time, in Unix milliseconds.</summary>
        public long Now => (SimulatedTimeProvider.Origin + Cluster.Simulation.Now).ToUnixTimeMilliseconds();

        public void Await(Func<bool> condition)
        {
            for (var end = Cluster.Simulation.Now + Limit; !condition(); Cluster.Simulation.RunFor(TimeSpan.FromSeconds(1)))
            {
                Assert.True(Cluster.Simulation.Now < end, Cluster.Log.Tail(40));
            }
        }

        public void StepAll(TimeSpan step)
        {
            foreach (var node in Cluster.Nodes)
            {
                node.Machine.Clock.Offset += step;
            }

            Cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        }

        public void Reset(SimulatedNode node)
        {
            var changer = node.Node!.MetadataChanger!;
            Cluster.Simulation.Run(node.Machine.Process!, () => changer.ChangeAsync(new ResetFloors(), CancellationToken.None), Limit);
            Cluster.Simulation.RunFor(ResetFloors.Delay + TimeSpan.FromSeconds(1));
        }

        /// <summary>
        /// Makes one write of each kind that depends on the clock: with a Paxos ballot, with a node-assigned timestamp, to a
        /// counter, and through a Raft log.
        /// </summary>
        public void WriteEveryKind(SimulatedNode node, int value)
        {
            Insist(node, $"UPDATE l.t SET v = {value} WHERE k = 4 IF v != {value}");
            Insist(node, $"UPDATE l.s SET v = {value} WHERE k = 1");
            Insist(node, "UPDATE l.c SET v = v + 1 WHERE k = 1");
            Insist(node, $"UPDATE g.t SET v = {value} WHERE k = 1");
        }

        public void AssertTimestampsArePresent()
        {
            foreach (var node in Cluster.Nodes)
            {
                Insist(node, "INSERT INTO l.t (k, v) VALUES (5, 1)");
                Assert.InRange(Number(node, "SELECT writetime(v) FROM l.t WHERE k = 5") / 1_000, Now - 5_000, Now + 5_000);
            }
        }

        public long Number(SimulatedNode node, string query) =>
            BinaryPrimitives.ReadInt64BigEndian(Assert.Single(Insist(node, query).Rows)[0]);

        public CqlAnswer Ask(SimulatedNode node, string statement) => Cluster.Simulation.Run(
            _client, () => new CqlClient(_client, node.Cql).QueryAsync(Request(statement), Limit), Limit);

        public CqlAnswer Insist(SimulatedNode node, string statement)
        {
            var answer = Cluster.Simulation.Insist(_client, [node.Cql], Request(statement), Limit);
            Assert.True(answer.Outcome == CqlOutcome.Ok, $"{statement}: {answer.Text}");
            return answer;
        }

        private static CqlRequest Request(string statement) => new(statement, RegisterWorkloadOptions.Quorum);
    }
}
