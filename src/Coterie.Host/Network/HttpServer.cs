using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network;

/// <summary>An HTTP or HTTPS server on one address, which may be reachable from other machines.</summary>
internal sealed class HttpServer : IAsyncDisposable
{
    private readonly WebApplication _server;

    /// <param name="secure">Enables TLS if the address needs it.</param>
    /// <param name="sharesPort">True if the address is a wildcard, and a loopback server has the same port.</param>
    public HttpServer(
        IPEndPoint address, RequestDelegate answer, Action<ListenOptions> secure, long bodyBytesMax, int connectionsMax,
        ILoggerFactory loggers, bool sharesPort = false)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = typeof(HttpServer).Assembly.GetName().Name });
        builder.Services.AddSingleton(loggers);
        builder.WebHost.UseKestrelCore()
            .UseSockets(sockets => sockets.CreateBoundListenSocket = sharesPort ? Wildcard.BindSharingPort : TcpKeepAlive.Bind);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = bodyBytesMax;
            kestrel.Limits.MaxConcurrentConnections = connectionsMax;
            kestrel.Listen(address, secure);
        });
        _server = builder.Build();
        _server.Run(context =>
        {
            context.Connection.RemoteIpAddress = context.Connection.RemoteIpAddress?.Unmapped();
            return answer(context);
        });
    }

    /// <exception cref="IOException">The address cannot be bound.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _server.StartAsync(cancellationToken);

    /// <summary>Stops accepting requests, and waits up to the timeout for those in flight.</summary>
    public async Task StopAsync(TimeSpan maxWait)
    {
        using var late = new CancellationTokenSource(maxWait);
        await _server.StopAsync(late.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(TimeSpan.FromSeconds(1));
        await _server.DisposeAsync();
    }
}
