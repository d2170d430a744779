using System.Net;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Tools.LoadGenerator;

namespace Coterie.Cli.Bench;

/// <summary>The validated command-line options of <c>coterie bench</c>.</summary>
/// <param name="LeaderBased">True to run on a leader-based keyspace.</param>
internal sealed record BenchSettings(
    BenchWorkload Workload,
    ConsistencyLevel Consistency,
    int Connections,
    int InFlight,
    double? Rate,
    TimeSpan Duration,
    TimeSpan Warmup,
    int ValueBytes,
    long Rows,
    bool LeaderBased,
    string Contact)
{
    /// <summary>Null if the cluster requires no login.</summary>
    public CqlCredentials? Credentials { get; init; }

    /// <summary>Builds the load options for the given nodes and prepared statement ids.</summary>
    public LoadOptions LoadOn(IReadOnlyList<IPEndPoint> servers, ReadOnlyMemory<byte> writeId, ReadOnlyMemory<byte> readId) => new()
    {
        Workload = Workload.Load(),
        Consistency = Consistency,
        Servers = servers,
        Credentials = Credentials,
        Connections = Connections,
        InFlight = InFlight,
        Rate = Rate,
        Warmup = Warmup,
        Duration = Duration,
        ValueBytes = ValueBytes,
        Rows = Rows,
        WriteId = writeId,
        ReadId = readId,
    };
}
