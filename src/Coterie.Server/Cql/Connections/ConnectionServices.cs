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
    /// <summary>Receives each answered request and its duration, to find the slow ones. Null if they are not tracked.</summary>
    public Action<ClientRequest, TimeSpan>? OnAnswered { get; init; }

    public LoadShedder Shedder { get; init; } = new(TimeSpan.MaxValue, Time);

    public RefusalLog Refusals { get; } = new(Time, Log);
}
