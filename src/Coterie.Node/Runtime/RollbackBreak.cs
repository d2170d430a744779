using Coterie.Cluster.Metadata;
using Coterie.Cluster.Metadata.View;
using Coterie.Model.Feeds;
using Coterie.Model.Metadata;

namespace Coterie.Node.Runtime;

/// <summary>Gives the feeds a break after this node has started on a snapshot. See docs/decisions/0033-change-feed.md.</summary>
/// <remarks>Create it before the node catches up with its peers, while the metadata is still that of the snapshot.</remarks>
internal sealed class RollbackBreak(NodeContext node, MetadataService metadata) : BackgroundLoop
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly BreakFeeds _change = BreakFeeds.Of(metadata.Current);
    private readonly TaskCompletionSource _mayServe = new();
    private volatile string? _obstacle;

    /// <summary>Completes once this node knows of the break, or at once if the cluster's format level has no such breaks yet.</summary>
    public Task MayServe => _mayServe.Task;

    /// <summary>Why the node still waits for the break; null unless an attempt has failed.</summary>
    public string? Obstacle => MayServe.IsCompleted ? null : _obstacle;

    protected override async Task RunAsync()
    {
        for (var attempt = 0; !_change.Feeds.IsEmpty && !await TryBreakAsync(logsWait: attempt == 1); attempt++)
        {
            await Task.Delay(Pause, node.Time, Stopping);
        }

        _mayServe.TrySetResult();
        node.Parts.RollbackRecorded?.Invoke();
    }

    private async Task<bool> TryBreakAsync(bool logsWait)
    {
        if (metadata.Current.FormatLevel < BreakFeeds.Since)
        {
            if (_mayServe.TrySetResult())
            {
                node.Log.FeedsNotBroken(BreakFeeds.Since);
            }

            return false;
        }

        try
        {
            if ((await metadata.ChangeSchemaAsync(_change, Stopping)).Outcome is { Refusal: not ChangeRefusal.None } refused)
            {
                _mayServe.TrySetResult();
                throw new InvalidOperationException($"The feeds could not get their break after a rollback: {refused.Message}");
            }

            node.Log.FeedsBroken();
            return true;
        }
        catch (MetadataUnavailableException unavailable)
        {
            _obstacle = $"it has started on a snapshot, and its feeds need a break first. {unavailable.Message}";
            if (logsWait && Obstacle is { } obstacle)
            {
                node.Log.Lonely(obstacle);
            }

            return false;
        }
    }
}
