using Coterie.Server.Cql.Execution;
using Microsoft.Extensions.Logging;

namespace Coterie.Server.Cql.Connections;

/// <summary>The services shared by all connections of a node.</summary>
internal sealed record ConnectionServices(
    IRequestDispatcher Dispatcher,
    RequestPool Pool,
    TimeProvider Time,
    ServerCounters Counters,
    ILogger Log)
{
    /// <summary>Null if slow requests are not tracked.</summary>
    public SlowRequests? Slow { get; init; }

    public LoadShedder Shedder { get; init; } = new(TimeSpan.MaxValue, Time);

    public RefusalLog Refusals { get; } = new(Time, Log);
}
