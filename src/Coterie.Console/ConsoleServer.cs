using System.Net;
using Coterie.Clients.Cql;
using Coterie.Host.Network;
using Coterie.WebConsole.Access;
using Coterie.WebConsole.Api;
using Coterie.WebConsole.Cluster;
using Coterie.WebConsole.Components;
using Coterie.WebConsole.Guides;
using Coterie.WebConsole.Http;
using Coterie.WebConsole.Lab;
using Coterie.WebConsole.Query;
using Coterie.WebConsole.Quorum;
using Coterie.WebConsole.Quorum.Trial;
using Coterie.WebConsole.Repair;
using Coterie.WebConsole.Schema;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coterie.WebConsole;

/// <summary>
/// The web console: pages and an HTTP API on one address, for local users or users with a role of the cluster. It runs alongside a node or
/// a development cluster, and a failure in it does not affect them.
/// </summary>
/// <remarks>
/// Built from the empty host, since the default ones read settings files from the working directory and environment variables meant for
/// other programs. Nothing is stored on disk: the data protection keys live as long as the process.
/// </remarks>
public sealed class ConsoleServer : IAsyncDisposable
{
    public const int Port = 9080;

    private const int ConnectionsMax = 100;

    /// <summary>
    /// The limit of a request's body, and of a page's message. An input event has the longest statement twice, in JSON, at up to six bytes
    /// for each character. A larger message would close the page's connection.
    /// </summary>
    private const int MessageBytesMax = 16 * QueryLimits.StatementLengthMax;

    /// <summary>The request line limit. It exceeds the query string limit, so that an overlong query reaches the console, which explains the refusal.</summary>
    private const int RequestLineBytesMax = 4 * RequestGuard.QueryLengthMax;
    private const int CircuitsKeptMax = 20;

    private static readonly TimeSpan CircuitKept = TimeSpan.FromMinutes(1);

    private readonly WebApplication _application;
    private readonly LabService? _lab;
    private readonly ClusterWatch _watch;
    private readonly WarmUpRequest _firstPage = new();

    private ConsoleServer(IPEndPoint address, ConsoleCluster cluster, TimeProvider time, ILoggerFactory loggers, ILabNodes? lab, Action<ListenOptions>? https)
    {
        _lab = lab is null ? null : new LabService(lab, time);
        _watch = new ClusterWatch(cluster, time);
        _application = Build(address, cluster, time, loggers, lab, _lab, _watch, https);
    }

    /// <summary>The listening address.</summary>
    public IPEndPoint Address { get; private set; } = new(IPAddress.None, 0);

    /// <param name="lab">Null to omit the lab's page and API.</param>
    /// <param name="https">Configures HTTPS; null for plain HTTP.</param>
    /// <exception cref="IOException">The address cannot be bound.</exception>
    public static async Task<ConsoleServer> StartAsync(
        IPEndPoint address, ConsoleCluster cluster, TimeProvider time, ILoggerFactory loggers, ILabNodes? lab, CancellationToken cancellationToken, Action<ListenOptions>? https = null)
    {
        var server = new ConsoleServer(address, cluster, time, loggers, lab, https);
        try
        {
            await server._application.StartAsync(cancellationToken);
        }
        catch
        {
            await server._firstPage.DisposeAsync();
            await server._application.DisposeAsync();
            await server.EndLoopsAsync();
            throw;
        }

        var bound = server._application.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single();
        server.Address = new IPEndPoint(address.Address, new Uri(bound).Port);
        var local = IsWildcard(address) ? new IPEndPoint(IPAddress.Loopback, server.Address.Port) : server.Address;
        server._firstPage.Ask(local, https is null ? null : cluster.Secured(new CqlServer(server.Address)).Trust);
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        await _firstPage.DisposeAsync();

        // Open pages never close their connections, so do not wait for them.
        using var atOnce = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        await _application.StopAsync(atOnce.Token);
        await _application.DisposeAsync();
        await EndLoopsAsync();
    }

    private static bool IsWildcard(IPEndPoint address) =>
        address.Address.Equals(IPAddress.Any) || address.Address.Equals(IPAddress.IPv6Any);

    private async Task EndLoopsAsync()
    {
        await _watch.DisposeAsync();
        await (_lab?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private static WebApplication Build(
        IPEndPoint address, ConsoleCluster cluster, TimeProvider time, ILoggerFactory loggers, ILabNodes? nodes, LabService? lab, ClusterWatch watch, Action<ListenOptions>? https)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = typeof(ConsoleServer).Assembly.GetName().Name });
        builder.WebHost.UseKestrelCore().UseSockets(static sockets => sockets.CreateBoundListenSocket = TcpKeepAlive.Bind);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = ConnectionsMax;
            kestrel.Limits.MaxConcurrentUpgradedConnections = ConnectionsMax;
            kestrel.Limits.MaxRequestBodySize = MessageBytesMax;
            kestrel.Limits.MaxRequestLineSize = RequestLineBytesMax;
            kestrel.Listen(address, https ?? (static _ => { }));
        });
        builder.Services.AddSingleton<ILoggerFactory>(new QuietLoggerFactory(loggers));
        builder.Services.AddSingleton(time);
        builder.Services.AddSingleton(cluster);
        builder.Services.AddSingleton<Predictions>();
        builder.Services.AddSingleton<TrialService>();
        builder.Services.AddSingleton<ReplicaStatuses>();
        builder.Services.AddSingleton<FirstNode>();
        builder.Services.AddScoped(_ => new Visitor(cluster));
        builder.Services.AddScoped<ClusterQueries>();
        builder.Services.AddScoped<ClusterSchema>();
        builder.Services.AddScoped<IKeyLocator, KeyLocator>();
        builder.Services.AddScoped<ITrialService, VisitorTrials>();
        builder.Services.AddScoped<IReplicaTrees, ReplicaTrees>();
        builder.Services.AddSingleton<PageToken>();
        builder.Services.AddSingleton<ApiDescription>();
        builder.Services.AddSingleton<IClusterWatch>(watch);
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddRoutingCore();
        builder.Services.AddAntiforgery();
        builder.Services.AddRazorComponents().AddInteractiveServerComponents(circuits =>
        {
            circuits.DisconnectedCircuitMaxRetained = CircuitsKeptMax;
            circuits.DisconnectedCircuitRetentionPeriod = CircuitKept;
        }).AddHubOptions(hub => hub.MaximumReceiveMessageSize = MessageBytesMax);
        if (cluster.NeedsLogin)
        {
            builder.Services.AddSingleton<Sessions>();
            builder.Services.AddScoped<CircuitHandler, VisitorCircuit>();
        }

        if (nodes is not null && lab is not null)
        {
            builder.Services.AddSingleton(nodes);
            builder.Services.AddSingleton<IRepairLab>(services =>
            {
                var itself = new Visitor(cluster, nodes.Places[0].Cql.Credentials);
                var queries = new ClusterQueries(cluster, services.GetRequiredService<FirstNode>(), itself, time);
                return new RepairLab(
                    nodes,
                    queries,
                    new ReplicaTrees(cluster, services.GetRequiredService<ReplicaStatuses>(), itself, time),
                    new KeyLocator(cluster, new ClusterSchema(cluster, queries, time), queries, itself, time),
                    time);
            });
            builder.Services.AddSingleton<ILabService>(lab);
        }

        var application = builder.Build();
        application.UseWhen(static context => HttpMethods.IsGet(context.Request.Method), static pages => pages.UseStatusCodePagesWithReExecute("/no-page/{0}"));
        application.Use(next => new RequestGuard(next, takesNames: cluster.NeedsLogin, takesAnyPort: IsWildcard(address)).InvokeAsync);
        if (cluster.NeedsLogin)
        {
            application.Use(next => new SessionGate(next, application.Services.GetRequiredService<Sessions>()).InvokeAsync);
        }

        if (cluster.IsDeployed)
        {
            // With a query, the root is a link to a setting of the Quorum page.
            application.MapWhen(
                static context => context.Request is { Path.Value: "/", QueryString.HasValue: false, Method: "GET" },
                static root => root.Run(static context => Results.LocalRedirect("/cluster").ExecuteAsync(context)));
        }

        application.UseRouting();
        application.UseAntiforgery();
        EmbeddedAssets.Map(application);
        GuideFiles.MapDrawings(application);
        ConsoleApi.Map(application, lab);
        if (cluster.NeedsLogin)
        {
            LoginRoutes.Map(application, application.Services.GetRequiredService<Sessions>());
        }

        application.MapRazorComponents<App>().AddInteractiveServerRenderMode(static options =>
        {
            // Compression gains nothing over loopback, and would expose secrets to length side channels.
            options.DisableWebSocketCompression = true;
        });
        return application;
    }
}
