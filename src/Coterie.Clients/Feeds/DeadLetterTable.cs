using Coterie.Clients.Mapping;

namespace Coterie.Clients.Feeds;

/// <summary>
/// The statements on one processor's dead letters. Every write is conditional, so that clients' clocks do not affect their order.
/// </summary>
/// <param name="followed">The name of the table whose feed is processed. Unlike its id, the name survives a restore.</param>
internal sealed class DeadLetterTable(CoterieClient db, CqlName table, string processor, string followed)
{
    private const int ErrorCharsMax = 16 * 1024;

    private static readonly RequestOptions Quorum = new() { Consistency = Consistency.Quorum, SafeToRepeat = true };

    public CqlStatement Definition => $"""
        CREATE TABLE IF NOT EXISTS {table} (processor text, table_name text, shard int, number bigint, id uuid, operation text,
            written_at bigint, metadata blob, data blob, error text, failed_at timestamp,
            PRIMARY KEY ((processor, table_name), shard, number, id))
        """;

    private CqlStatement Partition => $"{table} WHERE processor = {processor} AND table_name = {followed}";

    public Task<ExecuteResult> AddAsync(FeedRecord<RawRow> record, Exception error, CancellationToken cancellationToken)
    {
        // Runes, because half of a surrogate pair cannot be stored.
        var text = string.Concat(error.ToString().EnumerateRunes().Take(ErrorCharsMax));
        CqlStatement insert = $"""
            INSERT INTO {table} (processor, table_name, shard, number, id, operation, written_at, metadata, data, error, failed_at)
            VALUES ({processor}, {followed}, {record.Shard}, {record.Number}, {record.Id}, {record.Operation}, {record.Timestamp},
                {record.Row.Columns}, {record.Row.Values}, {text}, currentTimestamp()) IF NOT EXISTS
            """;
        return db.ExecuteAsync(insert, Quorum, cancellationToken);
    }

    public IAsyncEnumerable<Row> ReadAsync(CancellationToken cancellationToken) =>
        db.QueryAsync<Row>($"SELECT * FROM {Partition}", Quorum, cancellationToken);

    public Task RemoveAsync(Row row, CancellationToken cancellationToken) => db.ExecuteAsync(
        $"DELETE FROM {Partition} AND shard = {row.Shard} AND number = {row.Number} AND id = {row.Id} IF EXISTS",
        Quorum,
        cancellationToken);

    internal sealed record Row(
        int Shard, long Number, Guid Id, FeedOperation Operation, long WrittenAt, byte[] Metadata, byte[] Data,
        string Error, DateTimeOffset FailedAt);
}
