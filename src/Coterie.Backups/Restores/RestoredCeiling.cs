using System.Collections.Concurrent;
using Coterie.Backups.Context;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Backups.Restores;

/// <summary>
/// Raises a restored table's timestamp ceiling on the replicas, before they get its rows. Otherwise rows from a clock that was ahead would
/// hide later writes.
/// </summary>
/// <param name="recorded">The source table's ceiling in the backup. Null if it has none; the rows' own timestamps are used then.</param>
internal sealed class RestoredCeiling(BackupContext node, KeyspaceSchema keyspace, TableSchema table, WriteTimestamp? recorded)
{
    /// <summary>
    /// How far the ceiling is raised above the newest timestamp. It covers the rows that get timestamps just above the stored ones when a
    /// restore applies a transaction's intents.
    /// </summary>
    private static readonly long Margin = (long)TimeSpan.FromSeconds(1).TotalMicroseconds;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<NodeId, long> _raised = [];

    /// <summary>
    /// Raises the ceiling on the page's live replicas. Returns whether a majority of the replicas now have a ceiling above the page's rows.
    /// </summary>
    public async Task<bool> TryRaiseAsync(RestorePage page, CancellationToken cancellationToken)
    {
        if (keyspace.IsLeaderBased || table.Timestamps != TimestampSource.Server)
        {
            return true;
        }

        var newest = recorded ?? page.Mutations.Max(static rows => NewestTimestamp.OfMutation(rows.Mutation.Span));
        var placed = node.Metadata.Epoch;
        if (node.Cluster.Maps.For(keyspace.Name) is not { } map)
        {
            return false;
        }

        // Look up each row's replicas again: if a range has moved since the page was built, the page can span several replica sets.
        var sets = page.Mutations.Select(rows => map.LookupForWrite(rows.Token)).Distinct().ToList();
        var lacking = sets.SelectMany(static set => set.Nodes).Distinct().Where(one => !Has(one) && node.IsAlive(one));
        await Task.WhenAll(lacking.Select(RaiseAsync));
        return sets.TrueForAll(set => set.Nodes.Take(set.Answering).Count(Has) >= set.Majority);

        bool Has(NodeId replica) => _raised.GetValueOrDefault(replica) >= newest.Microseconds;

        async Task RaiseAsync(NodeId replica)
        {
            var request = new StampCeilings([(table.StorageId, newest.Plus(Margin))]).ToBytes();
            var reply = await node.Messenger.AskAsync(replica, Verb.StampCeilings, request, Timeout, placed, cancellationToken);
            if (reply.Status == ReplyStatus.Ok)
            {
                _raised.AddOrUpdate(replica, newest.Microseconds, (_, before) => Math.Max(before, newest.Microseconds));
            }
        }
    }
}
