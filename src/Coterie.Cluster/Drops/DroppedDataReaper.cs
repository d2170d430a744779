using Coterie.Cluster.Clocks;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Time;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Drops;

/// <summary>Permanently deletes dropped or truncated data when its retention ends, or deletes all such data early when a disk is nearly full. The first live
/// member checks retention; every node checks its own disk.</summary>
/// <param name="isRunningFull">Whether this node's disk has little room left.</param>
public sealed partial class DroppedDataReaper(
    ClusterContext cluster, IMetadataChanger changer, Func<bool> isRunningFull, DropOptions options, ILogger<DroppedDataReaper> logger) : BackgroundLoop
{
    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(cluster.Time.UntilNext(options.LookInterval), cluster.Time, Stopping);
            var metadata = cluster.Metadata.Current;
            var dropped = DroppedThing.AllOf(metadata).Where(thing => !MayBeWritten(metadata, thing)).ToList();
            if (dropped.Count == 0)
            {
                continue;
            }

            if (isRunningFull())
            {
                LogRunningFull();
                await TryForgetAsync(dropped);
            }
            else if (ActingMember.Is(cluster.Self, metadata, cluster.Liveness))
            {
                var until = cluster.Time.GetConfirmedNow() - options.KeepFor;
                await TryForgetAsync([.. dropped.TakeWhile(thing => thing.DroppedAt <= until)]);
            }
        }
    }

    /// <summary>Whether a quorum is absent that may have missed the drop. Forgetting the table would free its name for a new one.</summary>
    private bool MayBeWritten(ClusterMetadata metadata, DroppedThing thing) =>
        !thing.IsTruncated && AbsentQuorums.In(metadata, [thing.Name.Keyspace], cluster.Liveness.IsAlive) is not null;

    private async Task TryForgetAsync(List<DroppedThing> things)
    {
        if (things.Count == 0)
        {
            return;
        }

        try
        {
            await changer.ChangeAsync(new ForgetDropped([.. things.Select(static thing => thing.Name)]), Stopping);
            LogForgotten(string.Join(", ", things.Select(static thing => thing.Name.ToString())));
        }
        catch (MetadataUnavailableException problem)
        {
            LogNotForgotten(problem.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "The disk is almost full: dropped and truncated data is being deleted now and cannot be brought back")]
    private partial void LogRunningFull();

    [LoggerMessage(LogLevel.Information, "Dropped earlier and now deleted for good: {Names}")]
    private partial void LogForgotten(string names);

    [LoggerMessage(LogLevel.Information, "Dropped data could not be deleted, trying again: {Problem}")]
    private partial void LogNotForgotten(string problem);
}
