using System.Net;
using Coterie.Host.Network.Tls;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Admin;

/// <summary>What the admin address answers, or a part of it, for other machines: over HTTPS where the node has a certificate.</summary>
internal sealed class RemoteServer : IAsyncDisposable
{
    private readonly WebApplication _server;

    /// <param name="address">Any of the machine's.</param>
    /// <param name="requests">Answers.</param>
    /// <param name="certificates">Null: the address speaks plain HTTP.</param>
    /// <param name="connectionsMax">At once.</param>
    /// <param name="loggers">Kestrel's.</param>
    public RemoteServer(IPEndPoint address, AdminRequests requests, NodeCertificates? certificates, int connectionsMax, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = typeof(RemoteServer).Assembly.GetName().Name });
        builder.Services.AddSingleton(loggers);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = AdminBody.DroppedBytesMax;
            kestrel.Limits.MaxConcurrentConnections = connectionsMax;
            kestrel.Listen(address, listen => certificates?.Serve(listen, takesUsers: true));
        });
        _server = builder.Build();
        _server.Run(requests.AnswerAsync);
    }

    /// <exception cref="IOException">The address cannot be bound.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _server.StartAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        using var atOnce = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _server.StopAsync(atOnce.Token);
        await _server.DisposeAsync();
    }
}
