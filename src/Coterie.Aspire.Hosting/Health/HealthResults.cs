using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspireHosting.Health;

/// <summary>Derives health check results from the nodes' status replies.</summary>
internal static class HealthResults
{
    public static HealthCheckResult OfNode(NodeHealth node) =>
        node.Problem is null ? HealthCheckResult.Healthy($"{node.Name} serves clients") : HealthCheckResult.Unhealthy($"{node.Name} {node.Problem}");

    /// <summary>Healthy if a request at ALL can succeed on any node; degraded if only a majority of nodes is serving.</summary>
    public static HealthCheckResult OfCluster(IReadOnlyList<NodeHealth> nodes)
    {
        var problems = nodes.Where(static node => node.Problem is not null).Select(static node => $"{node.Name} {node.Problem}").ToList();
        var serving = nodes.Count - problems.Count;
        if (problems.Count == 0)
        {
            problems.AddRange(nodes.Where(static node => !node.SeesAll).Select(static node => $"{node.Name} does not see all others"));
        }

        var status = problems.Count == 0 ? HealthStatus.Healthy : serving > nodes.Count / 2 ? HealthStatus.Degraded : HealthStatus.Unhealthy;
        return new HealthCheckResult(status, string.Join("; ", problems.Prepend($"{serving} of {nodes.Count} nodes serve clients")));
    }
}
