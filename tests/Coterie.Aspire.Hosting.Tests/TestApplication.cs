using System.Data.Common;
using System.Globalization;
using System.Net;
using System.Text;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Coterie.AspireHosting.Tests;

/// <summary>A real distributed application, with Aspire's orchestrator and without its dashboard.</summary>
internal sealed class TestApplication(DistributedApplication application) : IAsyncDisposable
{
    private readonly CancellationTokenSource _maxWait = new(TimeSpan.FromMinutes(2));

    static TestApplication()
    {
        // Use environment variables, so that the processes that Aspire starts inherit the opt-out.
        foreach (var name in (string[])["ASPIRE_CLI_TELEMETRY_OPTOUT", "ASPIRE_DASHBOARD_TELEMETRY_OPTOUT", "DOTNET_CLI_TELEMETRY_OPTOUT"])
        {
            Environment.SetEnvironmentVariable(name, "true");
        }
    }

    public static IDistributedApplicationBuilder Builder(params string[] arguments)
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = arguments,
            AssemblyName = typeof(TestApplication).Assembly.FullName,
            DisableDashboard = true,
            TrustDeveloperCertificate = false,
        });
        builder.Services.AddLogging(static logging => logging.ClearProviders());
        return builder;
    }

    public static async Task<TestApplication> StartAsync(Action<IDistributedApplicationBuilder> describe)
    {
        var builder = Builder();
        describe(builder);
        var application = builder.Build();
        var started = new TestApplication(application);
        try
        {
            await application.StartAsync(started._maxWait.Token);
            return started;
        }
        catch
        {
            await started.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads a connection string as the DataStax driver does.</summary>
    public static IPEndPoint[] ContactPoints(string connectionString)
    {
        var parts = new DbConnectionStringBuilder { ConnectionString = connectionString };
        var port = int.Parse((string)parts["Port"], CultureInfo.InvariantCulture);
        return [.. ((string)parts["Contact Points"]).Split(',').Select(address => new IPEndPoint(IPAddress.Parse(address), port))];
    }

    /// <returns>The first column of each row, which is text.</returns>
    public static async Task<string[]> QueryAsync(IPEndPoint node, string statement, ConsistencyLevel level = ConsistencyLevel.Quorum)
    {
        await using var connection = await NodeClient.ConnectAsync(node, CancellationToken.None);
        return [.. (await connection.QueryAsync(statement, level, CancellationToken.None)).Rows.Select(static row => Encoding.UTF8.GetString(row[0]!.Value.Span))];
    }

    /// <summary>The addresses of a cluster's nodes. The connection string must name all that have the first one's port.</summary>
    public async Task<IPEndPoint[]> NodesAsync(string name, string? connectionString = null)
    {
        connectionString ??= await ((IResourceWithConnectionString)Resource(name)).GetConnectionStringAsync(_maxWait.Token);
        var names = application.Services.GetRequiredService<DistributedApplicationModel>().Resources.Select(static one => one.Name);
        var ready = await Task.WhenAll(names.Where(one => one.StartsWith($"{name}-node", StringComparison.Ordinal)).Select(ReadyAsync));
        var urls = ready.Select(static node => new Uri(node.Urls.Single(static url => url.Name == "cql").Url));
        var nodes = urls.Select(static url => IPEndPoint.Parse(url.Authority)).ToArray();
        Assert.Equal(nodes.Where(node => node.Port == nodes[0].Port), ContactPoints(connectionString!));
        return nodes;
    }

    /// <summary>Waits as <c>WaitFor</c> does.</summary>
    public async Task<CustomResourceSnapshot> ReadyAsync(string name) =>
        (await application.ResourceNotifications.WaitForResourceHealthyAsync(name, WaitBehavior.StopOnResourceUnavailable, _maxWait.Token)).Snapshot;

    public Task<CustomResourceSnapshot> UntilAsync(string name, string state) => UntilAsync(name, snapshot => snapshot.State?.Text == state);

    public Task<CustomResourceSnapshot> UntilAsync(string name, HealthStatus health) => UntilAsync(name, snapshot => snapshot.HealthStatus == health);

    public async Task<CustomResourceSnapshot> UntilAsync(string name, Func<CustomResourceSnapshot, bool> isSo) =>
        (await application.ResourceNotifications.WaitForResourceAsync(name, change => isSo(change.Snapshot), _maxWait.Token)).Snapshot;

    /// <summary>Runs the resource's health check now, instead of returning the status that Aspire last recorded.</summary>
    public async Task<HealthStatus> CheckAsync(string name)
    {
        var key = Resource(name).Annotations.OfType<HealthCheckAnnotation>().Single().Key;
        return (await application.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == key, _maxWait.Token)).Entries[key].Status;
    }

    public Task<ExecuteCommandResult> CommandAsync(string name, string command) => application.ResourceCommands.ExecuteCommandAsync(name, command, _maxWait.Token);

    /// <summary>Returns the first line of the resource's log that contains the text.</summary>
    public async Task<string> LogLineAsync(string name, string text) =>
        (await application.Services.GetRequiredService<ResourceLoggerService>().WatchAsync(Resource(name)).SelectMany(static lines => lines)
            .FirstAsync(line => line.Content.Contains(text, StringComparison.Ordinal), _maxWait.Token)).Content;

    public async ValueTask DisposeAsync()
    {
        await application.StopAsync();
        await application.DisposeAsync();
        _maxWait.Dispose();
    }

    private IResource Resource(string name) => application.Services.GetRequiredService<DistributedApplicationModel>().Resources.Single(resource => resource.Name == name);
}
