namespace Coterie.Storage.Writer;

/// <summary>A write that its caller can await. It allocates a task, so it is not for the per-request path.</summary>
public abstract class AwaitedWrite : IPendingWrite
{
    // Continuations must not run on the writer loop, which every other write waits for.
    private readonly TaskCompletionSource<WriteResult> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public abstract int Bytes { get; }

    public virtual bool MayUseReserve => false;

    public virtual bool IsUrgent => false;

    public Task<WriteResult> Done => _done.Task;

    public abstract void AppendTo(StorageBatch batch);

    public virtual void Completed(WriteResult result) => _done.SetResult(result);
}
