using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Coterie.Host.Admin;
using Coterie.Host.Admin.History;
using Coterie.Host.Admin.Partitions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coterie.WebConsole.Tests.Cluster;

/// <summary>A fake admin API of a node on a real socket, with responses that the test sets.</summary>
internal sealed class FakeAdmin : IAsyncDisposable
{
    private readonly WebApplication _application;
    private readonly ConcurrentQueue<string> _asked = [];

    private FakeAdmin(WebApplication application) => _application = application;

    public IPEndPoint Address { get; private set; } = new(IPAddress.None, 0);

    public StatusReport Status { get; set; } = FakeSnapshots.Status(1, 1);

    /// <summary>The status of each peer that this node can forward requests to, by id. If empty, the node acts like one of an earlier version.</summary>
    public Dictionary<string, StatusReport> Peers { get; } = [];

    public string Metrics { get; set; } = Counted(1);

    public PartitionsReport Partitions { get; set; } = new([], [], []);

    public HistoryReport History { get; set; } = new(10, []);

    /// <summary>The HTTP status of history requests. An error simulates a node of an earlier version.</summary>
    public int HistoryStatus { get; set; } = StatusCodes.Status200OK;

    public static string Counted(int requests) => $"# TYPE coterie_cql_requests_total counter\ncoterie_cql_requests_total {requests}\n";

    public int Asked(string path) => _asked.Count(one => one == path);

    public static async Task<FakeAdmin> StartAsync(CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var application = builder.Build();
        var admin = new FakeAdmin(application);
        application.Run(admin.AnswerAsync);
        await application.StartAsync(cancellationToken);
        admin.Address = new IPEndPoint(IPAddress.Loopback, new Uri(application.Urls.Single()).Port);
        return admin;
    }

    public async ValueTask DisposeAsync() => await _application.DisposeAsync();

    private Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        _asked.Enqueue(path);
        var status = Status;
        if (path.Split('/', 4) is ["", "nodes", var peer, var rest])
        {
            if (!Peers.TryGetValue(peer, out var known))
            {
                context.Response.StatusCode = StatusCodes.Status404NotFound;
                return context.Response.WriteAsync("Available paths: /api/status\n");
            }

            (status, path) = (known, $"/{rest}");
        }

        context.Response.StatusCode = path == HistoryReport.Path ? HistoryStatus : StatusCodes.Status200OK;
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(path switch
        {
            "/api/status" => JsonSerializer.Serialize(status, AdminJson.Default.StatusReport),
            "/api/ring" => JsonSerializer.Serialize(FakeSnapshots.Ring(1), AdminJson.Default.RingReport),
            "/api/partitions" => JsonSerializer.Serialize(Partitions, PartitionsJson.Default.PartitionsReport),
            HistoryReport.Path => JsonSerializer.Serialize(History, HistoryJson.Default.HistoryReport),
            _ => Metrics,
        });
    }
}
