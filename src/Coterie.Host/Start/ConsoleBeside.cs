using System.Net;
using System.Security.Cryptography.X509Certificates;
using Coterie.Clients.Cql;
using Coterie.Host.Configuration;
using Coterie.Host.Network;
using Coterie.Host.Network.Tls;
using Coterie.Protocol;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Host.Start;

/// <summary>Starts the web console, which is implemented in a higher layer. Disposing the result stops it.</summary>
/// <exception cref="IOException">The address cannot be bound.</exception>
public delegate Task<IAsyncDisposable> StartConsole(ConsolePlace place, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken);

/// <summary>Describes the node that hosts a console, and how to serve that console.</summary>
/// <param name="Address">The console's listening address.</param>
/// <param name="Cql">The node's CQL address.</param>
/// <param name="Admin">The node's admin address.</param>
/// <param name="NeedsLogin">True if console users must log in with a role and password, like the node's clients.</param>
public sealed record ConsolePlace(IPEndPoint Address, IPEndPoint Cql, IPEndPoint Admin, string DataDirectory, bool NeedsLogin)
{
    /// <summary>Enables HTTPS on the listener. Null for plain HTTP.</summary>
    public Action<ListenOptions>? Https { get; init; }

    /// <summary>Adds the TLS settings for connecting to nodes. Called per connection, because certificates can be renewed.</summary>
    public Func<CqlServer, CqlServer> Secured { get; init; } = static server => server;
}

/// <summary>Runs the web console in a node process, if enabled. The console starts only once the node serves clients, so as not to delay that, and stays up
/// while the node replaces a damaged store. If the console cannot start, the error is logged and the node keeps running.</summary>
internal sealed partial class ConsoleBeside(StartConsole start, HostOptions options, ILoggerFactory logging) : IAsyncDisposable
{
    private readonly ILogger _log = logging.CreateLogger<ConsoleBeside>();
    private IAsyncDisposable? _console;

    public async Task StartAsync(CancellationToken stop)
    {
        if (options.ConsoleAddress is not { } address || _console is not null)
        {
            return;
        }

        try
        {
            var place = PlaceOf(address);
            _console = await start(place, TimeProvider.System, logging, stop);
            LogConsole(place.Https is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps, address);
        }
        catch (IOException e)
        {
            LogNoConsole(address, e.Message);
        }
    }

    public ValueTask DisposeAsync() => _console?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Where this machine reaches the node. Prefers the advertised address, which the node's certificate may name.</summary>
    internal static IPEndPoint LocalCql(HostOptions options)
    {
        var (advertised, listening) = (options.CqlAddress, options.CqlListening ?? options.CqlAddress);
        if (!listening.IsWildcard())
        {
            return listening;
        }

        return new IPEndPoint(LocalAddress.IsOnMachine(advertised) ? advertised.Address : IPAddress.Loopback, listening.Port);
    }

    private ConsolePlace PlaceOf(IPEndPoint address)
    {
        var place = new ConsolePlace(address, LocalCql(options), options.AdminAddress, options.DataDirectory, options.NeedsLogin);
        if (options.Tls.Files is not { } files)
        {
            return place;
        }

        // No logger, because the node already logs events about these certificates.
        var certificates = new NodeCertificates(files, TimeProvider.System, NullLogger.Instance);
        return place with
        {
            Https = IPAddress.IsLoopback(address.Address) ? null : listen => certificates.Serve(listen),
            Secured = options.Tls.Clients == ClientTls.Off ? place.Secured : server => Secured(server, certificates.Current),
        };
    }

    /// <summary>Also accepts the host names of this node's own certificate, which need not name the node's IP address.</summary>
    private static CqlServer Secured(CqlServer server, NodeCertificates.Loaded loaded)
    {
        var own = loaded.Own.TargetCertificate;

        // A wildcard is not a host name, so any label stands in for it.
        var names = own.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(static all => all.EnumerateDnsNames())
            .Select(static name => name.Replace('*', 'x'));
        var address = new NamedEndPoint(server.Address, [.. NamedEndPoint.HostsOf(server.Address), .. names]);
        return server with { Address = address, Trust = loaded.Trust, Certificate = own };
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The console is at {Scheme}://{Address}")]
    private partial void LogConsole(string scheme, IPEndPoint address);

    [LoggerMessage(Level = LogLevel.Error, Message = "There is no console at {Address}: {Reason}")]
    private partial void LogNoConsole(IPEndPoint address, string reason);
}
