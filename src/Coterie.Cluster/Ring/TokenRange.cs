namespace Coterie.Cluster.Ring;

/// <summary>
/// The tokens t with <see cref="Start"/> &lt; t ≤ <see cref="End"/>, and their replicas. Never wraps: the arc across the end of the ring is
/// two ranges. A start of <see cref="Token.Minimum"/> excludes nothing, since no key has that token.
/// </summary>
public readonly record struct TokenRange(Token Start, Token End, ReplicaSet Replicas);
