using System.Net;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Coterie.AspireHosting.Health;
using Coterie.Clients.Cql;
using Coterie.Testing;
using Coterie.WebConsole;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coterie.AspireHosting.Running;

/// <summary>Runs one cluster in the app host: starts its nodes and console, and stops them after the resources that use them.</summary>
internal sealed class ClusterRunner(
    CoterieResource resource,
    IServiceProvider services,
    IDistributedApplicationEventing eventing,
    ResourceNotificationService notifications,
    ResourceLoggerService logs,
    ILogger<ClusterRunner> hostLog) : IHostedLifecycleService, IAsyncDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger _log = logs.GetLogger(resource);
    private Task _life = Task.CompletedTask;
    private CoterieCluster? _cluster;
    private NodeRunner[] _nodes = [];
    private ConsoleServer? _console;
    private volatile bool _isUp;

    public ClusterHealth Health { get; } = new(resource);

    public static ClusterRunner Of(CoterieResource resource, IServiceProvider services) => services.GetRequiredKeyedService<ClusterRunner>(resource);

    /// <summary>Starts the cluster in the background, so that other resources can start meanwhile.</summary>
    public void Begin() => _life = Task.Run(RunAsync);

    /// <summary>Applies a dashboard command to a node.</summary>
    /// <exception cref="InvalidOperationException">The cluster is not running.</exception>
    public async Task ChangeAsync(NodeResource node, Func<NodeRunner, CancellationToken, Task> change, CancellationToken cancellationToken)
    {
        if (!_isUp)
        {
            throw new InvalidOperationException($"The cluster '{resource.Name}' does not run; see its state and its log");
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        await change(_nodes[node.Index], either.Token);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops the cluster. Aspire calls this after it has stopped the programs that might still write to the cluster.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _life;
    }

    public async ValueTask DisposeAsync()
    {
        await StoppedAsync(CancellationToken.None);
        Health.Dispose();
    }

    private async Task RunAsync()
    {
        var end = KnownResourceStates.Exited;
        try
        {
            await StartClusterAsync(_stop.Token);
            await new HealthWatch(resource, Health, notifications).RunAsync(_stop.Token);
        }
        catch (Exception e) when (_stop.IsCancellationRequested)
        {
            resource.LocalConnectionString.Fail(e);
        }
        catch (Exception e)
        {
            end = KnownResourceStates.FailedToStart;
            resource.LocalConnectionString.Fail(e);
            _log.DidNotStart(resource.Name, e.Message);

            // Also write to the host's log, because a test has no dashboard.
            hostLog.DidNotStart(resource.Name, e.Message);
        }

        try
        {
            await EndClusterAsync();
        }
        finally
        {
            await notifications.PublishUpdateAsync(resource, snapshot => snapshot with { State = end, StopTimeStamp = DateTime.UtcNow, Urls = [] });
        }
    }

    private async Task StartClusterAsync(CancellationToken stop)
    {
        await eventing.PublishAsync(new BeforeResourceStartedEvent(resource, services), stop);
        await notifications.PublishUpdateAsync(resource, static snapshot => snapshot with { State = KnownResourceStates.Starting, StartTimeStamp = DateTime.UtcNow });
        var cluster = _cluster = Create();
        _nodes = [.. resource.Nodes.Select(node => new NodeRunner(node, cluster.Nodes[node.Index], notifications, logs.GetLogger(node)))];
        Health.AdminAddresses = [.. cluster.Nodes.Select(static node => node.AdminAddress)];
        resource.LocalConnectionString.Set(cluster.ContactPoints);
        await eventing.PublishAsync(new ConnectionStringAvailableEvent(resource, services), stop);

        await StartNodesAsync(stop);
        await cluster.WaitUntilSettledAsync(stop);
        foreach (var file in resource.InitScripts)
        {
            try
            {
                await cluster.ExecuteScriptAsync(await File.ReadAllTextAsync(file, stop), stop);
            }
            catch (CqlErrorException e)
            {
                throw new InvalidOperationException($"{file}, {e.Message}", e);
            }
            _log.RanScript(file);
        }

        var places = new ConsoleCluster([.. resource.Nodes.Zip(cluster.Nodes, static (row, node) => new ConsoleNode(row.Name, node.ContactPoint, node.AdminAddress))]);
        _console = await ConsoleServer.StartAsync(new IPEndPoint(IPAddress.Loopback, 0), places, TimeProvider.System, new ResourceLogs(_log, LogLevel.Warning), lab: null, stop);
        var link = new UrlSnapshot("console", $"http://{_console.Address}", IsInternal: false) { DisplayProperties = new("Console") };

        _isUp = true;
        _log.Ready(LocalConnectionString.Of(cluster.ContactPoints));
        await notifications.PublishUpdateAsync(resource, snapshot => snapshot with { State = KnownResourceStates.Running, Urls = [link, .. snapshot.Urls] });
    }

    private CoterieCluster Create()
    {
        if (resource.DataDirectory is { } directory)
        {
            PersistentData.EnsureFits(directory, resource.Nodes.Count);
        }

        // An app host starts all its programs at once. On so busy a machine, the first statements of an init script can take seconds.
        var settings = new Dictionary<string, string> { ["ClusterName"] = resource.Name, ["Timeouts:Write"] = "20s", ["Timeouts:Read"] = "20s", ["Timeouts:Range"] = "20s" };
        return new CoterieCluster(
            new CoterieClusterOptions { Nodes = resource.Nodes.Count, Settings = settings },
            resource.DataDirectory,
            index => new ResourceLogs(logs.GetLogger(resource.Nodes[index]), LogLevel.Information));
    }

    private async Task StartNodesAsync(CancellationToken stop)
    {
        using var maxWait = CancellationTokenSource.CreateLinkedTokenSource(stop);
        maxWait.CancelAfter(MaxWait);
        try
        {
            await Task.WhenAll(_nodes.Select(async node =>
            {
                try
                {
                    await node.StartAsync(maxWait.Token);
                }
                catch
                {
                    // This node failed to start. Cancel the start of the other nodes, which would otherwise wait for it.
                    await maxWait.CancelAsync();
                    throw;
                }
            }));
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw new TimeoutException($"The nodes were not ready within {MaxWait.TotalSeconds} s; their logs say why", e);
        }
    }

    private async Task EndClusterAsync()
    {
        _isUp = false;
        await using (_cluster)
        {
            await (_console?.DisposeAsync() ?? ValueTask.CompletedTask);
            await Task.WhenAll(_nodes.Select(static node => node.StopAsync()));
        }
    }
}
