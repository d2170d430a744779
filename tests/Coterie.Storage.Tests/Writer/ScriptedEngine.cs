using System.Buffers;
using Coterie.Model.Formats;

namespace Coterie.Storage.Tests.Writer;

/// <summary>An engine whose commits the test completes.</summary>
internal sealed class ScriptedEngine : IStorageEngine
{
    private readonly SemaphoreSlim _begun = new(0);
    private volatile bool _endsAll;
    private TaskCompletionSource _commit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public FormatLevel Format => FormatLevel.Zero;

    public int Commits { get; private set; }

    public int OperationsOfLast { get; private set; }

    public bool IsLastSynced { get; private set; }

    public async Task CommitBegunAsync() => Assert.True(await _begun.WaitAsync(TimeSpan.FromSeconds(30)), "no commit within 30 s");

    public void End(Exception? failure)
    {
        var commit = _commit;
        _commit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (failure is null)
        {
            commit.SetResult();
        }
        else
        {
            commit.SetException(failure);
        }
    }

    /// <summary>Completes the current commit, if any, and all later ones.</summary>
    public void EndAllFromNowOn()
    {
        _endsAll = true;
        _commit.TrySetResult();
    }

    public ValueTask CommitAsync(StorageBatch batch)
    {
        Commits++;
        OperationsOfLast = batch.Count;
        IsLastSynced = batch.IsSynced;
        var commit = _commit;
        if (_endsAll)
        {
            commit.TrySetResult();
        }

        _begun.Release();
        return new ValueTask(commit.Task);
    }

    public GetResult Get(StorageArea area, ReadOnlySpan<byte> key, IBufferWriter<byte> destination, bool cachedOnly) =>
        throw new NotSupportedException();

    public IStorageCursor Scan(StorageArea area, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper, bool reverse) =>
        throw new NotSupportedException();

    public IEngineSnapshot OpenSnapshot() => throw new NotSupportedException();

    public bool TrySchedule(IStorageWork work) => throw new NotSupportedException();

    public ValueTask RaiseFormatAsync(FormatLevel level) => throw new NotSupportedException();

    public long ApproximateBytes() => 0;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
