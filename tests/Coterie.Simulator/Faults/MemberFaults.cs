using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Faults;

/// <summary>The faults of a <see cref="FaultPlan"/> that change the members, their racks or the replication, and so move ranges.</summary>
internal sealed class MemberFaults(FaultPlan plan, SimulatedCluster cluster, FaultOptions options, SeededRandom random, LossRule losses)
{
    public void Join()
    {
        if (cluster.Nodes.Count < options.NodesMax)
        {
            plan.Note($"joined {cluster.Join().Machine.Name}");
        }
    }

    public void Leave(SimulatedNode node)
    {
        if (MayLeave(node) && cluster.Leave(node))
        {
            plan.Note($"asked {node.Machine.Name} to leave");
        }
    }

    public void InterruptLeave()
    {
        var holders = cluster.Nodes
            .Where(node => node.Node is { BatchesHeld: > 0 } or { HintsWaiting.Count: > 0 } && MayLeave(node))
            .ToList();
        if (holders.Count == 0)
        {
            return;
        }

        var node = holders[random.Next(holders.Count)];
        Leave(node);
        if (random.Chance(0.3))
        {
            cluster.Simulation.RunFor(random.Between(TimeSpan.Zero, options.PauseMax));
        }

        plan.SendAway(node);
        if (random.Chance(0.6))
        {
            // A move takes a dozen seconds without faults. Amid them, it would seldom end while the node is away.
            plan.RepairAll();
            cluster.Simulation.RunFor(options.AwayMax);
        }
    }

    public void Keep()
    {
        var told = cluster.Nodes.Where(static node => node.WasToldToLeave).ToList();
        if (told.Count > 0 && told[random.Next(told.Count)] is var node && cluster.Keep(node))
        {
            plan.Note($"kept {node.Machine.Name}");
        }
    }

    /// <summary>Removes one node, and sometimes a second at the same moment.</summary>
    public void Remove()
    {
        RemoveOne();
        if (random.Chance(0.3))
        {
            RemoveOne();
        }
    }

    public void Alter()
    {
        // One data centre may lose copies while another gains some.
        var copies = Draw();
        var elsewhere = cluster.Nodes.DistinctBy(static node => node.Datacenter).Count() > 1 ? Draw() : copies;
        if (cluster.Alter(copies, elsewhere))
        {
            plan.Note($"asked for {copies} copies{(copies == elsewhere ? "" : $", and {elsewhere} in other data centres")}");
        }

        int Draw() => options.CopiesMin + random.Next(options.CopiesMax - options.CopiesMin + 1);
    }

    /// <summary>
    /// Asks for fewer copies if a keyspace has more than there are nodes, as docs/guide/operate/conflicts.md says. That happens when a
    /// leave overtakes a delayed request for more copies. The cluster must be healed and at rest.
    /// </summary>
    public void CorrectCopies(TimeSpan limit)
    {
        var hasAsked = plan.Injected.Overlaps([FaultKind.Alter, FaultKind.AlterDatacenters]);
        if (hasAsked && HasTooManyCopies() && cluster.Alter(options.CopiesMax))
        {
            plan.Note("asked for no more copies than there are nodes");
            cluster.Simulation.RunUntil(() => !HasTooManyCopies(), limit);
            cluster.AwaitServing(limit);
        }

        bool HasTooManyCopies() => cluster.Newest.Keyspaces.Values
            .SelectMany(static keyspace => CopyPlace.Of(keyspace.RequestedReplication))
            .Any(place => place.CopiesOn(cluster.Newest.Nodes.Values) < place.Copies);
    }

    public void AlterDatacenters()
    {
        var hasCopies = options.KeepsDatacenters || random.Chance(0.5);
        if (cluster.AlterCopiesIn(options.AlteredDatacenter, hasCopies))
        {
            plan.Note($"{(hasCopies ? "added" : "withdrew")} the copies in {options.AlteredDatacenter}");
        }
    }

    public void ChangeRack(SimulatedNode node)
    {
        plan.Crash(node, silent: false);
        var others = Enumerable.Range(1, options.Racks).Select(static number => $"rack{number}").Where(rack => rack != node.Rack).ToList();
        node.Rack = others[random.Next(others.Count)];
        plan.Note($"carried {node.Machine.Name} to {node.Rack}");
    }

    /// <summary>Clients know only the first nodes, so those must stay.</summary>
    private bool MayLeave(SimulatedNode node) =>
        node.Number > options.NodesMin && cluster.Nodes.Count > options.NodesMin && losses.CanLeave(node);

    private void RemoveOne()
    {
        // Never remove node 1, which joining nodes contact. Usually skip nodes without tokens too, which would nearly always be picked.
        var metadata = cluster.Newest;
        var sparesNew = random.Chance(0.75);
        var dispensable = cluster.Nodes
            .Where(one => one.Number > 1 && metadata.MemberAt(one.Peer) is { } id && !(sparesNew && metadata.Nodes[id].Tokens.IsEmpty))
            .Where(plan.CanLose)
            .ToList();
        if (dispensable.Count == 0)
        {
            return;
        }

        var node = dispensable[random.Next(dispensable.Count)];
        foreach (var situation in losses.SituationsOf(node))
        {
            cluster.Probes.Hit(situation);
        }

        if (node.Machine.Process is { } process && random.Chance(0.3))
        {
            process.Pause();
        }
        else
        {
            plan.Crash(node, silent: random.Chance(0.5));
        }

        // A cluster of minimum size replaces the node instead of shrinking: in a cluster of two, a removal would need both members.
        var isReplaced = cluster.Nodes.Count <= options.NodesMin || random.Chance(0.5);
        var noticedAfter = random.Chance(0.5) ? TimeSpan.Zero : random.Between(TimeSpan.Zero, options.UnnoticedMax);
        cluster.GiveUp(node, isReplaced, noticedAfter, random.Between(TimeSpan.Zero, options.AwayMax));
        plan.Note($"{(isReplaced ? "replaced" : "removed")} {node.Machine.Name}");
    }
}
