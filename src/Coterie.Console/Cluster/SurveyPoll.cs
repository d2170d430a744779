using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Model.Metadata.Ring;

namespace Coterie.WebConsole.Cluster;

/// <summary>
/// Fetches the other reports that findings are computed from: placement, recovery of lost majorities, and feed processors.
/// A node must ask its peers for the last two, so they are fetched less often and in the background.
/// </summary>
internal sealed class SurveyPoll(TimeProvider time) : IDisposable
{
    /// <summary>The pause between two background fetches.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(4);

    /// <summary>The maximum age of a usable result. An older one was fetched before a pause in polling, and may be wrong by now.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(15);

    private readonly AdminClient _admin = new();
    private PlacementReport? _placement;
    private Task<Fetched>? _fetching;
    private Fetched? _fetched;

    /// <summary>Returns the snapshot with the latest reports added, and starts a background fetch if one is due.</summary>
    /// <param name="local">The replies of the nodes that the console contacts directly.</param>
    public async Task<ClusterSnapshot> CompleteAsync(ClusterSnapshot moment, IEnumerable<NodeAnswer> local, CancellationToken stop)
    {
        var best = local.Where(static answer => answer.Status is not null)
            .MaxBy(static answer => (answer.Status!.Epoch, answer.Status.Nodes.Count(static peer => peer.Up)));
        if (best is { Status: { } status })
        {
            if (_placement?.ClusterId != status.ClusterId || _placement.Epoch < status.Epoch)
            {
                _placement = await _admin.TryGetAsync(best.Target, PlacementReport.Path, SurveyJson.Default.PlacementReport, stop)
                    ?? _placement;
            }

            if (_fetching is { IsCompleted: true } ended)
            {
                _fetching = null;
                _fetched = await ended;
            }

            _fetching ??= _fetched is null || time.GetElapsedTime(_fetched.At) >= Pace ? FetchAsync(best.Target, stop) : null;
        }

        var recent = _fetched is { } last && time.GetElapsedTime(last.At) <= AgeMax ? last : null;
        return moment with { Placement = _placement, Recovery = recent?.Recovery, Processors = recent?.Processors, Now = time.GetUtcNow() };
    }

    public void Dispose() => _admin.Dispose();

    private async Task<Fetched> FetchAsync(AdminTarget target, CancellationToken stop)
    {
        var recovery = _admin.TryGetAsync(target, "/api/recovery", SurveyJson.Default.RecoveryReport, stop);
        var processors = _admin.TryGetAsync(target, ProcessorsReport.Path, SurveyJson.Default.ProcessorsReport, stop);
        return new Fetched(await recovery, await processors, time.GetTimestamp());
    }

    private sealed record Fetched(RecoveryReport? Recovery, ProcessorsReport? Processors, long At);
}
