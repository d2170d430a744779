using System.Diagnostics.CodeAnalysis;
using Coterie.Clients.Connections;
using Coterie.Clients.Mapping;

namespace Coterie.Clients.Feeds;

/// <summary>Holds the cursor of one shard, and decides when to read the shard again.</summary>
internal sealed class ShardPoller<[DynamicallyAccessedMembers(TypeShape.Members)] T>(FeedReader<T> feed, int shard, long? after, Guid? tableId)
{
    private const double PauseMillisecondsMin = 20;
    private const double PauseMillisecondsMax = 200;
    private const int PollsOfTableCheck = 20;

    private bool _readsAtOnce = true;
    private int _emptyPolls;

    /// <summary>Waits for the next records, and returns at least one.</summary>
    public async Task<FeedRecord<T>[]> NextAsync(CancellationToken cancellationToken)
    {
        await Scheduling.LeaveContext();
        var time = feed.Db.Runner.Topology.Environment.Time;
        var began = time.GetTimestamp();
        while (true)
        {
            if (!_readsAtOnce)
            {
                // The shortest pause applies for two seconds after a record, and the longest after twenty.
                var pause = Math.Clamp(time.GetElapsedTime(began).TotalMilliseconds / 100, PauseMillisecondsMin, PauseMillisecondsMax);
                await Task.Delay(TimeSpan.FromMilliseconds(pause), time, cancellationToken);
            }

            (var records, var readFrom, _readsAtOnce) = await feed.Db.RetryAsync(() => ReadAsync(cancellationToken), cancellationToken);
            if (records is [.., var last])
            {
                after = last.Number;
                return (tableId ??= readFrom) == readFrom ? records : throw feed.Replaced();
            }
        }
    }

    private async Task<FeedReader<T>.Page> ReadAsync(CancellationToken cancellationToken)
    {
        // An empty shard gets a cursor now. Otherwise its first records could expire unnoticed during an outage.
        if (after is null && (await feed.ShardsAsync(cancellationToken)).ElementAtOrDefault(shard) is { } kept && kept.Oldest > kept.Newest)
        {
            after = kept.Newest;
        }

        var page = await feed.ReadAsync(shard, after, cancellationToken);
        _emptyPolls = page.Records is [] ? _emptyPolls + 1 : 0;
        if (tableId is { } followed && _emptyPolls >= PollsOfTableCheck)
        {
            await feed.CheckTableAsync(followed, cancellationToken);
            _emptyPolls = 0;
        }

        return page;
    }
}
