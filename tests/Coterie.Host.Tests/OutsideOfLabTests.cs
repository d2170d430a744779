using System.Net;
using System.Text.Json.Serialization.Metadata;
using Coterie.Host.Admin;

namespace Coterie.Host.Tests;

/// <summary>Tests that the lab's fault-injection endpoints are refused unless <c>Lab:Enabled</c> is set.</summary>
public sealed class OutsideOfLabTests
{
    [Fact]
    public Task Injecting_replica_divergence_is_refused_outside_a_lab() =>
        RefusedAsync("/lab/diverge", new DivergeRequest("shop", "cart", "a", "b", "c"), RepairJson.Default.DivergeRequest, RepairJson.Default.DivergeAnswer);

    [Fact]
    public Task A_node_is_not_cut_off_outside_of_a_lab() =>
        RefusedAsync("/lab/cable", new CableState(Out: true), RepairJson.Default.CableState, RepairJson.Default.CableState);

    [Fact]
    public Task The_link_to_other_data_centres_is_not_cut_outside_of_a_lab() =>
        RefusedAsync("/lab/link", new LinkState(Out: true, 0), RepairJson.Default.LinkState, RepairJson.Default.LinkState);

    [Theory]
    [InlineData("/lab/disk")]
    [InlineData("/lab/clock")]
    public Task A_slow_disk_and_a_wrong_clock_are_refused_outside_a_lab(string path) =>
        RefusedAsync(path, new FaultSize(Seconds: 3), RepairJson.Default.FaultSize, RepairJson.Default.FaultSize);

    private static async Task RefusedAsync<TRequest, TReply>(string path, TRequest request, JsonTypeInfo<TRequest> requestType, JsonTypeInfo<TReply> replyType)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = await PatientCluster.StartAsync();
        using var client = new AdminClient(TimeSpan.FromSeconds(30));

        var refusal = await Assert.ThrowsAsync<AdminRefusedException>(() => client.PostAsync(cluster.Nodes[0].AdminAddress, path, request, requestType, replyType, cancel));

        Assert.Equal((int)HttpStatusCode.Forbidden, refusal.Status);
        Assert.Contains("Lab:Enabled", refusal.Reason, StringComparison.Ordinal);
    }
}
