using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Schema;
using Coterie.Model.Wire;

namespace Coterie.Node.Runtime;

/// <summary>
/// Fetches the tables' timestamp ceilings from the other members, for a node whose store is lost or has gone back. Repair exchanges also
/// bring the ceilings, but too late: the node acknowledges writes long before they have run.
/// </summary>
internal static class LostCeilings
{
    private const int PeersAtOnce = 32;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    /// <summary>Adopts the highest ceilings of the live members. One that does not answer is left out.</summary>
    /// <param name="untilWritesHaveEnded">The time for which a write that the lost store had acknowledged can still succeed.</param>
    /// <exception cref="IOException">They could not be stored.</exception>
    public static async Task FetchAsync(ClusterContext cluster, TimeSpan untilWritesHaveEnded, CancellationToken cancellationToken)
    {
        // Such a write may not have reached any peer yet.
        var hasStampedWrites = cluster.Metadata.Current.Stored.Values.Any(static keyspace =>
            !keyspace.IsLeaderBased && keyspace.Tables.Values.Any(static table => table.Timestamps == TimestampSource.Server));
        if (hasStampedWrites && untilWritesHaveEnded > TimeSpan.Zero)
        {
            await Task.Delay(untilWritesHaveEnded, cluster.Time, cancellationToken);
        }

        var metadata = cluster.Metadata.Current;
        var tables = metadata.StoredTables.Select(static table => table.StorageId);
        var query = StampCeilings.Query(tables);
        var highest = query.Tables.ToDictionary();
        if (highest.Count == 0)
        {
            return;
        }

        foreach (var peers in metadata.Nodes.Keys.Where(node => node != cluster.Self && cluster.Liveness.IsAlive(node)).Chunk(PeersAtOnce))
        {
            foreach (var asked in Array.ConvertAll(peers, peer => AskAsync(peer, query)))
            {
                var reply = await asked;
                foreach (var (table, ceiling) in reply.Status == ReplyStatus.Ok ? StampCeilings.Read(reply.Body).Tables : [])
                {
                    highest[table] = NewestTimestamp.Later(highest.GetValueOrDefault(table), ceiling);
                }
            }
        }

        var raise = new StampCeilings([.. highest.Select(static one => (one.Key, one.Value))]);
        ReplyStatus status;
        while ((status = (await AskAsync(cluster.Self, raise)).Status) is ReplyStatus.Moved or ReplyStatus.Timeout)
        {
            // Try again: a range has moved meanwhile, or the disk is slow.
        }

        if (status != ReplyStatus.Ok)
        {
            throw new IOException($"The timestamp ceilings could not be stored: {status}");
        }

        Task<ReplyQueue.Reply> AskAsync(NodeId node, StampCeilings body) =>
            cluster.Messenger.AskAsync(node, Verb.StampCeilings, body.ToBytes(), MaxWait, cancellationToken);
    }
}
