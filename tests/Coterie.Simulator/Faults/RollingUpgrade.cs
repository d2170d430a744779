using Coterie.Cluster.Metadata.View;
using Coterie.Model.Formats;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Faults;

/// <summary>
/// An operator's upgrade from the previous format level, as docs/guide/upgrade.md describes it: the level is held, nodes are upgraded and
/// downgraded in any order, and then the level is raised. Unlike that operator, it does not wait for a healthy cluster.
/// </summary>
/// <param name="note">Logs a step.</param>
internal sealed class RollingUpgrade(SimulatedCluster cluster, SeededRandom random, Action<string> note)
{
    /// <summary>Whether the level may have risen. No node may be downgraded from then on.</summary>
    private bool _isRaising;

    private List<SimulatedNode> Old => [.. cluster.Nodes.Concat(cluster.GivenUp).Where(static node => node.Program < FormatLevel.Newest)];

    /// <summary>Returns the options of a cluster that begins at the previous level, and does not raise it by itself.</summary>
    public static SimulatedClusterOptions Before(SimulatedClusterOptions options) => options with
    {
        Program = FormatLevel.Newest.LeastWritten,
        Configure = node => options.Configure(node) with { Formats = node.Formats with { RaiseAfter = TimeSpan.FromDays(1) } },
    };

    /// <summary>Upgrades some nodes, downgrades one, or raises the level.</summary>
    public void Step()
    {
        var (old, upgraded) = (Old, cluster.Nodes.Except(Old).ToList());
        if (!_isRaising && upgraded.Count > 0 && random.Chance(0.3))
        {
            Restart(upgraded[random.Next(upgraded.Count)], FormatLevel.Newest.LeastWritten);
        }
        else if (old.Count > 0)
        {
            old.OrderBy(_ => random.Next()).Take(1 + random.Next(old.Count)).ToList().ForEach(node => Restart(node, FormatLevel.Newest));
        }
        else
        {
            Raise();
        }
    }

    /// <summary>Upgrades the remaining nodes of a healed cluster, and raises the level.</summary>
    /// <exception cref="SimulationViolationException">The level has not risen within the limit.</exception>
    public void Finish(TimeSpan limit)
    {
        for (var end = cluster.Simulation.Now + limit; cluster.Newest.FormatLevel < FormatLevel.Newest;)
        {
            if (cluster.Simulation.Now > end)
            {
                throw new SimulationViolationException($"the format level has not risen {limit} after all nodes were upgraded");
            }

            Old.ForEach(node => Restart(node, FormatLevel.Newest));
            Raise();
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(2));
        }
    }

    private void Restart(SimulatedNode node, FormatLevel program)
    {
        var isRunning = node.Machine.Process is not null && cluster.Nodes.Contains(node);
        node.Kill();
        node.Program = program;
        if (isRunning)
        {
            node.Start();
        }

        note($"{(program == FormatLevel.Newest ? "upgraded" : "downgraded")} {node.Machine.Name}");
    }

    private void Raise()
    {
        if (cluster.Newest.FormatLevel == FormatLevel.Newest
            || cluster.Nodes[random.Next(cluster.Nodes.Count)] is not { IsServing: true, Node.Formats: { } formats } contact)
        {
            return;
        }

        _isRaising = true;
        cluster.ProgramOfNewNodes = FormatLevel.Newest;
        var withoutAbsent = random.Chance(0.5);
        note($"raised the format level at {contact.Machine.Name}");
        contact.Machine.Process!.Post(async () =>
        {
            try
            {
                await formats.RaiseAsync(withoutAbsent, CancellationToken.None);
            }
            catch (MetadataUnavailableException)
            {
                // A later step repeats the command.
            }
        });
    }
}
