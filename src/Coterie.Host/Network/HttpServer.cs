using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Network;

/// <summary>HTTP or HTTPS on one address, which other machines may reach.</summary>
internal sealed class HttpServer : IAsyncDisposable
{
    private readonly WebApplication _server;

    /// <param name="address">Any of the machine's.</param>
    /// <param name="secure">Turns TLS on, if the address is to have it.</param>
    /// <param name="connectionsMax">At once.</param>
    /// <param name="loggers">Kestrel's.</param>
    public HttpServer(IPEndPoint address, RequestDelegate answer, Action<ListenOptions> secure, long bodyBytesMax, int connectionsMax, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = typeof(HttpServer).Assembly.GetName().Name });
        builder.Services.AddSingleton(loggers);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = bodyBytesMax;
            kestrel.Limits.MaxConcurrentConnections = connectionsMax;
            kestrel.Listen(address, secure);
        });
        _server = builder.Build();
        _server.Run(answer);
    }

    /// <exception cref="IOException">The address cannot be bound.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _server.StartAsync(cancellationToken);

    /// <summary>Takes no more requests, and waits for so long for those in flight.</summary>
    public async Task StopAsync(TimeSpan patience)
    {
        using var late = new CancellationTokenSource(patience);
        await _server.StopAsync(late.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(TimeSpan.FromSeconds(1));
        await _server.DisposeAsync();
    }
}
