using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Admin;

/// <summary>A three-node cluster for one test class, so that no other test class changes it.</summary>
public sealed class QuietCluster : IAsyncLifetime
{
    private DevCluster? _cluster;

    internal DevCluster Cluster => _cluster!;

    public async ValueTask InitializeAsync() => _cluster = await DevCluster.StartAsync();

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }
}
