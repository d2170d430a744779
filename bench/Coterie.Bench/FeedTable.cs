using Coterie.Clients;

namespace Coterie.Bench;

/// <summary>A table with numbered rows of 100 bytes, and the statements that write it and read its change feed.</summary>
internal sealed class FeedTable(CoterieClient db, CqlName keyspace, string name, bool onePartition)
{
    public const int Shards = 4;

    private const int InFlight = 256;

    public static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    private readonly CqlName _table = new(name);
    private readonly CqlName _records = new($"{name}_feed");
    private readonly CqlName _shards = new($"{name}_feed_shards");
    private readonly long[] _cursors = new long[Shards];
    private long _written;

    public long Written => _written;

    public static async Task<FeedTable> CreateAsync(CoterieClient db, string keyspace, string name, bool hasFeed = true, bool onePartition = false)
    {
        await db.ExecuteAsync(CqlStatement.FromText(
            $"CREATE TABLE {keyspace}.{name} (p bigint, id bigint, v blob, PRIMARY KEY (p, id))" + (hasFeed ? $" WITH feed = {{'shards': {Shards}}}" : "")));
        return new FeedTable(db, new CqlName(keyspace), name, onePartition);
    }

    /// <summary>Writes the next row, and returns its id.</summary>
    public async Task<long> WriteAsync(Consistency level = Consistency.Quorum)
    {
        var (id, value) = (Interlocked.Increment(ref _written), new byte[100]);
        Random.Shared.NextBytes(value);
        await db.ExecuteAsync(
            $"INSERT INTO {keyspace}.{_table} (p, id, v) VALUES ({(onePartition ? 0 : id)}, {id}, {value})",
            new RequestOptions { Consistency = level, SafeToRepeat = true });
        return id;
    }

    /// <summary>Writes as fast as the nodes allow, while the condition holds.</summary>
    public Task WriteWhileAsync(Func<bool> condition, Consistency level = Consistency.Quorum) =>
        Task.WhenAll(Enumerable.Range(0, InFlight).Select(async _ =>
        {
            while (condition())
            {
                await WriteAsync(level);
            }
        }));

    public Task WriteManyAsync(int rows, Consistency level = Consistency.Quorum) => WriteWhileAsync(() => Interlocked.Decrement(ref rows) >= 0, level);

    /// <summary>Waits until the feed has a number for each write.</summary>
    public Task CatchUpAsync() => Polling.UntilAsync($"the feed of {name} has caught up", 2 * PollPause, async () =>
        (await db.QueryAsync<long>($"SELECT newest FROM {keyspace}.{_shards}").ToListAsync()).Sum() >= Written);

    /// <summary>Reads the records after the shard's cursor, moves the cursor, and returns the ids of their rows.</summary>
    public async Task<List<long>> ReadAsync(int shard)
    {
        var records = await db.QueryAsync<(long Number, long Id, byte[] Value)>(
            $"SELECT feed_seq, id, v FROM {keyspace}.{_records} WHERE feed_shard = {shard} AND feed_seq > {_cursors[shard]} LIMIT 1000").ToListAsync();
        _cursors[shard] = records.Count > 0 ? records[^1].Number : _cursors[shard];
        return records.ConvertAll(static record => record.Id);
    }
}
