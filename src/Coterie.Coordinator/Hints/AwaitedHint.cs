namespace Coterie.Coordinator.Hints;

/// <summary>Lets a caller await the result of storing a hint.</summary>
internal sealed class AwaitedHint : IHintSink
{
    private readonly TaskCompletionSource<bool> _durable = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private AwaitedHint()
    {
    }

    public void OnHint(bool durable) => _durable.TrySetResult(durable);

    /// <summary>Stores a hint for the replica and waits until it is durable. Returns false if it could not be stored.</summary>
    public static Task<bool> StoreAsync(HintStore hints, Model.Ids.NodeId replica, ReadOnlyMemory<byte> mutation)
    {
        var awaited = new AwaitedHint();
        var isQueued = hints.Queue(replica, mutation.Span, awaited);
        hints.StoreQueued();
        return isQueued ? awaited._durable.Task : Task.FromResult(false);
    }
}
