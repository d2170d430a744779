using System.Buffers;
using Coterie.Cluster.Transport;
using Coterie.Coordinator.Reads.Rounds;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.Reads.Reconciliation;

/// <summary>
/// Corrects the merge of replies that omit rows (<see cref="ReadCommand.OmitsRows"/>). A replica that omits a row may have its deletion or
/// a newer value. So the rows of each partition in which the replies differ are read again by key, from the same snapshots.
/// </summary>
/// <param name="nodes">The replicas whose replies were merged, in the same order. No other replica can take the place of one.</param>
/// <param name="timeout">The time that a replica has for each reply.</param>
internal sealed class DisputedRows(ReadRoundSender rounds, ReadCommand command, NodeId[] nodes, ReadContext context, TimeSpan timeout)
{
    private const int PartitionsAtOnce = 16;

    /// <returns>The corrected rows; null if a replica failed or was slow, or memory is short.</returns>
    public async Task<ReconciledRows?> ResolveAsync(ReconciledRows merged)
    {
        var disputed = merged.Missing.SelectMany(static repairs => repairs).Select(static repair => repair.Token).ToHashSet();
        var steps = new Dictionary<PartitionRows, List<ReconciledRows>>();
        foreach (var chunk in merged.Partitions.Where(partition => disputed.Contains(partition.Token)).Chunk(PartitionsAtOnce))
        {
            foreach (var (partition, read) in chunk.Zip(await Task.WhenAll(chunk.Select(ReadByKeyAsync))))
            {
                if (read is null)
                {
                    return null;
                }

                steps.Add(partition, read);
            }
        }

        var filter = new RowFilterEvaluator(context.Table, command.Filters, command.NowSeconds);
        var partitions = merged.Partitions.SelectMany(partition => steps.TryGetValue(partition, out var read)
            ? Matching(read.SelectMany(static step => step.Partitions), filter)
            : [partition]);
        var allSteps = steps.Values.SelectMany(static read => read).ToList();
        return merged with
        {
            Partitions = [.. partitions],
            Missing = [.. nodes.Select((_, i) => allSteps.SelectMany(step => step.Missing[i]).ToList())],
        };
    }

    /// <summary>Drops the rows that no longer match after the merge, so that they do not count toward the limit.</summary>
    private static IEnumerable<PartitionRows> Matching(IEnumerable<PartitionRows> partitions, RowFilterEvaluator filter) => partitions
        .Select(partition => new PartitionRows
        {
            Token = partition.Token,
            PartitionKey = partition.PartitionKey,
            PartitionDeletion = partition.PartitionDeletion,
            Ranges = partition.Ranges,
            Static = partition.Static,
            Rows = [.. partition.Rows.Where(row => filter.Holds(partition.PartitionKey.Span, row.EntryKey.Span, row.Row.Span))],
        })
        .Where(partition => partition.Rows.Count > 0 || filter.HoldsWithoutRows(partition.PartitionKey.Span));

    /// <summary>Builds the reads, in order, that ask for the rows by key, whatever their values, and with their deletions.</summary>
    private IEnumerable<ReadCommand> ByKey(PartitionRows partition) => partition.Rows
        .Select(static row => RowSlice.Of(row.EntryKey))
        .Chunk(Limits.ReadSlicesMax)
        .DefaultIfEmpty([])
        .Select(slices => new ReadCommand
        {
            Table = command.Table,
            NowSeconds = command.NowSeconds,
            PartitionKey = partition.PartitionKey,
            Token = partition.Token,
            Slices = command.Reversed ? [.. Enumerable.Reverse(slices)] : slices,
            Reversed = command.Reversed,
            WithStatic = command.WithStatic,
            Limit = Limits.PageRowsMax,
        });

    private async Task<List<ReconciledRows>?> ReadByKeyAsync(PartitionRows partition)
    {
        var steps = new List<ReconciledRows>();
        foreach (var byKey in ByKey(partition))
        {
            ResumePoint? after = null;
            do
            {
                if (await AskAsync(byKey.With(after, byKey.Limit)) is not { } step)
                {
                    return null;
                }

                steps.Add(step);
                after = step.StoppedAfter;
            }
            while (after is not null);
        }

        return steps;
    }

    private async Task<ReconciledRows?> AskAsync(ReadCommand byKey)
    {
        var left = rounds.Time.GetElapsedTime(rounds.Time.GetTimestamp(), context.Deadline);
        if (left <= TimeSpan.Zero)
        {
            return null;
        }

        var wait = left < timeout ? left : timeout;
        var body = new ArrayBufferWriter<byte>();
        body.WriteByte((byte)ReadRequestHead.Data);
        byKey.Encode(body, isBrief: false, context.Snapshot);
        var replies = await Task.WhenAll(
            nodes.Select(node => rounds.Messenger.AskAsync(node, Verb.Read, body.WrittenSpan, wait, context.Placed, default)));
        return Array.TrueForAll(replies, static reply => reply.Status == ReplyStatus.Ok && HeapRoom.HasForPart(reply.Body.Length))
            ? Reconciler.Of(byKey, Array.ConvertAll(replies, static reply => reply.Body)).Reconcile()
            : null;
    }
}
