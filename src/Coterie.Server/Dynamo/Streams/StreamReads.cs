using Coterie.Dynamo;
using Coterie.Dynamo.Answers;
using Coterie.Dynamo.Streams;
using Coterie.Server.Dynamo.Items;
using Coterie.Server.Feeds;
using Coterie.Server.Services;

namespace Coterie.Server.Dynamo.Streams;

/// <summary>Reads the shards of streams, at their leaders. Failures are converted to DynamoDB errors.</summary>
internal sealed class StreamReads(ExecutionServices services)
{
    /// <summary>Changes get their numbers after they are acknowledged. A LATEST iterator waits this long, so that it normally begins after them.</summary>
    private static readonly TimeSpan NumberingTime = TimeSpan.FromMilliseconds(100);

    public async Task<DynamoAnswer> ReadAsync(ShardPlan plan)
    {
        var (start, page) = (plan.From, new RecordPage(plan.From));
        if (plan is IteratorPlan { IsLatest: true } latest)
        {
            await Task.Delay(services.Cluster.Distances.Wait(NumberingTime, trips: 3), services.Time);
            return latest.Answer((start.End ?? await NewestAsync(start.Stream, start.Shard)) + 1);
        }

        if (plan is IteratorPlan oldest && start.Next == ShardPosition.Oldest)
        {
            return oldest.Answer(start.Next);
        }

        // For an iterator, reading its first record checks that the number is valid and has not expired.
        var reader = new ShardReader(RowsOf(start.Stream), start.Shard, page, client: null);
        await ConvertAsync(reader.ReadAsync(start.Next == ShardPosition.Oldest ? null : start.Next, start.End ?? long.MaxValue, (plan as RecordsPlan)?.Limit ?? 1));
        return (plan as IteratorPlan)?.Answer(start.Next) ?? page.Answer(reader.Next);
    }

    /// <summary>The last number that the shard has given.</summary>
    public async Task<long> NewestAsync(DynamoStream stream, int shard) => (await ConvertAsync(new ShardLog(RowsOf(stream), shard).PositionAsync())).Last;

    private static async Task<T> ConvertAsync<T>(Task<T> read)
    {
        try
        {
            return await read;
        }
        catch (FeedUnavailableException failed)
        {
            throw ItemRows.ErrorOf(failed.Outcome);
        }
        catch (InvalidCursorException invalid)
        {
            throw invalid.HasExpired
                ? new DynamoException("TrimmedDataAccessException", "The operation attempted to read past the oldest stream record in a shard")
                : DynamoException.Validation("Invalid SequenceNumber for the shard: it has not been given yet");
        }
    }

    private FeedRows RowsOf(DynamoStream stream) => new(services, stream.Table.Keyspace, stream.Feed);
}
