using System.Collections.Immutable;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Consistency;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Repair;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Swarm;

/// <summary>
/// Loses as many nodes or disks at once as leave one copy of everything, and takes over amid faults. The replicas are first given time to
/// become equal. So the surviving copy has every acknowledged write, and the workloads' checks apply as they are.
/// </summary>
/// <param name="faults">Injects faults that lose no data, and logs the events.</param>
internal sealed class LostMajority(SimulatedCluster cluster, FaultPlan faults)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly SeededRandom _random = cluster.Simulation.RandomStream("lost majority");

    /// <param name="repairTime">The least time that replicas get to become equal.</param>
    /// <returns>False if the cluster has too few copies to lose two nodes.</returns>
    /// <exception cref="SimulationViolationException">The cluster does not recover.</exception>
    public bool TryRun(TimeSpan repairTime)
    {
        var candidates = cluster.Nodes.OrderBy(_ => _random.Next()).ToList();
        if (ChooseLost(candidates).Count < 2)
        {
            return false;
        }

        AwaitWhole("before the loss");
        cluster.AwaitDrained(Limit);
        AwaitCompared(repairTime);

        // Raft groups may have changed their members meanwhile: that begins a few seconds after the ring has come to rest.
        if (ChooseLost(candidates) is not { Count: >= 2 } lost)
        {
            return false;
        }

        var gone = AreMostVoters(lost) && lost.TrueForAll(MayBeGone) && _random.Chance(0.5) ? lost : [];
        ImmutableSortedSet<NodeId> named = [.. gone.Select(static node => node.Node!.Id)];

        // As docs/configuration/joining.md demands of a cluster that has grown: emptied founders would otherwise form a second one.
        var keepsFounder = cluster.Nodes.Except(lost).Any(static node => node.MayFormCluster);
        foreach (var node in lost)
        {
            node.MayFormCluster &= keepsFounder;
            node.LoseStore();
            cluster.DisksLost++;
            faults.Note($"{(gone.Count > 0 ? "destroyed" : "emptied")} {node.Machine.Name}, and with it a majority");
        }

        gone.ForEach(cluster.Forget);
        for (var attempts = _random.Next(4); attempts > 0; attempts--)
        {
            faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
            TakeOver(named);
        }

        faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
        faults.HealAll();
        InsistOnTakeOver(named);
        gone.ForEach(node => cluster.JoinIn(node.Datacenter));
        cluster.AwaitServing(Limit);
        AwaitWhole("after the takeover");
        return true;
    }

    /// <summary>Joining nodes contact the first one, or the first one of their machine.</summary>
    private bool MayBeGone(SimulatedNode node) => node.Number > 1 && cluster.SharingWith(node).Count == 1;

    private bool AreMostVoters(List<SimulatedNode> nodes) => cluster.Newest.Voters is var voters
        && voters.Except(nodes.Select(static node => node.Peer)).Count() < ReplicaCounts.Majority(voters.Length);

    private List<SimulatedNode> ChooseLost(List<SimulatedNode> candidates)
    {
        var metadata = cluster.Newest;
        var ranges = metadata.Stored.Values.SelectMany(keyspace => PlacedRange.AllOf(metadata, keyspace)).ToList();
        List<SimulatedNode> lost = [];
        foreach (var node in candidates)
        {
            var surviving = cluster.Nodes.Except([node, .. lost]).Select(static one => one.Node!.Id).ToHashSet();
            if (surviving.Count > 0 && ranges.TrueForAll(range => range.Present.Any(replica => surviving.Contains(replica.Id))))
            {
                lost.Add(node);
            }
        }

        return lost;
    }

    private void InsistOnTakeOver(ImmutableSortedSet<NodeId> gone)
    {
        var end = cluster.Simulation.Now + Limit;
        while (true)
        {
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(3));
            var attempt = TakeOver(gone);
            cluster.Simulation.RunUntil(() => attempt.IsCompleted, Limit);
            if (attempt is { IsCompletedSuccessfully: true, Result: null })
            {
                return;
            }

            if (cluster.Simulation.Now > end)
            {
                var obstacle = attempt.IsCompleted ? attempt.Result : "no answer";
                throw new SimulationViolationException($"no takeover within {Limit}: {obstacle}");
            }
        }
    }

    /// <summary>Runs the operator's command at a random node.</summary>
    /// <returns>Why the takeover is not finished; null if it is. The task never ends if that node is killed.</returns>
    private Task<string?> TakeOver(ImmutableSortedSet<NodeId> gone)
    {
        if (cluster.Nodes[_random.Next(cluster.Nodes.Count)] is not { Node.Recovery: { } recovery } contact)
        {
            return Task.FromResult<string?>("the contact node does not serve");
        }

        faults.Note($"took over at {contact.Machine.Name}");
        var answer = new TaskCompletionSource<string?>();
        contact.Machine.Process!.Post(async () =>
        {
            try
            {
                answer.SetResult((await recovery.TakeOverAsync(gone, isConfirmed: true)).Refusal);
            }
            catch (MetadataUnavailableException unavailable)
            {
                answer.SetResult(unavailable.Message);
            }
        });
        return answer.Task;
    }

    /// <summary>Lets background repair work, and then repairs on request, because only that says when all replicas were compared.</summary>
    private void AwaitCompared(TimeSpan least)
    {
        cluster.Simulation.RunFor(least);
        var runs = new Dictionary<SimulatedNode, RepairRun>();
        Await(() => cluster.Nodes.Count(HasComparedAll) == cluster.Nodes.Count, "before the loss, not all replicas were compared");

        bool HasComparedAll(SimulatedNode node)
        {
            if (runs.GetValueOrDefault(node) is { } begun && (!begun.IsDone || begun.Parts().All(static part => part.Failure is null)))
            {
                return begun.IsDone;
            }

            var run = runs[node] = new RepairRun(keyspace: null, table: null, dryRun: false);
            node.Machine.Process!.Post(() => node.Node!.Repair!.Begin(run));
            return false;
        }
    }

    private void AwaitWhole(string when) =>
        Await(() => cluster.Nodes.All(static node => node.IsWhole), $"{when}, not all nodes have their data");

    private void Await(Func<bool> condition, string failure)
    {
        for (var end = cluster.Simulation.Now + Limit; !condition();)
        {
            if (cluster.Simulation.Now > end)
            {
                throw new SimulationViolationException($"{failure} within {Limit}\n{cluster.DescribeRing()}");
            }

            cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        }
    }
}
