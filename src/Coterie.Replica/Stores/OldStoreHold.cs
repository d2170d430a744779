using Coterie.Cluster.Transport;

namespace Coterie.Replica.Stores;

/// <summary>
/// Keeps a node with an old store out of service until <see cref="SetAsideRule"/> allows the store to be set
/// aside, or its <see cref="StandIn"/> lets it return, and then stops the node.
/// </summary>
/// <param name="witness">The member that remembers a later state of the store.</param>
/// <param name="changed">Called when <see cref="Hold"/> may have changed.</param>
internal sealed class OldStoreHold(StoreWatchParts parts, NodeId witness, Action changed)
{
    private const string TookWrites = "it took writes while it could not reach all its peers, and may have their only copy";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private volatile string? _obstacle;
    private bool _returns;

    public NodeId Witness => witness;

    public StoreHold Hold => new(
        _obstacle == TookWrites ? StoreHoldKind.OldAndReplaceable : StoreHoldKind.Old,
        $"its disk is an earlier copy, since {WitnessLabel} has seen a later state of it"
            + (_obstacle is { } obstacle ? $". It is not refilled, because {obstacle}" : ""));

    private string WitnessLabel => parts.Cluster.Metadata.Current.Nodes.GetValueOrDefault(witness)?.Label ?? witness.ToString();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string? before = null;
        while (await ObstacleAsync(cancellationToken) is { } obstacle)
        {
            // One round can fail just because a connection was reopened, so only an obstacle that lasts is reported.
            if (obstacle == before)
            {
                _obstacle = obstacle;
                changed();
            }

            before = obstacle;
            await Task.Delay(Pause, parts.Cluster.Time, cancellationToken);
        }

        if (_returns)
        {
            await parts.Store.MarkPutBackAsync();
        }

        parts.Stop(_returns
            ? new RestartException("The store is the one that this node had lost.")
            : new OldStoreException(WitnessLabel));
    }

    private async Task<string?> ObstacleAsync(CancellationToken cancellationToken)
    {
        var cluster = parts.Cluster;
        var others = cluster.Metadata.Current.Nodes.Keys.Where(node => node != cluster.Self).ToList();
        var answers = await new PositionRequest(StorePosition.None, 0, witness).AskAsync(parts, others, cancellationToken);

        // Fetch the latest metadata, because the store's own is old too. It may also say that this node was removed or
        // replaced, which stops the node.
        await cluster.CatchUpAsync();
        var metadata = cluster.Metadata.Current;
        if (!metadata.Nodes.ContainsKey(cluster.Self) || metadata.Ring.Gone.Contains(cluster.Self))
        {
            return "it was removed from the cluster";
        }

        var sound = answers.Where(static answer => answer.Value.IsSound).Select(static answer => answer.Key).ToHashSet();
        var obstacle = SetAsideRule.Obstacle(metadata, cluster.Self, sound);
        _returns = obstacle is not null && StandIn.Awaits(parts.Store.History, parts.Store.Position.Progress.Count, answers.Values);
        obstacle = _returns ? null : obstacle;
        obstacle ??= await parts.MayRunElsewhere(cancellationToken) ? "another process may be running as this member" : null;
        if (parts.PeerTimelines.Conflicts.Exists(static one => one.Conflict is TimelineConflict.MissedRollback))
        {
            // Two abandoned stores can refill a third, but only the operator may give their timeline up.
            return "it has missed a rollback";
        }

        return _returns || !parts.UncheckedWrites.Exist ? obstacle
            : obstacle is null ? TookWrites
            : $"{TookWrites}, and because {obstacle}";
    }
}
