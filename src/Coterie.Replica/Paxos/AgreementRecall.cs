using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>
/// Gets back what a replica that has lost its store remembered: asks each of the others of which partitions it remembers something, and of each of these all others what. When that is done the replica
/// knows of every partition what it may have promised and accepted together with another, and needs none of them any more to take part. Begins when it has its rows back, for which all others are needed too.
/// </summary>
/// <param name="others">All other members, but for those that were removed for good.</param>
/// <param name="lastLoss">Of this node.</param>
public sealed class AgreementRecall(AgreementHandler handler, AgreementParts parts, Func<IEnumerable<NodeId>> others, long lastLoss) : BackgroundLoop
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    protected override async Task RunAsync()
    {
        for (var pause = ShortestPause; parts.Memory.IsLost;)
        {
            await Task.Delay(pause, parts.Time, Stopping);
            if (parts.Horizons.Incomplete == 0 && parts.Engine.Format >= StorageAreas.AgreementsSince)
            {
                await LookAsync();
                pause = pause < LongestPause ? 2 * pause : LongestPause;
            }
        }
    }

    private async Task LookAsync()
    {
        try
        {
            if (await TryRecallAsync())
            {
                await parts.Memory.NoteWholeAsync(lastLoss);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // What is stored here, or what another has sent, may be damaged: that may be mended by the next time.
            ReplicaLog.AgreementFailed(parts.Logger, exception);
        }
    }

    private async Task<bool> TryRecallAsync()
    {
        foreach (var other in others())
        {
            if (!await RememberedPartitions.TryVisitAsync(parts.Messenger, other, static _ => true, TryRecallAsync, Stopping))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> TryRecallAsync(ReadOnlyMemory<byte> name)
    {
        if (!parts.Tables.Contains(DataKey.TableOf(name.Span)))
        {
            // The other knows of it already.
            return false;
        }

        var partition = handler.States.Rent(PartitionStates.KeyOf(name.Span));
        try
        {
            var loading = new Loading(handler.States, partition);
            return parts.Engine.TrySchedule(loading) && await loading.Done && (!handler.MustRecall(partition) || await handler.TryRecallAsync(partition));
        }
        finally
        {
            handler.States.Return(partition);
        }
    }

    private sealed class Loading(PartitionStates states, Partition partition) : IStorageWork
    {
        private readonly TaskCompletionSource<bool> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<bool> Done => _done.Task;

        public void Run()
        {
            try
            {
                _done.SetResult(states.TryLoad(partition, cachedOnly: false));
            }
            catch (Exception exception)
            {
                // The edge of the I/O pool, which no exception may pass.
                _done.SetException(exception);
            }
        }
    }
}
