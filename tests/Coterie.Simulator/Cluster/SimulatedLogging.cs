using Coterie.Simulator.Kernel;
using Coterie.Storage;
using Microsoft.Extensions.Logging;

namespace Coterie.Simulator.Cluster;

/// <summary>A logger factory that writes one process's messages to the simulation's log.</summary>
internal sealed class SimulatedLogging(Simulation simulation, SimulatedLog log, Probes probes, string process) : ILoggerFactory
{
    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName[(categoryName.LastIndexOf('.') + 1)..]);

    public void Dispose()
    {
        // There is nothing to release.
    }

    private sealed class Logger(SimulatedLogging owner, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                owner.Hit(eventId.Name);
                owner.Add($"{logLevel} {category}: {formatter(state, exception)} {exception}");
            }

            // A failed background loop fails the run, unless the cause is a disk failure, which stops the node anyway.
            if (eventId.Name == "LoopFailed" && exception is not StorageFailedException)
            {
                owner.Fail($"{formatter(state, exception)} {exception}");
            }
        }
    }

    private void Hit(string? name) => probes.Hit($"log {name}");

    private void Fail(string what) => simulation.Fail($"{process}: {what}");

    private void Add(string line) => log.Add($"{simulation.Now} {process} {line}");
}
