using System.Net;
using Coterie.Host.Network;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coterie.Host.Admin;

/// <summary>The HTTP/1.1 server for the local admin address.</summary>
/// <remarks>Kestrel is used without the ASP.NET Core host: a few fixed routes need no dependency injection, and the node starts sooner.</remarks>
internal sealed class AdminServer : IAsyncDisposable
{
    private readonly KestrelServer _server;
    private readonly Application _application;

    /// <param name="address">A loopback address.</param>
    /// <param name="sharesPort">True if the remote admin address is a wildcard with the same port.</param>
    public AdminServer(IPEndPoint address, AdminRequests requests, int connectionsMax, ILoggerFactory loggers, bool sharesPort = false)
    {
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Limits.MaxRequestBodySize = AdminBody.DroppedBytesMax;
        options.Limits.MaxConcurrentConnections = connectionsMax;
        options.Listen(address);
        var transport = new SocketTransportOptions
        {
            IOQueueCount = 1,
            CreateBoundListenSocket = sharesPort ? Wildcard.BindSharingPort : TcpKeepAlive.Bind,
        };
        var sockets = new SocketTransportFactory(Options.Create(transport), loggers);
        _server = new KestrelServer(Options.Create(options), sockets, loggers);
        _application = new Application(requests);
    }

    /// <exception cref="IOException">The address cannot be bound.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _server.StartAsync(_application, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        using var atOnce = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _server.StopAsync(atOnce.Token);
        _server.Dispose();
    }

    private sealed class Application(AdminRequests requests) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

        public void DisposeContext(HttpContext context, Exception? exception)
        {
        }

        public Task ProcessRequestAsync(HttpContext context) => requests.AnswerAsync(context);
    }
}
