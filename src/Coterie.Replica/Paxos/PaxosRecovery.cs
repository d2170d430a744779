using Coterie.Cluster.Consensus.Partitions;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Time;
using Coterie.Replica.Paxos.State;
using Coterie.Replica.Tables;
using Coterie.Storage;

namespace Coterie.Replica.Paxos;

/// <summary>Recovers the Paxos state of a replica that lost its store, once its rows are recovered, which also needs all other replicas. Lists the partitions
/// for which any other node has state, and fetches each partition's state from all other replicas. Afterwards the replica knows every promise and accept that
/// it may have shared with another replica, and takes part in Paxos without further fetches.</summary>
/// <param name="others">Returns the nodes to ask: see <see cref="PeersOf"/>.</param>
/// <param name="lastLoss">The incarnation that this node took when it last lost writes.</param>
public sealed class PaxosRecovery(PaxosHandler handler, PaxosParts parts, Func<IEnumerable<NodeId>> others, long lastLoss) : BackgroundLoop
{
    private static readonly Backoff Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    /// <summary>Whether conditional writes through this replica still need all other replicas.</summary>
    public bool IsPending => parts.Memory.IsLost && parts.Engine.Format >= StorageAreas.PaxosSince;

    /// <summary>
    /// The other members that are or will be replicas of a range, except those that were permanently removed. Only a partition's replicas
    /// are asked for its state, so a node that died as it joined is not waited for once its move is given up.
    /// </summary>
    public static IEnumerable<NodeId> PeersOf(NodeId self, ClusterMetadata metadata)
    {
        var ring = metadata.Ring;
        var heldBack = ring.Tenures.Values.SelectMany(static tenures => tenures.HeldBack).SelectMany(static tenure => tenure.HeldBack!.All);
        return metadata.Nodes.Values
            .Where(node => !node.Tokens.IsEmpty || ring.Change?.Tokens.ContainsKey(node.Id) == true || heldBack.Contains(node.Id))
            .Select(static node => node.Id).Except([self, .. ring.Gone]);
    }

    protected override async Task RunAsync()
    {
        for (var attempts = 0; parts.Memory.IsLost;)
        {
            await Task.Delay(Backoff.After(attempts), parts.Time, Stopping);
            var awaitsRows = parts.Ranges.Held().Exists(static range =>
                range is { IsLeaderBased: false, State: RangeState.Filling or RangeState.Recovering });
            if (!awaitsRows && parts.Engine.Format >= StorageAreas.PaxosSince)
            {
                await RecoverOnceAsync();
                attempts++;
            }
        }
    }

    private async Task RecoverOnceAsync()
    {
        try
        {
            if (await TryRecallAsync())
            {
                await parts.Memory.MarkRecoveredAsync(lastLoss);
            }
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // Local or received data may be corrupt. Retry later, since the data may have been repaired by then.
            ReplicaLog.PaxosFailed(parts.Logger, exception);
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
        if (!parts.Tables.Keeps(DataKey.TableOf(name.Span)))
        {
            // The two nodes do not yet agree on whether the table exists. Retry later.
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
                // No exception may escape into the I/O pool.
                _done.SetException(exception);
            }
        }
    }
}
