using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Model.Metadata;

namespace Coterie.Replica.Stores;

/// <summary>
/// Moves the store to its peers' timeline in the two cases in which that loses nothing: the store is empty, or it has started on a snapshot
/// without the rest of the cluster. The node then restarts. See docs/decisions/0052-rollbacks.md.
/// </summary>
public sealed class TimelineWatch(StoreWatchParts parts) : BackgroundLoop
{
    private ClusterMetadata Metadata => parts.Cluster.Metadata.Current;

    public override ValueTask DisposeAsync()
    {
        parts.PeerTimelines.Changed -= Signal;
        return base.DisposeAsync();
    }

    /// <summary>Whether so many voters lack the snapshot that the others cannot record a rollback to it.</summary>
    private static bool CannotBeRecorded(ClusterMetadata metadata, IEnumerable<(NodeId Peer, TimelineConflict Conflict)> conflicts)
    {
        var outside = conflicts.Select(static one => one.Peer).ToHashSet();
        var inside = metadata.Voters.Count(voter => metadata.MemberAt(voter) is not { } member || !outside.Contains(member));
        return inside < ReplicaCounts.Majority(metadata.Voters.Length);
    }

    protected override async Task RunAsync()
    {
        parts.PeerTimelines.Changed -= Signal;
        parts.PeerTimelines.Changed += Signal;
        while (!await TryChangeAsync())
        {
            await WaitAsync(null);
            Stopping.ThrowIfCancellationRequested();
        }
    }

    private async Task<bool> TryChangeAsync()
    {
        if (!Metadata.IsBootstrapped && parts.PeerTimelines.Conflicts.Count > 0)
        {
            // A peer on the store's own timeline may yet deliver the metadata.
            await Task.Delay(2 * parts.Timeout, parts.Cluster.Time, Stopping);
        }

        if (DueChange() is not var (timeline, reason))
        {
            return false;
        }

        await parts.Timeline.SetAsync(timeline);
        parts.Stop(new RestartException(reason));
        return true;
    }

    private (Timeline Timeline, string Reason)? DueChange()
    {
        var (metadata, conflicts) = (Metadata, parts.PeerTimelines.Conflicts);
        if (!metadata.IsBootstrapped)
        {
            return conflicts.Select(one => parts.PeerTimelines.Of(one.Peer)).MaxBy(static one => one?.Last.Time) is { } theirs
                ? (theirs, "The store is still empty, and its peers are on another timeline.")
                : null;
        }

        return parts.Timeline.With(metadata) is { Pending: not (null or Rollback.Declared) } own && CannotBeRecorded(metadata, conflicts)
            ? (own with { Pending = null }, "The store is a snapshot, but too few other nodes have started on it.")
            : null;
    }
}
