namespace Coterie.Simulator.Workloads;

/// <summary>Options for <see cref="TransientRowWorkload"/>.</summary>
public sealed record TransientRowOptions
{
    public string Keyspace { get; init; } = "sim";

    public bool IsLeaderBased { get; init; } = true;

    public int Clients { get; init; } = 5;

    /// <summary>The table's default TTL in seconds, or 0 for none. With one, the nodes' clocks must agree within a second.</summary>
    public int TimeToLive { get; init; }

    /// <summary>Whether <see cref="TimeToLive"/> is also the table's <c>max_ttl</c>. Otherwise half of the rows never expire.</summary>
    public bool HasMaxTtl { get; init; }

    /// <summary>Whether clients now and then change the table's <c>sweep_expired</c>.</summary>
    public bool SwitchesSweeps { get; init; }
}
