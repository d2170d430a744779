using System.Collections.Immutable;

namespace Coterie.Server.Cql.Events;

/// <summary>The peers announced to this node's clients and listed in <c>system.peers</c>. Single writer, many readers.</summary>
internal sealed class AnnouncedNodes
{
    private volatile ImmutableSortedSet<NodeId> _nodes = [];

    public bool Contains(NodeId node) => _nodes.Contains(node);

    public void Add(NodeId node) => _nodes = _nodes.Add(node);

    public void Remove(NodeId node) => _nodes = _nodes.Remove(node);
}
