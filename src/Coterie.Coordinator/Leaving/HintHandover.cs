using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Hints;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Leaving;

/// <summary>
/// Hands a leaving node's hints to another member, because a hint may be a write's only copy. The member stores them as a logged batch, so
/// it sends them to all replicas or stores hints again.
/// </summary>
internal sealed class HintHandover(ClusterContext cluster, HintStore hints)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>The replicas for which hints are stored; null if the store cannot be read.</summary>
    /// <remarks>
    /// It combines the store's list with the counts in memory. The counts alone can be too low, because a chunk of hints is subtracted
    /// twice if it is replayed and handed over at the same time.
    /// </remarks>
    public async Task<List<NodeId>?> TargetsAsync()
    {
        var (_, status, body) = await AskSelfAsync(Verb.HintRead, HintReadRequest.Summary.ToBytes());
        var counted = hints.Waiting().Select(static waiting => waiting.Target);
        return status == ReplyStatus.Ok ? [.. HintSummary.Read(body).Targets.Select(static one => one.Target).Union(counted)] : null;
    }

    /// <summary>Hands over the first of the target's hints.</summary>
    public async Task<HandoverStep> NextAsync(NodeId target)
    {
        var (_, status, body) = await AskSelfAsync(Verb.HintRead, new HintReadRequest(target, 0).ToBytes());
        if (status != ReplyStatus.Ok)
        {
            return HandoverStep.Failed;
        }

        var chunk = FitInBatch(HintChunk.Read(body).Hints);
        if (chunk.Count == 0)
        {
            hints.ResetCount(target);
            return HandoverStep.NoneLeft;
        }

        var mutations = chunk.Where(IsReadable).Select(static hint => hint.Record[1..]).ToList();
        if (mutations.Count > 0 && !await TryStoreElsewhereAsync(mutations))
        {
            return HandoverStep.Failed;
        }

        (_, status, _) = await AskSelfAsync(Verb.HintForget, new HintForgetRequest(target, chunk[^1].Sequence).ToBytes());
        if (status != ReplyStatus.Ok)
        {
            return HandoverStep.Failed;
        }

        // The last hint handed over gives a lower bound on the creation time of the remaining hints.
        long? oldestLeft = mutations.Count > 0 ? new MutationReader(mutations[^1].Span).Created.Milliseconds : null;
        hints.RecordDeleted(target, chunk.Count, chunk.Sum(static hint => (long)HintKey.HintBytes + hint.Record.Length), oldestLeft);
        return HandoverStep.Advanced;
    }

    /// <summary>
    /// Returns the chunk's hints, without the last one if they would otherwise not fit in one batch. That hint stays for the next chunk.
    /// </summary>
    private static IReadOnlyList<StoredHint> FitInBatch(IReadOnlyList<StoredHint> chunk) =>
        chunk.Count > 1 && BatchRecord.SizeOf(1, [.. chunk.Select(static hint => hint.Record)]) > Limits.BatchRecordBytesMax
            ? [.. chunk.SkipLast(1)]
            : chunk;

    private async Task<bool> TryStoreElsewhereAsync(List<ReadOnlyMemory<byte>> mutations)
    {
        var id = cluster.Ids.NextGuid();
        foreach (var node in BatchHolders.HandoverTargets(cluster.Metadata.Current, cluster.Self, cluster.Liveness.IsAlive))
        {
            var batch = new BatchRecord(id, [node], mutations).ToBytes();
            var timeout = MaxWait + TransferTime.OnNarrowLink(batch.Length);
            if ((await cluster.Messenger.AskAsync(node, Verb.BatchStore, batch, timeout, CancellationToken.None)).Status == ReplyStatus.Ok)
            {
                return true;
            }
        }

        return false;
    }

    private Task<ReplyQueue.Reply> AskSelfAsync(Verb verb, byte[] body) =>
        cluster.Messenger.AskAsync(cluster.Self, verb, body, MaxWait, CancellationToken.None);

    private static bool IsReadable(StoredHint hint)
    {
        try
        {
            HintRecord.MutationOf(hint.Record.Span);
            return true;
        }
        catch (MalformedDataException)
        {
            return false;
        }
    }
}
