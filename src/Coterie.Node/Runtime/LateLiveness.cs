using Coterie.Cluster.Health;
using Coterie.Cluster.Membership;

namespace Coterie.Node.Runtime;

/// <summary>
/// Breaks the one dependency cycle in a node's wiring: the metadata log needs liveness, and failure detection needs the metadata. Until the
/// real source is set, every node counts as down.
/// </summary>
internal sealed class LateLiveness : ILiveness
{
    private ILiveness? _actual;

    public event Action<NodeId, bool>? Changed;

    public void Set(ILiveness actual)
    {
        Check.That(_actual is null);
        _actual = actual;
        actual.Changed += (node, isAlive) => Changed?.Invoke(node, isAlive);
    }

    public bool IsAlive(NodeId node) => _actual is { } actual && actual.IsAlive(node);

    public bool IsHealthy(NodeId node) => _actual is { } actual && actual.IsHealthy(node);

    public Sickness SicknessOf(NodeId node) => _actual?.SicknessOf(node) ?? Sickness.None;

    public TimeSpan RoundTripTo(NodeId node) => _actual?.RoundTripTo(node) ?? TimeSpan.Zero;
}
