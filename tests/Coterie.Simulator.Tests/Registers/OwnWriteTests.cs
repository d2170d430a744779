using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Registers;

/// <summary>Tests read-your-writes: a client reads each row immediately after its write is acknowledged.</summary>
public sealed class OwnWriteTests
{
    private const string Leaderless = "";
    private const string LeaderBased = " AND consistency = 'global'";
    private const int Rows = 60;

    /// <summary>A sync latency that makes replicas apply a write at different times. Two syncs and a heartbeat still fit in a read's 100 ms wait.</summary>
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>R + W ≤ N here, so the guarantee comes from the coordinator and not from quorum overlap.</summary>
    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void A_read_at_ONE_sees_every_write_made_through_the_same_node(string kind) => Expect(kind, copies: 3, RegisterWorkloadOptions.One, RegisterWorkloadOptions.One, reader: 0);

    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void A_write_at_ALL_is_visible_at_ONE_through_another_node(string kind) => Expect(kind, copies: 3, RegisterWorkloadOptions.All, RegisterWorkloadOptions.One, reader: 1);

    /// <summary>With replication factor 1, QUORUM needs only one replica but must still give quorum guarantees.</summary>
    [Theory]
    [InlineData(Leaderless)]
    [InlineData(LeaderBased)]
    public void QUORUM_with_one_replica_sees_every_write(string kind) => Expect(kind, copies: 1, RegisterWorkloadOptions.Quorum, RegisterWorkloadOptions.Quorum, reader: 1);

    private static void Expect(string kind, int copies, ushort write, ushort read, int reader) =>
        Seeds.Run(2, seed =>
        {
            var cluster = new SimulatedCluster(seed, new SimulatedClusterOptions { SyncLatencyMax = SlowSync });
            cluster.Start(Limit);
            var client = new SimulatedMachine(cluster.Simulation, "client", 100, new IPAddress([10, 0, 1, 1]), new SimulatedClock()).Start();
            Ask(0, $"CREATE KEYSPACE a WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {copies}}}{kind}", RegisterWorkloadOptions.Quorum);
            Ask(0, "CREATE TABLE a.t (k int PRIMARY KEY, v int)", RegisterWorkloadOptions.Quorum);
            var missed = 0;
            for (var row = 0; row < Rows; row++)
            {
                Ask(0, $"INSERT INTO a.t (k, v) VALUES ({row}, 1)", write);
                missed += Ask(reader, $"SELECT v FROM a.t WHERE k = {row}", read).Rows.Count == 0 ? 1 : 0;
            }

            Assert.Equal(0, missed);
            return cluster.Simulation;

            CqlAnswer Ask(int node, string statement, ushort level)
            {
                var answer = cluster.Simulation.Insist(client, [cluster.CqlAddresses[node]], new CqlRequest(statement, level), Limit);
                Assert.True(answer.Outcome == CqlOutcome.Ok, answer.Text);
                return answer;
            }
        });
}
