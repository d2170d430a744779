using Coterie.Host.Admin;
using Coterie.Model.Threading;

namespace Coterie.WebConsole.Repair;

/// <summary>Fetches all nodes' status reports on demand. Callers share an overview that is cached for a second.</summary>
internal sealed class ReplicaStatuses(ConsoleCluster cluster, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(1.5));
    private readonly TrackedLock _gate = new();
    private Task<RepairOverview>? _overview;
    private long _asked;

    public Task<RepairOverview> OverviewAsync()
    {
        using (_gate.Enter())
        {
            if (_overview is null || (_overview.IsCompleted && time.GetElapsedTime(_asked) > Fresh))
            {
                _asked = time.GetTimestamp();
                _overview = AskAllAsync();
            }

            return _overview;
        }
    }

    /// <returns>All nodes, and the status reports of those that replied.</returns>
    public async Task<(IReadOnlyList<(string Name, AdminTarget Target)> Nodes, IReadOnlyList<StatusReport> Statuses)> AskAsync()
    {
        List<(string Name, AdminTarget Target)> nodes = [.. cluster.Nodes.Select(static node => (node.Name, (AdminTarget)node.Admin))];
        var beside = await Task.WhenAll(nodes.Select(node => StatusAsync(node.Target)));
        var contact = Array.FindIndex(beside, static status => status is not null);
        if (contact < 0)
        {
            return (nodes, []);
        }

        List<StatusReport> statuses = [.. beside.OfType<StatusReport>()];
        List<(string Name, AdminTarget Target)> others = [.. cluster.Others(statuses).Select(peer => (peer.Label, nodes[contact].Target with { Peer = peer }))];
        statuses.AddRange((await Task.WhenAll(others.Select(other => StatusAsync(other.Target)))).OfType<StatusReport>());
        return ([.. nodes, .. others], statuses);
    }

    public void Dispose() => _admin.Dispose();

    private async Task<RepairOverview> AskAllAsync()
    {
        var (_, statuses) = await AskAsync();
        return RepairOverviews.Of(cluster.Nodes, statuses);
    }

    private async Task<StatusReport?> StatusAsync(AdminTarget node)
    {
        try
        {
            return await _admin.GetAsync(node, "/api/status", AdminJson.Default.StatusReport, CancellationToken.None);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
