using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Coterie.Clients.Cql;
using Coterie.Clients.Nodes;
using Coterie.Testing;
using static Coterie.Clients.Tests.Database;

namespace Coterie.Clients.Tests;

/// <summary>
/// Tests which addresses the client uses. A table of routes replaces its network, so that any address can lead to any node, or to none.
/// </summary>
public sealed class AddressTests(AddressTests.Clusters clusters) : IClassFixture<AddressTests.Clusters>
{
    private static readonly IPEndPoint[] Outside = [.. Enumerable.Range(1, 3).Select(static i => IPEndPoint.Parse($"192.0.2.{i}:9042"))];

    private readonly IReadOnlyList<IPEndPoint> _own = clusters.Own.ContactPoints;
    private readonly IPEndPoint _foreign = clusters.Foreign.ContactPoints[0];
    private readonly ConcurrentBag<Stream> _streams = [];
    private volatile Dictionary<IPEndPoint, IPEndPoint> _routes = [];
    private volatile IPAddress _resolved = Outside[0].Address;

    [Fact]
    public async Task A_forwarded_port_is_enough_and_another_cluster_at_an_advertised_address_is_not_used()
    {
        _routes = new() { [Outside[0]] = _own[0], [_own[0]] = _foreign, [_own[1]] = _foreign };
        await using var db = Connect();
        Assert.Equal([Outside[0]], await ConnectedAsync(db));
        Assert.Contains(db.Runner.Topology.Nodes, static node => $"{node.Problem}".Contains("another cluster", StringComparison.Ordinal));

        Reroute(new() { [_own[1]] = _foreign });
        await Assert.ThrowsAsync<NotAppliedException>(() => db.ExecuteAsync($"SELECT key FROM system.local", Cancel));
    }

    [Fact]
    public async Task A_forwarded_port_stays_in_use_when_another_node_describes_the_cluster()
    {
        _routes = new() { [Outside[0]] = _own[0], [_own[1]] = _own[1] };
        await using var db = Connect();
        await ConnectedAsync(db);
        db.Runner.Topology.Nodes.Single(static node => node.Address.Equals(Outside[0])).Avoid();
        Assert.Equal([Outside[0], _own[1]], await ConnectedAsync(db));
    }

    [Fact]
    public async Task The_address_map_leads_to_all_nodes_or_to_one()
    {
        _routes = Outside.Zip(_own).ToDictionary();
        await using var mapped = Connect($"Address Map={_own[1]} = {Outside[1]}, *={Outside[2]}");
        Assert.Equal([.. Outside], await ConnectedAsync(mapped));

        await using var single = Connect($"Address Map=*=db.test:9042, {_own[1]}=unknown.test");
        await ConnectedAsync(single);
        Assert.Equal([(Outside[0], true)], single.Nodes);
    }

    [Fact]
    public async Task The_contact_point_is_resolved_again_when_all_addresses_are_gone()
    {
        _routes = new() { [Outside[0]] = _own[0], [_own[1]] = _own[1], [_own[2]] = _own[2] };
        await using var db = Connect();
        await ConnectedAsync(db);

        _resolved = Outside[1].Address;
        Reroute(new() { [Outside[0]] = _foreign, [Outside[1]] = _own[2] });
        Assert.Equal([Outside[1]], await ConnectedAsync(db));

        // A cluster that is created anew at the contact point has other host ids.
        Reroute(new() { [Outside[1]] = _foreign });
        await ConnectedAsync(db);
        Assert.Equal([(Outside[1], true)], db.Nodes);
    }

    [Theory]
    [InlineData("Address Map=10.0.0.1", "FROM=TO")]
    [InlineData("Address Map=10.0.0.1=19042", "HOST:PORT")]
    [InlineData("Address Map=10.0.0.1=db:99999", "HOST:PORT")]
    [InlineData("Address Map=db:7000=localhost", "without a port")]
    [InlineData("Address Map=db=a,DB=b", "same key")]
    [InlineData("TLS Host=db:9042", "without a port")]
    public void A_bad_setting_is_refused(string setting, string problem) =>
        Assert.Contains(problem, Assert.Throws<ArgumentException>(() => Connect(setting)).Message, StringComparison.Ordinal);

    /// <summary>Reads the cluster's description, tries each node, and returns the addresses that are in use.</summary>
    private static async Task<HashSet<IPEndPoint>> ConnectedAsync(CoterieClient db)
    {
        await db.ExecuteAsync($"SELECT key FROM system.local", Cancel);
        await db.Runner.Topology.DiscoverAsync();
        await Task.WhenAll(db.Runner.Topology.Nodes.Select(static node => node.ConnectAsync()));
        return [.. db.Nodes.Where(static node => node.IsConnected).Select(static node => node.Address)];
    }

    private CoterieClient Connect(string settings = "") => new(
        Patient($"Contact Points=db.test;{settings}"),
        new ClientEnvironment(TimeProvider.System, Random.Shared, OpenAsync)
        {
            LookUpAsync = (host, _) => host == "db.test" ? Task.FromResult<IPAddress[]>([_resolved]) : throw new SocketException(),
        });

    private async Task<Stream> OpenAsync(IPEndPoint address, CancellationToken cancel)
    {
        var stream = await new CqlServer(_routes.GetValueOrDefault(address) ?? throw new IOException("No route")).OpenAsync(cancel);
        _streams.Add(stream);
        return stream;
    }

    private void Reroute(Dictionary<IPEndPoint, IPEndPoint> routes)
    {
        var open = _streams.ToList();
        _routes = routes;
        open.ForEach(static stream => stream.Dispose());
    }

    /// <summary>Two clusters with the same name.</summary>
    public sealed class Clusters : IAsyncLifetime
    {
        public CoterieCluster Own { get; private set; } = null!;

        public CoterieCluster Foreign { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Own = await PatientCluster.StartAsync(new CoterieClusterOptions { InMemory = true });
            Foreign = await PatientCluster.StartAsync(new CoterieClusterOptions { Nodes = 1, InMemory = true });
            await Own.WaitUntilSettledAsync(Cancel);
        }

        public async ValueTask DisposeAsync()
        {
            await Own.DisposeAsync();
            await Foreign.DisposeAsync();
        }
    }
}
