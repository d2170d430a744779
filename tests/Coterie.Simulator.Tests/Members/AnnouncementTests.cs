using System.Net;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Members;

/// <summary>Tests what drivers see in <c>system.peers_v2</c> while nodes join.</summary>
public sealed class AnnouncementTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

    private readonly SimulatedCluster _cluster = new(1, new SimulatedClusterOptions());
    private readonly SimulatedProcess _client;

    public AnnouncementTests()
    {
        _cluster.Start(Limit);
        _client = new SimulatedMachine(_cluster.Simulation, "c1", 101, IPAddress.Parse("10.0.1.1"), new SimulatedClock()).Start();
    }

    /// <summary>If the Python driver discovers a new node while still connecting to another, it replaces its pool and resends in-flight requests.</summary>
    [Fact]
    public void Nodes_that_join_at_once_are_listed_one_after_the_other_and_when_they_serve()
    {
        var awaited = Enumerable.Range(0, 3).Select(_ => _cluster.Join()).ToList();
        var times = new List<TimeSpan>();
        while (awaited.Count > 0)
        {
            Assert.True(_cluster.Simulation.Now < Limit, "not all are listed");
            _cluster.Simulation.RunFor(Look);
            var peers = PeersOf(_cluster.Nodes[0]);
            foreach (var node in awaited.FindAll(node => peers.Contains(node.Cql.Address)))
            {
                Assert.True(node.IsServing);
                times.Add(_cluster.Simulation.Now);
                awaited.Remove(node);
            }
        }

        Assert.All(times.Zip(times.Skip(1)), static pair => Assert.InRange((pair.Second - pair.First).TotalSeconds, 4, 7));
    }

    [Fact]
    public void A_node_that_dies_before_its_turn_is_listed_all_the_same_and_holds_up_no_other()
    {
        var joined = Enumerable.Range(0, 3).Select(_ => _cluster.Join()).ToList();
        _cluster.AwaitServing(Limit);
        var peers = PeersOf(_cluster.Nodes[0]);
        joined.First(node => !peers.Contains(node.Cql.Address)).Crash(silent: true);

        _cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(5, PeersOf(_cluster.Nodes[0]).Count);
    }

    /// <summary>Otherwise a driver would have no node left to connect to.</summary>
    [Fact]
    public void New_nodes_are_listed_at_once_when_the_last_old_one_goes()
    {
        var old = _cluster.Nodes.ToList();
        var joined = Enumerable.Range(0, 3).Select(_ => _cluster.Join()).ToList();
        Assert.True(_cluster.Simulation.RunUntil(() => old[0].Node!.Metadata.Nodes.Count == 6, Limit));
        old.ForEach(node => Assert.True(_cluster.Leave(node)));
        Assert.True(_cluster.Simulation.RunUntil(() => old[0].Node!.Metadata.Nodes.Count == 3, Limit));

        Assert.Equivalent(joined.Select(static node => node.Cql.Address.ToString()), PeersOf(old[0]).Select(static peer => peer.ToString()), strict: true);
    }

    private List<IPAddress> PeersOf(SimulatedNode node)
    {
        var answer = _cluster.Simulation.Insist(_client, [node.Cql], new CqlRequest("SELECT native_address FROM system.peers_v2", RegisterWorkloadOptions.One), Limit);
        Assert.Equal(CqlOutcome.Ok, answer.Outcome);
        return [.. answer.Rows.Select(static row => new IPAddress(row[0]!))];
    }
}
