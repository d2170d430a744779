using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Swarm;

/// <summary>
/// Starts all replicas of a range on empty disks, amid faults, and puts their disks back, before or after the loss is recorded. No command
/// follows, and the workloads' checks apply as they are.
/// </summary>
/// <param name="faults">Injects faults that lose no data, and logs the events.</param>
internal sealed class UnmountedVolume(SimulatedCluster cluster, FaultPlan faults)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly SeededRandom _random = cluster.Simulation.RandomStream("unmounted volume");

    /// <returns>False if no node would survive, or if a Raft group could lose its majority, which needs a takeover.</returns>
    /// <exception cref="SimulationViolationException">The loss is not recorded, or does not end.</exception>
    public bool TryRun()
    {
        // A stand-in's own store does not return by itself, and that role ends only shortly after the node is whole.
        Await("the cluster was not whole", () => cluster.Nodes.All(static one => one.IsWhole && !one.Node!.Deletes!.Exchanges.IsStandIn()));
        var metadata = cluster.Newest;
        var inUse = RangesOf(metadata, keyspace => metadata.Keyspaces.ContainsKey(keyspace.Name) && keyspace.TablesInUse.Any());
        var replicas = inUse.Count == 0 ? [] : inUse[_random.Next(inUse.Count)];
        var nodes = cluster.Nodes.Where(node => replicas.Contains(node.Node!.Id)).ToList();
        if (metadata.FormatLevel < RangeLoss.Since || nodes.Count == 0 || cluster.Nodes.Count < Math.Max(3, nodes.Count + 1)
            || RangesOf(metadata, static keyspace => keyspace.IsLeaderBased).Exists(static range => range.Count > 1))
        {
            return false;
        }

        var keepsFounder = cluster.Nodes.Except(nodes).Any(static node => node.MayFormCluster);
        nodes.ForEach(static node => node.Crash(silent: false));
        var volumes = nodes.ConvertAll(static node => node.CopyDisk());
        foreach (var node in nodes)
        {
            node.MayFormCluster &= keepsFounder;
            node.LoseStore();
            faults.Note($"unmounted the volume of {node.Machine.Name}");
        }

        faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
        faults.HealAll();
        if (_random.Chance(0.6))
        {
            Await("the loss was not recorded", HasLostRanges);
        }

        nodes.ForEach(static node => node.Crash(silent: false));
        foreach (var (node, volume) in nodes.Zip(volumes))
        {
            node.RestoreDisk(volume, isMachineDown: false);
            node.Start();
            faults.Note($"mounted the volume of {node.Machine.Name}");
        }

        Await("the loss did not end", () => cluster.Nodes.All(static one => one.IsWhole) && !HasLostRanges());
        cluster.AwaitServing(Limit);
        return true;
    }

    private static List<HashSet<NodeId>> RangesOf(ClusterMetadata metadata, Func<KeyspaceSchema, bool> isChosen) =>
    [
        .. from keyspace in metadata.Stored.Values
           where isChosen(keyspace)
           from range in PlacedRange.AllOf(metadata, keyspace)
           select range.Present.Select(static replica => replica.Id).ToHashSet(),
    ];

    private bool HasLostRanges() => cluster.Nodes.Any(static node => node.LastMetadata.Losses.Any(loss => loss.Kind == LossKind.AllCopies));

    private void Await(string failure, Func<bool> condition)
    {
        for (var end = cluster.Simulation.Now + Limit; !condition(); cluster.Simulation.RunFor(TimeSpan.FromSeconds(1)))
        {
            if (cluster.Simulation.Now > end)
            {
                throw new SimulationViolationException($"{failure} within {Limit}:\n{cluster.DescribeRing()}");
            }
        }
    }
}
