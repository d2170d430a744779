using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;

namespace Coterie.Tools.Lab;

/// <summary>The target servers, write rate and client settings of a lab's load.</summary>
/// <param name="Rate">Writes per second, or null to write as fast as the responses arrive.</param>
public sealed record LabLoad(IReadOnlyList<IPEndPoint> Servers, double? Rate)
{
    /// <summary>Null if the servers require no login.</summary>
    public CqlCredentials? Credentials { get; init; }

    public ConsistencyLevel Level { get; init; } = ConsistencyLevel.Quorum;

    /// <summary>The level for reading writes back: QUORUM if a majority acknowledged the writes, otherwise ALL, so that reads and writes overlap.</summary>
    public ConsistencyLevel ReadLevel => Level is ConsistencyLevel.Quorum or ConsistencyLevel.EachQuorum or ConsistencyLevel.All ? ConsistencyLevel.Quorum : ConsistencyLevel.All;

    /// <summary>Whether each acknowledged write is followed at once by a read of its row.</summary>
    public bool HasReads { get; init; }

    public int ConnectionsPerNode { get; init; } = 2;

    /// <summary>The maximum number of writes in flight. Further writes wait, and the wait counts towards their latency.</summary>
    public int InFlightMax { get; init; } = 4_000;
}
