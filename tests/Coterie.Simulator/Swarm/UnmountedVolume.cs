using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Swarm;

/// <summary>
/// Starts a node that has the only copy of some rows on an empty disk, amid faults, and puts its disk back once the loss is recorded. No
/// command follows, and the workloads' checks apply as they are.
/// </summary>
/// <param name="faults">Injects faults that lose no data, and logs the events.</param>
internal sealed class UnmountedVolume(SimulatedCluster cluster, FaultPlan faults)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Longer than a node takes to record all its lost ranges once it has recorded the first.</summary>
    private static readonly TimeSpan AllRecorded = TimeSpan.FromSeconds(5);

    private readonly SeededRandom _random = cluster.Simulation.RandomStream("unmounted volume");

    /// <returns>False if the cluster has no node whose ranges all have one copy.</returns>
    /// <exception cref="SimulationViolationException">The loss is not recorded, or does not end.</exception>
    public bool TryRun()
    {
        var metadata = cluster.Newest;
        var ranges = metadata.Stored.Values.SelectMany(keyspace => PlacedRange.AllOf(metadata, keyspace)).ToList();
        if (metadata.FormatLevel < RangeLoss.Since || cluster.Nodes.Count < 3
            || !ranges.TrueForAll(static range => range.Present.Count == 1))
        {
            return false;
        }

        Await("the cluster was not whole", () => cluster.Nodes.All(static node => node.IsWhole));
        var holders = cluster.Nodes.Where(HasRowsInUse).ToList();
        if (holders.Count == 0)
        {
            return false;
        }

        var node = holders[_random.Next(holders.Count)];
        node.MayFormCluster = false;
        node.Crash(silent: false);
        var volume = node.CopyDisk();
        node.LoseStore();
        faults.Note($"unmounted the volume of {node.Machine.Name}");
        faults.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(6)));
        faults.HealAll();
        Await("the loss was not recorded", () => node.IsServing && HasLostRanges());
        cluster.Simulation.RunFor(AllRecorded);

        node.Crash(silent: false);
        node.RestoreDisk(volume, isMachineDown: false);
        node.Start();
        faults.Note($"mounted the volume of {node.Machine.Name}");
        Await("the loss did not end", () => cluster.Nodes.All(static one => one.IsWhole) && !HasLostRanges());
        cluster.AwaitServing(Limit);
        return true;
    }

    private bool HasRowsInUse(SimulatedNode node)
    {
        var (tables, hasRows) = (cluster.Newest.TablesInUse.Select(static table => table.StorageId).ToHashSet(), false);
        node.Machine.Process!.Inspect(() => hasRows = node.Node!.Ranges!.Held().Exists(range => tables.Contains(range.Table)));
        return hasRows;
    }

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
