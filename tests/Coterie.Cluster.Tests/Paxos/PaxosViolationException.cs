namespace Coterie.Cluster.Tests.Paxos;

/// <summary>The simulated log violated one of its guarantees.</summary>
public sealed class PaxosViolationException(string what) : Exception(what);
