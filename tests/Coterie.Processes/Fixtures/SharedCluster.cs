using Coterie.Model.Consistency;
using Coterie.Testing;

[assembly: AssemblyFixture(typeof(Coterie.Processes.Fixtures.SharedCluster))]

namespace Coterie.Processes.Fixtures;

/// <summary>A three-node in-process cluster shared by the tests of commands that only query a cluster. No test may stop its nodes.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private CoterieCluster? _cluster;

    internal CoterieCluster Cluster => _cluster!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await PatientCluster.StartAsync();
        await using var client = await _cluster.ConnectAsync();
        await client.AskAsync("CREATE KEYSPACE shared WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        await client.AskAsync("CREATE TABLE shared.ready (id int PRIMARY KEY, at timestamp)");

        // Written at ALL, because the shell reads at ONE by default.
        await client.AskAsync("INSERT INTO shared.ready (id, at) VALUES (1, toTimestamp(now()))", ConsistencyLevel.All);
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }
}
