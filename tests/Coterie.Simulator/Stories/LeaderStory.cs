using Coterie.Model.Consistency;
using Coterie.Raft;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Stories;

/// <summary>
/// Chapter 1. A client writes at QUORUM to a leader-based and a leaderless keyspace on the same three nodes, and the leader's machine loses
/// power. Times are milliseconds since the first write.
/// </summary>
/// <param name="Leader">The node that leads at first, and dies.</param>
/// <param name="Successor">The node that is elected.</param>
/// <param name="Coordinator">The node that the client uses.</param>
public sealed record LeaderStory(
    string Leader,
    string Successor,
    string Coordinator,
    long DiedAt,
    long ElectedAt,
    IReadOnlyList<StoryWrite> LeaderBased,
    IReadOnlyList<StoryWrite> Leaderless)
{
    private const int WritesBefore = 5;
    private const int Writes = 22;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    public static LeaderStory Record()
    {
        var story = new StoryCluster(3);
        var simulation = story.Simulation;
        story.Create("led", "k int PRIMARY KEY, v text", "AND consistency = 'global'");
        story.Create("leaderless", "k int PRIMARY KEY, v text");

        // Leadership is rebalanced in a keyspace's first seconds.
        simulation.RunFor(TimeSpan.FromSeconds(30));
        var leader = story.Nodes.Single(Leads);
        var coordinator = story.Nodes.First(node => node != leader);
        var (led, leaderless) = (new List<StoryWrite>(), new List<StoryWrite>());
        var began = simulation.Now;
        for (var i = 0; i < Writes; i++)
        {
            var key = i;
            simulation.Network.After(Interval * i, () => story.Client.Post(() =>
            {
                _ = WriteAsync("led", key, led);
                _ = WriteAsync("leaderless", key, leaderless);
            }));
        }

        simulation.RunFor(Interval * (WritesBefore - 0.5));
        leader.Crash(silent: true);
        var diedAt = Now();
        story.Await(() => story.Nodes.Any(Leads), "no leader was elected");
        var (successor, electedAt) = (story.Nodes.Single(Leads), Now());
        story.Await(() => led.Count + leaderless.Count == 2 * Writes, "a write was not acknowledged");
        return new LeaderStory(
            StoryCluster.NameOf(leader),
            StoryCluster.NameOf(successor),
            StoryCluster.NameOf(coordinator),
            diedAt,
            electedAt,
            [.. led.OrderBy(static write => write.Sent)],
            [.. leaderless.OrderBy(static write => write.Sent)]);

        long Now() => (long)(simulation.Now - began).TotalMilliseconds;

        async Task WriteAsync(string keyspace, int key, List<StoryWrite> writes)
        {
            var sent = Now();
            var request = new CqlRequest($"UPDATE {keyspace}.t SET v = 'coffee' WHERE k = {key}", (ushort)ConsistencyLevel.Quorum);
            var answer = await new CqlClient(story.Client, coordinator.Cql).QueryAsync(request, StoryCluster.MaxWait);
            if (answer.Outcome == CqlOutcome.Ok)
            {
                writes.Add(new StoryWrite(sent, Now()));
            }
        }
    }

    private static bool Leads(SimulatedNode node) => node.Node?.Groups.Any(static member => member.Role == RaftRole.Leader) == true;
}

/// <summary>When a write was sent, and when it was acknowledged.</summary>
public readonly record struct StoryWrite(long Sent, long Saved);
