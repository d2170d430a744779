using Coterie.AspireHosting.Health;
using Coterie.Host.Admin;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Coterie.AspireHosting.Tests;

public sealed class VerdictTests
{
    /// <param name="nodes">One letter per node: s serving, b serving but sees a peer as down, n not ready, r recovering lost data.</param>
    [Theory]
    [InlineData("s", HealthStatus.Healthy)]
    [InlineData("sss", HealthStatus.Healthy)]
    [InlineData("ssb", HealthStatus.Degraded)]
    [InlineData("ssr", HealthStatus.Degraded)]
    [InlineData("bbn", HealthStatus.Degraded)]
    [InlineData("ssnn", HealthStatus.Unhealthy)]
    [InlineData("srn", HealthStatus.Unhealthy)]
    [InlineData("n", HealthStatus.Unhealthy)]
    public void A_cluster_is_healthy_if_all_serve_and_degraded_if_most_do(string nodes, HealthStatus expected) =>
        Assert.Equal(expected, HealthResults.OfCluster([.. nodes.Select(static node => NodeHealth.Of("node", Report(node)))]).Status);

    private static StatusReport Report(char node) =>
        new("db", "", 1, "", 1, Ready: node != 'n', 0, 0, [new PeerReport("", "", "", "", "", "", Up: node != 'b', null)]) { Incomplete = node == 'r' ? 1 : 0 };
}
