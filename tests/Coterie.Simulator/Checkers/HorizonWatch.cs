using System.Globalization;
using Coterie.Model.Time;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;

namespace Coterie.Simulator.Checkers;

/// <summary>
/// Samples the nodes' purge horizons. A horizon must never fall, not even across a crash once it has had time to reach the disk, unless the store is lost.
/// Use this checker only where disks accept writes: a node with a full disk may harmlessly forget a horizon.
/// </summary>
public sealed class HorizonWatch(Simulation simulation, Probes probes)
{
    private static readonly CreationTime Start = new(SimulatedTimeProvider.Origin.ToUnixTimeMilliseconds());

    /// <summary>Longer than the slowest disk takes to persist a horizon.</summary>
    private static readonly TimeSpan DurableAfter = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(int Node, int Store, string Group), Seen> _seen = [];

    /// <summary>A description of the first horizon that fell, or null if none did.</summary>
    public string? Wrong { get; private set; }

    public void Observe(SimulatedNode node)
    {
        if (node.Node is not { IsServing: true, Deletes: { } deletes } running)
        {
            return;
        }

        foreach (var table in running.Metadata.Keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values))
        {
            foreach (var (group, state) in deletes.Index.StatesOf(table.StorageId))
            {
                var name = string.Create(CultureInfo.InvariantCulture, $"{table.Name} {table.StorageId} among {string.Join(' ', group.Nodes)} (group {group.Name:x})");
                Observe((node.Number, node.StoresLost, name), node.Machine.Process, state.Deletes.Horizon);
            }
        }
    }

    private void Observe((int Node, int Store, string Group) of, SimulatedProcess? process, CreationTime horizon)
    {
        if (!_seen.TryGetValue(of, out var seen))
        {
            _seen[of] = new Seen(default, horizon, simulation.Now, process);
            return;
        }

        if (horizon.CompareTo(Start) > 0)
        {
            probes.Hit("horizon within the run");
        }

        // A node saves its deletion horizon some time after raising it, so after a restart it need only have an older one.
        var least = seen.Process == process ? seen.Latest : seen.Durable;
        if (horizon.CompareTo(least) < 0)
        {
            Wrong ??= $"the horizon of n{of.Node} for {of.Group} has fallen from {least.Milliseconds} to {horizon.Milliseconds} at {simulation.Now}";
        }

        if (seen.Process != process)
        {
            _seen[of] = new Seen(seen.Durable, horizon, simulation.Now, process);
        }
        else if (simulation.Now - seen.At >= DurableAfter)
        {
            _seen[of] = new Seen(seen.Latest, horizon, simulation.Now, process);
        }
    }

    /// <param name="Durable">The latest horizon that must have reached the disk.</param>
    /// <param name="Latest">A horizon observed since then.</param>
    /// <param name="At">When the latest horizon was observed.</param>
    /// <param name="Process">The process in which it was observed.</param>
    private sealed record Seen(CreationTime Durable, CreationTime Latest, TimeSpan At, SimulatedProcess? Process);
}
