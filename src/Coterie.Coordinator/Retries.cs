using Coterie.Cluster;
using Coterie.Cluster.Ring;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;

namespace Coterie.Coordinator;

/// <summary>A request that can be sent again after the metadata has changed.</summary>
internal interface IRequest<TSelf>
{
    TableSchema Table { get; }

    TimeSpan Timeout { get; init; }

    /// <summary>Whether the request reads or writes any of the group's ranges.</summary>
    bool Needs(ReplicaGroup group);

    /// <summary>The same request under the storage id that a TRUNCATE has given its table.</summary>
    TSelf In(TableSchema table);
}

internal interface IOutcome
{
    RequestOutcome Outcome { get; init; }
}

/// <summary>Retries of requests that failed because the metadata changed while they ran.</summary>
internal static class Retries
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>Whether replicas chosen at that epoch may be outdated. Needed because a replica that has left sends no refusal; it looks dead.</summary>
    public static bool HasMovedSince(this ClusterMetadata now, Epoch placed) => now.Ring.Epoch > placed || now.Ring.LeastPlaced > placed;

    /// <summary>Resends a request that ended as <see cref="RequestResult.Moved"/> to the new replicas, until its timeout.</summary>
    /// <remarks>Nothing is applied twice: a write keeps its timestamp, and an increment is Moved only if it was not applied.</remarks>
    public static async Task<TOutcome> RetryMovedAsync<TRequest, TOutcome>(
        this ClusterContext cluster, TRequest request, TOutcome first, Func<TRequest, ValueTask<TOutcome>> send)
        where TRequest : struct, IRequest<TRequest>
        where TOutcome : struct, IOutcome
    {
        var began = cluster.Time.GetTimestamp();
        for (var tries = 1; ; tries++)
        {
            await cluster.CatchUpAsync();
            var left = request.Timeout - cluster.Time.GetElapsedTime(began);
            if (left <= TimeSpan.Zero)
            {
                return first with { Outcome = first.Outcome with { Result = RequestResult.Timeout } };
            }

            var outcome = await send(request with { Timeout = left });
            if (outcome.Outcome.Result != RequestResult.Moved)
            {
                return outcome;
            }

            await Task.Delay(Pause * tries, cluster.Time);
        }
    }

    /// <summary>Returns the table's current schema if a TRUNCATE may have made the request fail; otherwise null.</summary>
    /// <remarks>Replicas refuse requests for the old storage id; the request ends as a timeout if the other replicas do not reply. A retry applies nothing
    /// twice, since the old data is gone. A request for a dropped table must not reach a later table of the same name.</remarks>
    public static async Task<TableSchema?> FindTruncatedAsync(this ClusterContext cluster, TableSchema table, RequestResult result)
    {
        if (result is not (RequestResult.Failure or RequestResult.Timeout))
        {
            return null;
        }

        await cluster.CatchUpAsync();
        var now = cluster.Metadata.Current.Table(table.Keyspace, table.Name);
        return now?.Id == table.Id && now.StorageId != table.StorageId && now.IsAddWins == table.IsAddWins ? now : null;
    }
}
