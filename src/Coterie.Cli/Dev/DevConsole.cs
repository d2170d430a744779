using System.Net;
using Coterie.Cli.Terminals;
using Coterie.WebConsole;
using Coterie.WebConsole.Lab;
using Microsoft.Extensions.Logging;

namespace Coterie.Cli.Dev;

/// <summary>The web console of a development cluster. It runs in the supervisor's process, so it survives when nodes are killed. The console starts only after
/// the cluster is ready, so that it does not delay the cluster, which keeps running if the console cannot start.</summary>
/// <param name="address">The address to listen on, or null for no console.</param>
internal sealed class DevConsole(IPEndPoint? address) : IAsyncDisposable
{
    private ILoggerFactory? _logging;
    private ConsoleServer? _server;

    public async Task StartAsync(ILabNodes nodes, Action<string> say, CancellationToken stop)
    {
        if (address is null)
        {
            return;
        }

        _logging = LoggerFactory.Create(static builder =>
            builder.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(TerminalOutput.PlainLog));
        try
        {
            _server = await ConsoleServer.StartAsync(
                address, new ConsoleCluster(nodes.Places) { NeedsLogin = nodes.Places[0].Cql.Credentials is not null },
                TimeProvider.System, _logging, nodes, stop);
            say($"console: http://{(address.Address.Equals(IPAddress.Any) ? IPAddress.Loopback : address.Address)}:{address.Port}");
        }
        catch (IOException e)
        {
            say($"no console: {e.Message}");
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The cluster was stopped before the console had started.
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _logging?.Dispose();
    }
}
