using Coterie.Model.Keys;
using Coterie.Model.Metadata.Losses;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Coterie.Storage;

namespace Coterie.Simulator.Faults;

/// <summary>Damages disks for good, and waits until their nodes have replaced them.</summary>
internal sealed class BadBlocks(FaultPlan plan, SimulatedCluster cluster, SeededRandom random, LossRule losses)
{
    private const int RowsMax = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Damages some adjacent rows or, less often, a node's Raft logs.</summary>
    public void Inject(SimulatedNode node)
    {
        if (node is not { IsWhole: true, HasEarlierCopy: false, Disk.IsDamaged: null, Engine: { } engine }
            || !plan.CanLose(node) || !losses.CanSetAside(node))
        {
            return;
        }

        var area = random.Chance(0.85) ? StorageArea.Data : StorageArea.Raft;
        var keys = new List<byte[]>();
        using (var cursor = engine.Scan(area, [], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF], reverse: false))
        {
            while (cursor.MoveNext())
            {
                keys.Add(cursor.Key.ToArray());
            }
        }

        if (keys.Count > 0)
        {
            var first = random.Next(keys.Count);
            var last = Math.Min(keys.Count - 1, first + random.Next(RowsMax));
            node.Damage(area, new KeyRange(keys[first], [.. keys[last], 0]));
            losses.NoteEmptied(node);
            cluster.DisksLost++;
            plan.Note($"rotted {last - first + 1} keys of the area {area} of {node.Machine.Name}");
        }
    }

    /// <summary>Lets the scrub find all damage, and waits until no damaged store is left. All other faults must be healed.</summary>
    /// <exception cref="SimulationViolationException">A damaged store stays.</exception>
    public void AwaitReplaced(TimeSpan limit)
    {
        var end = cluster.Simulation.Now + limit;
        while (cluster.Nodes.Where(static node => node.BadBlock is not null).ToList() is [_, ..] damaged)
        {
            if (cluster.Simulation.Now > end)
            {
                throw new SimulationViolationException($"a damaged store was not replaced within {limit}:\n{cluster.DescribeRing()}");
            }

            // The rule for losses may allow the loss of a local quorum. The store then stays until an operator has dismissed that.
            cluster.AcceptLosses(LossKind.Quorum);
            damaged.ForEach(static node => node.BadBlock!.Find());
            cluster.Simulation.RunFor(Pause);

            // The store's last writes at ONE are lost only now.
            cluster.DisksLost++;
        }
    }
}
