using System.Net;
using Aspire.Hosting.ApplicationModel;
using Coterie.Host.Admin;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspireHosting.Health;

/// <summary>Health checks for a cluster and its nodes. Each check queries the nodes' admin addresses.</summary>
internal sealed class ClusterHealth(CoterieResource cluster) : IDisposable
{
    private readonly AdminClient _admin = new();

    /// <summary>The nodes' admin addresses, in node order. Empty until addresses are assigned.</summary>
    public IReadOnlyList<IPEndPoint> AdminAddresses { get; set; } = [];

    public static string KeyOf(IResource resource) => $"{resource.Name}_check";

    public IHealthCheck CheckOf(IResource resource) => new Check(this, resource);

    public Task<NodeHealth[]> AskAllAsync(CancellationToken cancellationToken) => Task.WhenAll(cluster.Nodes.Select(node => AskAsync(node, cancellationToken)));

    public void Dispose() => _admin.Dispose();

    private async Task<NodeHealth> AskAsync(NodeResource node, CancellationToken cancellationToken)
    {
        if (AdminAddresses.Count == 0)
        {
            return new NodeHealth(node.Name, "has not started");
        }

        try
        {
            return NodeHealth.Of(node.Name, await _admin.GetAsync(AdminAddresses[node.Index], "/api/status", AdminJson.Default.StatusReport, cancellationToken));
        }
        catch (IOException)
        {
            return new NodeHealth(node.Name, "does not answer");
        }
    }

    private sealed class Check(ClusterHealth health, IResource resource) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) => resource is NodeResource node
            ? HealthResults.OfNode(await health.AskAsync(node, cancellationToken))
            : HealthResults.OfCluster(await health.AskAllAsync(cancellationToken));
    }
}
