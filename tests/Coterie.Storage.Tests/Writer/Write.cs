using Coterie.Storage.Writer;

namespace Coterie.Storage.Tests.Writer;

/// <summary>A write of one key. If it breaks, it throws after it has added the key to the batch.</summary>
internal sealed class Write(int bytes, bool breaks = false, StorageArea area = StorageArea.Local, bool requiresSync = false)
    : IPendingWrite
{
    private static long _places;

    private readonly TaskCompletionSource<WriteResult> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<WriteResult> Result => _result.Task;

    public int Bytes => bytes;

    public bool MayUseReserve { get; init; }

    public bool IsUrgent { get; init; }

    public bool IsNewLoad { get; init; }

    public bool OnlyMerges { get; init; }

    /// <summary>Grows with the moment at which the write was added to a batch; 0 before.</summary>
    public long Place { get; private set; }

    public void AppendTo(StorageBatch batch)
    {
        Place = Interlocked.Increment(ref _places);
        batch.Put(area, [1], [2]);
        if (requiresSync)
        {
            batch.RequireSync();
        }

        if (breaks)
        {
            throw new InvalidOperationException("half of it is in the batch");
        }
    }

    // SetResult throws on a second call, which checks that each write completes once.
    public void Completed(WriteResult result) => _result.SetResult(result);
}
