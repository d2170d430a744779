using Coterie.Cluster.Clocks;
using Coterie.Cluster.Membership;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Advances the horizons of leaderless tables with <c>max_ttl</c> as time passes, and sweeps those tables. This needs no other replica, so
/// the tables do not grow while a replica is down. See docs/decisions/0050-max-ttl.md.
/// </summary>
public sealed class TimedSweeps(Horizons horizons, Sweeps sweeps, ClusterClock time, ILiveness liveness, ILogger<TimedSweeps> logger)
    : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(Interval, time, Stopping);
            foreach (var entry in horizons.Index.Timed())
            {
                Stopping.ThrowIfCancellationRequested();
                await SweepAsync(entry);
            }
        }
    }

    private async Task SweepAsync(GroupEntry entry)
    {
        try
        {
            var now = new CreationTime(time.IsConfirmedInReach ? time.GetUtcNow().ToUnixTimeMilliseconds() : 0);
            if (await horizons.AdvanceByTimeAsync(entry.Table, entry.Group, now, liveness.IsAlive) is { } state)
            {
                await sweeps.IsSweptAsync(entry.Table, entry.Group, state.Deletes.Horizon, state.ResetAt);
            }
        }
        catch (MalformedDataException)
        {
            // The table was dropped, or its ranges moved, during this round.
        }
        catch (IOException exception)
        {
            ReplicaLog.SweepFailed(logger, entry.Table, exception);
        }
    }
}
