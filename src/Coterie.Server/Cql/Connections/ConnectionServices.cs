using Coterie.Server.Cql.Execution;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Cql.Connections;

/// <summary>What all connections of a node share.</summary>
internal sealed record ConnectionServices(
    IRequestDispatcher Dispatcher,
    RequestPool Pool,
    TimeProvider Time,
    ServerCounters Counters,
    ILogger Log)
{
    /// <summary>Null: nobody asks how long they take.</summary>
    public SlowRequests? Slow { get; init; }

    public RefusalLog Refusals { get; } = new(Time, Log);

}
