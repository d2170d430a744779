using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Coterie.Clients;
using Coterie.Clients.Nodes;
using Coterie.Clients.Requests;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Kernel;
using Microsoft.Extensions.Logging;

namespace Coterie.Simulator.Client;

public enum ClientKind
{
    /// <summary>The simulator's own <see cref="CqlClient"/>.</summary>
    Plain,

    /// <summary>The product's <see cref="CoterieClient"/>.</summary>
    DotNet,

    /// <summary>A planted mistake: the product's client is told that every request is safe to repeat.</summary>
    DotNetRepeatingAll,
}

/// <summary>Runs the workloads' statements through one <see cref="CoterieClient"/> for each client process, so that their checkers judge its retries.</summary>
public sealed partial class DotNetClients(SimulatedCluster cluster, ClientKind kind, string? keyspace = null)
{
    private readonly Dictionary<SimulatedProcess, CoterieClient> _clients = [];

    /// <summary>A process that restarts continues its machine's random numbers. Otherwise it would repeat the ids of its writes.</summary>
    private readonly Dictionary<string, SeededRandom> _randoms = [];

    /// <summary>Further settings of each client's connection string.</summary>
    public string Settings { get; init; } = "";

    public async Task<CqlAnswer> QueryAsync(SimulatedProcess process, CqlRequest request, TimeSpan timeout)
    {
        // Compared numbers become bound values, so that statements are prepared and routed by token.
        var values = Number().Matches(request.Statement).Select(static match => (object?)long.Parse(match.Value, CultureInfo.InvariantCulture)).ToArray();
        var options = new RequestOptions
        {
            Consistency = (Consistency)request.Consistency,
            SerialConsistency = (Consistency?)request.SerialConsistency,
            MaxStaleness = request.MaxStaleness,
            Replicas = request.Required > 0 ? request.Required : null,
            PageSize = request.PageSize > 0 ? request.PageSize : int.MaxValue,
            Timestamp = request.Timestamp,
            Timeout = timeout,
            SafeToRepeat = kind == ClientKind.DotNetRepeatingAll ? true : null,
        };
        try
        {
            var result = await Of(process).Runner.ExecuteAsync(
                CqlStatement.FromText(Number().Replace(request.Statement, "?"), values), options, request.PagingState, static (response, _) => response.ToResult(), default);
            return new CqlAnswer(CqlOutcome.Ok, "", [.. result.Rows.Select(static row => Array.ConvertAll(row, static value => value?.ToArray()))])
            {
                PagingState = result.PagingState?.ToArray(),
                Warnings = result.Warnings,
            };
        }
        catch (Exception e)
        {
            return new CqlAnswer(e switch { NotAppliedException => CqlOutcome.Unavailable, UnknownOutcomeException => CqlOutcome.Unknown, _ => CqlOutcome.Refused }, e.Message, []);
        }
    }

    /// <summary>Runs a workload's schema changes, and repeats them if they fail for now: the network loses chunks from the start.</summary>
    public void Prepare(SimulatedProcess process, Func<Task> changes, TimeSpan limit) => cluster.Simulation.Run(
        process,
        async () =>
        {
            while (true)
            {
                try
                {
                    await changes();
                    return;
                }
                catch (Exception e) when (e.IsOutage())
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(100), process.Time);
                }
            }
        },
        limit);

    public CoterieClient Of(SimulatedProcess process)
    {
        if (!_clients.TryGetValue(process, out var client))
        {
            var options = CoterieClientOptions.Parse(
                $"Contact Points={string.Join(',', cluster.CqlAddresses.Take(3))};Connection Timeout=1;{Settings}");
            (options.Logging, options.Keyspace) = (new Situations(cluster.Probes), keyspace);
            _randoms.TryAdd(process.Name, cluster.Simulation.RandomStream($"client {process.Name}"));
            _clients[process] = client = new CoterieClient(options, new ClientEnvironment(
                process.Time,
                _randoms[process.Name],
                async (address, cancel) => new ConnectionStream(await process.Network.ConnectAsync(new IPEndPoint(process.Address, 0), address, cancel))));
        }

        return client;
    }

    [GeneratedRegex(@"(?<=\b[a-z] = )\d+\b")]
    private static partial Regex Number();

    /// <summary>Counts the client's log events as situations.</summary>
    private sealed class Situations(Probes probes) : ILoggerFactory, ILogger
    {
        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            probes.Hit($"client: {eventId.Name}");

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
