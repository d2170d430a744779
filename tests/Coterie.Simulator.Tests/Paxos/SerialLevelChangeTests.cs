using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Replica.Tables;
using Coterie.Simulator.Client;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Paxos;

/// <summary>A partition is written at one serial level and then at the other. Even nodes are in the first of two data centres.</summary>
public sealed class SerialLevelChangeTests
{
    private const int Partitions = 12;
    private const byte UnknownVerb = byte.MaxValue;

    [Fact]
    [Long]
    public void Both_levels_stay_linearizable_while_a_data_centre_comes_and_goes() => new BothLevelsRun().MustHold(20);

    [Fact]
    public void Local_commits_from_level_10_do_not_undo_the_first_write_at_SERIAL() =>
        Script.Run(new() { Datacenters = 3, HintWindow = TimeSpan.Zero, Program = new FormatLevel(10) }, static script =>
        {
            var cluster = script.Cluster;
            Create(script, new Replication(1, Datacenters: 3));
            Assert.All([0, 1, 2], node => Assert.True(Replace(script, node, LocalSerial, partition: 0, row: 10 + node)));
            Assert.All(cluster.Nodes, static node => node.Program = FormatLevel.Newest);
            script.RestartAll();
            script.Wait(30);

            Assert.Equal(0, CountAppliedTwice(script, Serial, partitions: 1, away: 2, crashing: 0, remaining: 1));
        });

    /// <summary>
    /// Each replica splits its Paxos state into a SERIAL and a LOCAL_SERIAL order at a different moment, and commits
    /// arrive between those moments.
    /// </summary>
    [Fact]
    public void Writes_during_the_addition_of_a_data_centre_do_not_undo_the_first_local_write() =>
        Script.Run(new() { Nodes = 6, Datacenters = 2, HintWindow = TimeSpan.Zero }, static script =>
        {
            Create(script, new Replication(3, MindsRacks: true));
            var stop = KeepWriting(script, Serial, Partitions);
            script.Must($"ALTER KEYSPACE k WITH replication = {new Replication(3, Datacenters: 2)}");
            script.Await(() => script.Cluster.Nodes[0].Node!.Metadata.Ring.Change is not null);
            script.Wait(0.5);
            stop();
            script.Cluster.AwaitServing(Script.Limit);

            Assert.Equal(0, CountAppliedTwice(script, LocalSerial, Partitions, away: 0, crashing: 2, remaining: 4));
        });

    /// <summary>One new replica is complete before the other two, and would be the only one of them to take a commit.</summary>
    [Fact]
    public void Writes_while_a_data_centre_is_filled_do_not_undo_its_own_first_local_write() =>
        Script.Run(new() { Nodes = 6, Datacenters = 2, HintWindow = TimeSpan.Zero }, static script =>
        {
            List<int> added = [1, 3, 5];
            Create(script, new Replication(3, MindsRacks: true));
            var stop = KeepWriting(script, Serial, Partitions);
            script.Must($"ALTER KEYSPACE k WITH replication = {new Replication(3, Datacenters: 2)}");
            script.Await(() => added.TrueForAll(IsIncomplete));
            script.Await(() => !added.TrueForAll(IsIncomplete));
            var (relay, others) = (added.Find(node => !IsIncomplete(node)), added.FindAll(IsIncomplete));
            script.Wait(0.05);
            stop();
            script.Cluster.AwaitServing(Script.Limit);

            Assert.Equal(0, CountAppliedTwice(script, LocalSerial, Partitions, away: relay, crashing: others[0], remaining: others[1]));

            bool IsIncomplete(int node) =>
                script.Cluster.Nodes[node].Node!.Ranges!.Held().Exists(static range => range.State != RangeState.Complete);
        });

    [Fact]
    public void A_busy_local_writer_does_not_hold_up_a_distant_write_at_SERIAL() =>
        Script.Run(new() { Nodes = 6, Datacenters = 2 }, static script =>
        {
            Create(script, new Replication(3, Datacenters: 2));
            var nodes = script.Cluster.Nodes;
            foreach (var (from, to) in nodes.SelectMany(_ => nodes, static (from, to) => (from, to)))
            {
                if (from.Datacenter != to.Datacenter)
                {
                    script.Cluster.Simulation.Network.Slow(from.Machine.Address, to.Machine.Address, TimeSpan.FromMilliseconds(150));
                }
            }

            script.Wait(10);
            var stop = KeepWriting(script, LocalSerial, partitions: 1, pause: TimeSpan.FromMilliseconds(10));
            Assert.True(Replace(script, node: 1, Serial, partition: 0));
            Assert.Equal(CqlOutcome.Ok, script.AskOnce("SELECT v FROM k.t WHERE p = 0 AND r = 100", node: 1, LocalQuorum).Outcome);
            stop();
        });

    private static void Create(Script script, Replication replication)
    {
        script.Must($"CREATE KEYSPACE k WITH replication = {replication}", "CREATE TABLE k.t (p int, r int, v bigint, PRIMARY KEY (p, r))");
        Assert.True(script.Cluster.AwaitPaxos(Script.Limit));
    }

    /// <summary>
    /// Starts a client for each partition, which keeps writing its row 100 through the first data centre. Returns the
    /// action that stops the clients.
    /// </summary>
    private static Action KeepWriting(Script script, ushort level, int partitions, TimeSpan pause = default)
    {
        var machine = new SimulatedMachine(script.Cluster.Simulation, "busy", 101, IPAddress.Parse("10.0.1.2"), new SimulatedClock());
        var (process, isStopped) = (machine.Start(), false);
        foreach (var partition in Enumerable.Range(0, partitions))
        {
            process.Post(() => _ = WriteAsync(partition));
        }

        script.Wait(0.2);
        return () => isStopped = true;

        async Task WriteAsync(int partition)
        {
            var client = new CqlClient(process, script.Cluster.CqlAddresses[2 * (partition % 3)]);
            var update = $"UPDATE k.t SET v = 5 WHERE p = {partition} AND r = 100 IF v != -1";
            while (!isStopped)
            {
                await client.QueryAsync(new CqlRequest(update, LocalQuorum) { SerialConsistency = level }, Script.Limit);
                await Task.Delay(pause, process.Time);
            }
        }
    }

    /// <summary>
    /// Decides a conditional write in each partition while one replica is away, and crashes the only replica that has the commit.
    /// Then repeats the writes with the other two replicas, and returns how many were applied again.
    /// </summary>
    private static int CountAppliedTwice(Script script, ushort level, int partitions, int away, int crashing, int remaining)
    {
        var (all, losesCommits) = (Enumerable.Range(0, partitions).ToList(), false);
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
            losesCommits && header.Kind == PeerFrameKind.Request && verb is Verb.PartitionCommit or Verb.Mutate
                ? (header with { Code = UnknownVerb }, body)
                : (header, body)));
        script.Wait(2);
        script.CutOff(script.Cluster.Nodes[away]);
        script.Wait(5);
        all.ForEach(partition => script.Must(new CqlRequest($"SELECT v FROM k.t WHERE p = {partition} AND r = 1", level), crashing));

        losesCommits = true;
        Assert.All(all, partition => Assert.True(Replace(script, crashing, level, partition)));
        script.Wait(0.05);
        script.Cluster.Nodes[crashing].Crash(silent: false);
        losesCommits = false;
        script.Cluster.Simulation.Network.HealAll();
        return all.Count(partition => Replace(script, remaining, level, partition));
    }

    private static bool Replace(Script script, int node, ushort level, int partition, int row = 1)
    {
        var update = $"UPDATE k.t SET v = 1 WHERE p = {partition} AND r = {row} IF v = null";
        return script.Must(new CqlRequest(update, One) { SerialConsistency = level }, node).Rows[0][0] is [1];
    }
}
