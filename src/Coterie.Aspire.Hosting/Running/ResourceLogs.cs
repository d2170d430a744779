using Microsoft.Extensions.Logging;

namespace Coterie.AspireHosting.Running;

/// <summary>Forwards a node's or the console's logs, from a minimum level, to one resource's dashboard log.</summary>
internal sealed class ResourceLogs(ILogger resource, LogLevel least) : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Microsoft.", StringComparison.Ordinal) && least < LogLevel.Warning ? new ResourceLogs(resource, LogLevel.Warning) : this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            resource.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The log of a resource goes to the dashboard only");

    // Nothing to dispose: Aspire owns the resource's logger.
    public void Dispose()
    {
    }
}
