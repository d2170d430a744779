using Coterie.Node;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Checkers;

/// <summary>The current size of a queue, and its limit.</summary>
public readonly record struct QueueLevel(string Queue, long Level, long Limit);

/// <summary>Samples the nodes' queues and records the first that exceeds its limit.</summary>
public sealed class QueueWatch(Func<CoterieNode, IEnumerable<QueueLevel>> levels)
{
    /// <summary>A description of the first queue that exceeded its limit, or null if none did.</summary>
    public string? Wrong { get; private set; }

    public void Observe(SimulatedNode node)
    {
        if (node.Node is { IsServing: true } running)
        {
            Observe(node.Machine.Name, levels(running));
        }
    }

    public void Observe(string node, IEnumerable<QueueLevel> queues)
    {
        foreach (var queue in queues)
        {
            if (queue.Level > queue.Limit)
            {
                Wrong ??= $"{node} has {queue.Level} {queue.Queue}, and may have {queue.Limit}";
            }
        }
    }
}
