using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Batches;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Mutations;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Hints;

/// <summary>
/// When this node leaves the cluster, hands its hints for down replicas to another member: at ANY, a hint may be a write's only copy. The
/// member stores them as a logged batch, so it sends them to all replicas or stores hints again. <see cref="HintReplayer"/> delivers the
/// hints for live replicas.
/// </summary>
public sealed class HintHandover(ClusterContext cluster, HintStore hints) : BackgroundLoop
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>Hints younger than this do not delay leaving, since under load there are always some. They are handed over at shutdown.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(10);

    /// <summary>Whether this node is leaving and holds hints that must be delivered or handed over first.</summary>
    public bool BlocksLeaving => cluster.IsLeaving && hints.Waiting().Exists(waiting => waiting.AgeAt(cluster.Time.GetUtcNow()) > Recent);

    /// <summary>Waits, for a few seconds at most, until no hints are left. Clients are no longer served, so no new ones arrive.</summary>
    public async Task DrainAsync()
    {
        var began = cluster.Time.GetTimestamp();
        while ((hints.Storing > 0 || hints.Waiting().Count > 0) && cluster.Time.GetElapsedTime(began) < MaxWait)
        {
            await Task.Delay(Interval, cluster.Time);
        }
    }

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(cluster.Time.UntilNext(Interval), cluster.Time, Stopping);
            foreach (var waiting in cluster.IsLeaving ? hints.Waiting() : [])
            {
                while (!cluster.Liveness.IsAlive(waiting.Target) && await TryHandOverChunkAsync(waiting.Target))
                {
                    Stopping.ThrowIfCancellationRequested();
                }
            }
        }
    }

    /// <summary>Hands over one chunk of the target's hints. Returns false if none are left or the handover failed.</summary>
    private async Task<bool> TryHandOverChunkAsync(NodeId target)
    {
        var (_, status, body) = await cluster.Messenger.AskAsync(cluster.Self, Verb.HintRead, new HintReadRequest(target, 0).ToBytes(), MaxWait, Stopping);
        if (status != ReplyStatus.Ok)
        {
            return false;
        }

        var chunk = HintChunk.Read(body).Hints;
        if (chunk.Count == 0)
        {
            hints.ResetCount(target);
            return false;
        }

        var mutations = chunk.Where(IsTransferable).Select(static hint => hint.Record[1..]).ToList();
        if (mutations.Count > 0 && !await TryHandOverAsync(mutations))
        {
            return false;
        }

        (_, status, _) = await cluster.Messenger.AskAsync(
            cluster.Self, Verb.HintForget, new HintForgetRequest(target, chunk[^1].Sequence).ToBytes(), MaxWait, Stopping);
        if (status == ReplyStatus.Ok)
        {
            // The last hint handed over gives a lower bound on the creation time of the remaining hints.
            long? oldestLeft = mutations.Count > 0 ? new MutationReader(mutations[^1].Span).Created.Milliseconds : null;
            hints.RecordDeleted(target, chunk.Count, chunk.Sum(static hint => (long)HintKey.HintBytes + hint.Record.Length), oldestLeft);
        }

        return status == ReplyStatus.Ok;
    }

    private async Task<bool> TryHandOverAsync(List<ReadOnlyMemory<byte>> mutations)
    {
        var id = cluster.Ids.NextGuid();
        foreach (var node in BatchHolders.HandoverTargets(cluster.Metadata.Current, cluster.Self, cluster.Liveness.IsAlive))
        {
            var (_, status, _) = await cluster.Messenger.AskAsync(node, Verb.BatchStore, new BatchRecord(id, [node], mutations).ToBytes(), MaxWait, Stopping);
            if (status == ReplyStatus.Ok)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the hint is undamaged and fits in a batch record. No member would accept it otherwise.</summary>
    private static bool IsTransferable(StoredHint hint)
    {
        try
        {
            HintRecord.MutationOf(hint.Record.Span);
            return BatchRecord.SizeOf(1, [hint.Record]) <= Limits.BatchRecordBytesMax;
        }
        catch (MalformedDataException)
        {
            return false;
        }
    }
}
