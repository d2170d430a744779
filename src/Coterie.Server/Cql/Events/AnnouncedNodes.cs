using System.Collections.Immutable;
using Coterie.Model.Ids;

namespace Coterie.Server.Cql.Events;

/// <summary>The peers of which this node's clients may know: <see cref="EventPublisher"/> has told of them, and <c>system.peers</c> lists them. Changed by one at a time, read by anybody.</summary>
internal sealed class AnnouncedNodes
{
    private volatile ImmutableSortedSet<NodeId> _nodes = [];

    public bool Contains(NodeId node) => _nodes.Contains(node);

    public void Add(NodeId node) => _nodes = _nodes.Add(node);

    public void Remove(NodeId node) => _nodes = _nodes.Remove(node);
}
