namespace Coterie.Coordinator.Hints;

/// <summary>Completes when a hint is durable, or will not be.</summary>
internal sealed class AwaitedHint : IHintSink
{
    private readonly TaskCompletionSource<bool> _durable = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private AwaitedHint()
    {
    }

    public void OnHint(bool durable) => _durable.TrySetResult(durable);

    /// <summary>False: nothing is kept for the replica.</summary>
    public static Task<bool> KeepAsync(HintKeeper hints, Model.Ids.NodeId replica, ReadOnlyMemory<byte> mutation)
    {
        var awaited = new AwaitedHint();
        var isQueued = hints.Queue(replica, mutation.Span, awaited);
        hints.StoreQueued();
        return isQueued ? awaited._durable.Task : Task.FromResult(false);
    }
}
