using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Tools.LoadGenerator;

public enum LoadWorkload
{
    Write,
    Read,
    Mixed,
}

/// <summary>The options of the load generator.</summary>
public sealed record LoadOptions
{
    public required LoadWorkload Workload { get; init; }

    public required ConsistencyLevel Consistency { get; init; }

    /// <summary>The nodes to connect to. Connections are assigned to them round-robin.</summary>
    public required IReadOnlyList<IPEndPoint> Servers { get; init; }

    /// <summary>Null if the servers require no login.</summary>
    public CqlCredentials? Credentials { get; init; }

    public required int Connections { get; init; }

    /// <summary>Requests in flight on each connection.</summary>
    public required int InFlight { get; init; }

    /// <summary>Requests per second over all connections. Null for a closed loop, where each response triggers the next request.</summary>
    public required double? Rate { get; init; }

    /// <summary>A pause before each round of sending and receiving. It saves CPU time at high rates, and adds to the latencies.</summary>
    public TimeSpan Pause { get; init; }

    public required TimeSpan Warmup { get; init; }

    public required TimeSpan Duration { get; init; }

    public required int ValueBytes { get; init; }

    public required long Rows { get; init; }

    /// <summary>True if the write statement binds the value before the key, as UPDATE does.</summary>
    public bool ValueFirst { get; init; }

    /// <summary>The id of the prepared write statement. It depends only on the text, so it is the same on all nodes.</summary>
    public required ReadOnlyMemory<byte> WriteId { get; init; }

    public required ReadOnlyMemory<byte> ReadId { get; init; }
}
