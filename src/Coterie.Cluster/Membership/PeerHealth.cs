namespace Coterie.Cluster.Membership;

/// <summary>A snapshot of one peer's health, for <c>status</c> and metrics.</summary>
/// <param name="Phi">The suspicion level; the peer is convicted when it reaches the threshold.</param>
/// <param name="RoundTrip">The round-trip time of the last answered heartbeat; null if there was none.</param>
public sealed record PeerHealth(NodeId Node, bool IsAlive, double Phi, TimeSpan Silence, TimeSpan? RoundTrip);
