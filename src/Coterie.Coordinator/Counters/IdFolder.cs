using System.Buffers;
using Coterie.Cluster.Clocks;
using Coterie.Cluster.Ring;
using Coterie.Coordinator.Writes;
using Coterie.Model.Consistency;
using Coterie.Model.Counters;
using Coterie.Model.Keys;
using Coterie.Model.Mutations;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Coordinator.Counters;

/// <summary>Merges old increments that have ids into their counter's sum (<see cref="IdFold"/>), in background conditional writes. A later increment restarts a
/// failed fold.</summary>
internal sealed class IdFolder(CountingParts parts)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly Task<bool> NotFolded = Task.FromResult(false);

    private readonly Dictionary<(StorageId, Token), Task<bool>> _running = [];
    private readonly TrackedLock _lock = new();

    /// <summary>Starts the folds that are due. Returns false if a row is full of increment ids and its fold did not succeed.</summary>
    /// <param name="known">The rows being incremented, as read from this node's store.</param>
    public async ValueTask<bool> MakeRoomAsync(KeyspaceSchema keyspace, TableSchema table, ReplicaSet replicas, PartitionRows known)
    {
        // Not the hybrid clock, which stays ahead after the time has been set back.
        var fold = new IdFold(
            replicas.IndexOf(parts.Cluster.Self), replicas.Count,
            new WriteTimestamp((parts.Cluster.Time.GetConfirmedNow() - parts.Options.CounterIdsKept).Microseconds()));
        foreach (var row in RowsOf(known))
        {
            var folding = fold.IsDue(row.Row.Span) ? Start(RequestOf(keyspace, table, known, row.EntryKey.ToArray(), fold)) : NotFolded;
            if (CounterIncrements.IsFullOfIds(row.Row.Span) && !await folding)
            {
                return false;
            }
        }

        return true;
    }

    private static IEnumerable<RowEntry> RowsOf(PartitionRows partition) =>
        partition.Static.IsEmpty ? partition.Rows : partition.Rows.Prepend(new RowEntry(EntryKey.Static.ToArray(), partition.Static));

    /// <summary>Starts a fold, or returns the one that is already running for the partition.</summary>
    private Task<bool> Start(ConditionalRequest request)
    {
        var partition = (request.Table.StorageId, request.Read.Token);
        var folded = new TaskCompletionSource<bool>();
        using (_lock.Enter())
        {
            if (_running.Count >= Limits.CounterFoldsMax || !_running.TryAdd(partition, folded.Task))
            {
                return _running.GetValueOrDefault(partition, NotFolded);
            }
        }

        _ = RunAsync();
        return folded.Task;

        async Task RunAsync()
        {
            var isFolded = false;
            try
            {
                isFolded = (await parts.ConditionalWrites.WriteAsync(request)).Outcome.IsSuccess;
            }
            catch (Exception exception)
            {
                CoordinatorLog.CountFailed(parts.Logger, request.Table.StorageId, exception);
            }

            using (_lock.Enter())
            {
                _running.Remove(partition);
            }

            folded.SetResult(isFolded);
        }
    }

    private ConditionalRequest RequestOf(KeyspaceSchema keyspace, TableSchema table, PartitionRows partition, byte[] entryKey, IdFold fold)
    {
        var isStatic = (EntryKind)entryKey[0] == EntryKind.Static;
        var (token, key) = (partition.Token, partition.PartitionKey.ToArray());
        var read = new ReadCommand
        {
            Table = table.StorageId,
            NowSeconds = parts.Cluster.Time.GetUtcNow().ToUnixTimeSeconds(),
            PartitionKey = key,
            Token = token,
            Slices = isStatic ? [] : [RowSlice.Of(entryKey)],
            WithStatic = isStatic,
            Limit = int.MaxValue,
        };
        var majority = new ReplicaRequirement(RequirementScope.Anywhere, ReplicaCounts.Majority(fold.Replicas)) { Share = ReplicaShare.Majority };
        return new ConditionalRequest(keyspace, table, read, Decide, ExpectsNothing: false, Timeout)
        {
            SerialRequirement = majority,
            Requirement = majority,
            KeepsTimestamps = true,
        };

        ReadOnlyMemory<byte>? Decide(IReadOnlyList<PartitionRows> found)
        {
            var (now, row, mutation) = (parts.Cluster.Time.GetUtcNow(), new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
            if (!fold.TryWrite(found.SelectMany(RowsOf).FirstOrDefault().Row.Span, now, row))
            {
                return null;
            }

            var writer = new MutationWriter(mutation, table.StorageId, token, new CreationTime(now.ToUnixTimeMilliseconds()), key);
            writer.Entry(entryKey, row.WrittenSpan);
            writer.Finish();
            return mutation.WrittenMemory;
        }
    }
}
