using System.Net;
using Coterie.Host.Admin;

namespace Coterie.Host.Tests;

/// <summary>Tests that a node forwards admin requests to peers whose admin addresses are reachable only locally.</summary>
public sealed class PeerQuestionTests(AdminHttpTests.SharedCluster shared) : IClassFixture<AdminHttpTests.SharedCluster>, IDisposable
{
    private readonly AdminClient _client = new(TimeSpan.FromSeconds(30));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IPEndPoint Contact => shared.Cluster.Nodes[0].AdminAddress;

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Any_node_answers_for_all_whatever_their_admin_addresses_are()
    {
        foreach (var peer in await PeersAsync(_client, Contact))
        {
            var status = await _client.GetAsync(new AdminTarget(Contact, peer), "/api/status", AdminJson.Default.StatusReport, Cancel);
            Assert.Equal(peer.Id, status.Node);

            var last = default(RepairProgress);
            await new NodeRepair(_client, TimeProvider.System).RunAsync(new AdminTarget(Contact, peer), new RepairRequest("shop", "cart"), progress => last = progress, Cancel);
            Assert.True(last!.Done);
        }
    }

    [Fact]
    public async Task A_peers_refusal_is_relayed_and_local_only_requests_are_not_forwarded()
    {
        var peer = (await PeersAsync(_client, Contact))[1];
        var seen = await Assert.ThrowsAsync<AdminRefusedException>(() => _client.PostAsync(
            new AdminTarget(Contact, peer), "/accept-loss", new AcceptLossRequest(peer.Id), RepairJson.Default.AcceptLossRequest, RepairJson.Default.AcceptLossAnswer, Cancel));
        Assert.Equal((409, $"{peer.Id} is this node, and it is running"), (seen.Status, seen.Reason));

        var cut = await Assert.ThrowsAsync<AdminRefusedException>(() => _client.PostAsync(
            new AdminTarget(Contact, peer), "/lab/cable", new CableState(true), RepairJson.Default.CableState, RepairJson.Default.CableState, Cancel));
        Assert.Equal(403, cut.Status);
    }

    [Fact]
    public async Task An_unresponsive_peer_is_named_in_the_error()
    {
        await using var cluster = await PatientCluster.StartAsync(2);
        var contact = cluster.Nodes[0].AdminAddress;
        var gone = (await PeersAsync(_client, contact)).Single(peer => peer.CqlAddress == $"{cluster.Nodes[1].ContactPoint}");
        await cluster.Nodes[1].KillAsync();

        var silence = await Assert.ThrowsAsync<IOException>(() => _client.GetAsync(new AdminTarget(contact, gone), "/api/status", AdminJson.Default.StatusReport, Cancel));

        Assert.StartsWith(gone.CqlAddress, silence.Message, StringComparison.Ordinal);
    }

    /// <summary>Returns all nodes, each with the contact node's admin address, as if they ran on three machines.</summary>
    private static async Task<IReadOnlyList<PeerReport>> PeersAsync(AdminClient client, IPEndPoint contact) =>
        [.. (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, Cancel)).Nodes.Select(peer => peer with { AdminAddress = $"{contact}" })];
}
