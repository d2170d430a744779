using Coterie.Cluster.Transport;
using Coterie.Model.Formats;

namespace Coterie.Cluster.Metadata;

/// <summary>The cluster knows this node by another id, which means that this node lost its store and its id.</summary>
/// <param name="timeline">The cluster's timeline; null if its members run an earlier version.</param>
public sealed class LostIdentityException(NodeId member, FormatLevel level, Timeline? timeline = null)
    : Exception($"This node is {member}, and has lost its store.")
{
    public NodeId Member { get; } = member;

    /// <summary>A format level that the cluster has reached; zero below 13. This node has lower ones while it replays the log.</summary>
    public FormatLevel Level { get; } = level;

    public Timeline? Timeline { get; } = timeline;
}
