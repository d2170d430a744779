using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Raft;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Leaders;

public sealed class RestingGroupTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>A member that was paused must also become quiescent, although the others have stopped sending to it.</summary>
    [Fact]
    public void An_idle_group_sends_no_messages_and_accepts_the_next_write() =>
        Seeds.Run(6, static seed =>
        {
            var running = new Running(seed);
            running.Ask("INSERT INTO a.t (k, v) VALUES (1, 1)");
            running.Cluster.Nodes[2].Machine.Process!.Pause();
            running.Ask("INSERT INTO a.t (k, v) VALUES (2, 2)");
            running.Simulation.RunFor(TimeSpan.FromSeconds(10));
            running.Cluster.Nodes[2].Machine.Process!.Resume();
            running.ExpectRest();

            running.Ask("INSERT INTO a.t (k, v) VALUES (3, 3)");
            Assert.True(running.RaftMessages > 0);
            running.ExpectRest();
            running.Ask("DROP KEYSPACE a");
            running.ExpectRest();
            return running.Simulation;
        });

    /// <summary>An idle Raft group sends no heartbeats, so only the failure detector notices that the leader is gone.</summary>
    [Fact]
    public void A_leader_that_dies_while_idle_is_replaced_for_the_next_write() =>
        Seeds.Run(6, static seed =>
        {
            var running = new Running(seed);
            running.Ask("INSERT INTO a.t (k, v) VALUES (1, 1)");
            running.ExpectRest();
            var leader = running.Cluster.Nodes.First(static node => node.Node!.Groups.Any(static group => group.Role == RaftRole.Leader));
            leader.Crash(silent: true);
            running.Ask("INSERT INTO a.t (k, v) VALUES (2, 2)");
            return running.Simulation;
        });

    private sealed class Running
    {
        private readonly SimulatedProcess _client;

        public Running(ulong seed)
        {
            Cluster = new SimulatedCluster(seed, new SimulatedClusterOptions
            {
                Tampering = _ => new FrameTampering((verb, header, body) =>
                {
                    RaftMessages += verb == Verb.Raft ? 1 : 0;
                    return (header, body);
                }),
            });
            Cluster.Start(Limit);
            _client = new SimulatedMachine(Simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
            Ask("CREATE KEYSPACE a WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = 'global'");
            Ask("CREATE TABLE a.t (k int PRIMARY KEY, v int)");
        }

        public SimulatedCluster Cluster { get; }

        public Simulation Simulation => Cluster.Simulation;

        /// <summary>The number of Raft messages sent between members.</summary>
        public int RaftMessages { get; private set; }

        public void Ask(string statement)
        {
            var answer = Simulation.Insist(_client, Cluster.CqlAddresses, new CqlRequest(statement, RegisterWorkloadOptions.Quorum), Limit);
            Assert.True(answer.Outcome == CqlOutcome.Ok, answer.Text);
        }

        public void ExpectRest()
        {
            Simulation.RunFor(TimeSpan.FromSeconds(60));
            RaftMessages = 0;
            Simulation.RunFor(TimeSpan.FromSeconds(30));
            Assert.Equal(0, RaftMessages);
        }
    }
}
