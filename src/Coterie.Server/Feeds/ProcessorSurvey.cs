using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Coordinator.Reads;
using Coterie.Model.Consistency;
using Coterie.Model.Keys;
using Coterie.Model.Reads;
using Coterie.Model.Rows;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Model.Types;
using Coterie.Server.Services;

namespace Coterie.Server.Feeds;

/// <summary>
/// Finds the .NET client's feed processors and their lag. It compares the checkpoints in their lease tables with the feeds' logs, so it
/// also sees a processor of which no instance runs. It keeps no state and writes nothing.
/// </summary>
public sealed class ProcessorSurvey
{
    /// <summary>The most rows that are read of one lease table. A processor has one for each shard.</summary>
    private const int LeasesMax = 10_000;

    private const int ProcessorsAtOnce = 16;

    /// <summary>The checkpoint of a processor that must read the whole table first.</summary>
    private const long NeedsRebuild = -1;

    private readonly ExecutionServices _services;

    internal ProcessorSurvey(ExecutionServices services) => _services = services;

    private long NowSeconds => _services.Time.GetUtcNow().ToUnixTimeSeconds();

    /// <returns>The processors, and the lease tables whose rows or feeds could not be read at QUORUM in time.</returns>
    public async Task<(List<ProcessorLag> Processors, List<string> Unreadable)> RunAsync(TimeSpan maxWait)
    {
        using var timeout = new CancellationTokenSource(maxWait, _services.Time);
        var keyspaces = _services.Cluster.Metadata.Current.Keyspaces;
        var tables = keyspaces.Values.SelectMany(static keyspace => keyspace.Tables.Values).ToList();
        var feeds = tables.Where(static table => table.Feed is not null).ToLookup(static table => table.Id);
        var (processors, unreadable) = (new List<ProcessorLag>(), new List<string>());
        foreach (var leases in tables.Where(IsLeaseTable))
        {
            try
            {
                timeout.Token.ThrowIfCancellationRequested();
                foreach (var some in (await ReadAsync(keyspaces[leases.Keyspace], leases).WaitAsync(timeout.Token)).Chunk(ProcessorsAtOnce))
                {
                    var lags = await Task.WhenAll(some.Select(partition => LagOfAsync(leases, partition))).WaitAsync(timeout.Token);
                    processors.AddRange(lags.OfType<ProcessorLag>());
                }
            }
            catch (Exception e) when (e is FeedUnavailableException or OperationCanceledException)
            {
                unreadable.Add(CqlText.Name(leases.Keyspace, leases.Name));
            }
        }

        return (processors, unreadable);

        async Task<ProcessorLag?> LagOfAsync(TableSchema leases, PartitionRows partition) =>
            CompositeKey.PartAt(partition.PartitionKey.Span, 2, 1).ToArray() is { Length: 16 } id
            && feeds[new Guid(id, bigEndian: true)].FirstOrDefault() is { Feed: { } feed }
                ? await LagAsync(new FeedRows(_services, keyspaces[feed.Table.Keyspace], feed), leases, partition)
                : null;
    }

    /// <summary>Whether the table is a lease table. Applications choose its name, so it is recognized by its columns.</summary>
    private static bool IsLeaseTable(TableSchema table) =>
        table is { PartitionKey: [{ Name: "processor" }, { Name: "table_id" }], Clustering: [{ Name: "shard" } shard] }
        && shard.Type == NativeType.Int
        && table.Column("checkpoint")?.Type == NativeType.BigInt
        && table.Column("beats") is { Kind: ColumnKind.Static };

    private async Task<IReadOnlyList<PartitionRows>> ReadAsync(KeyspaceSchema keyspace, TableSchema leases)
    {
        var command = new ReadCommand
        {
            Table = leases.StorageId,
            NowSeconds = NowSeconds,
            Token = Token.Minimum,
            EndToken = new Token(long.MaxValue),
            Slices = [RowSlice.All],
            WithStatic = true,
            Limit = LeasesMax,
        };
        var quorum = Requirements.Of(keyspace, _services.LocalDatacenter)[(int)ConsistencyLevel.Quorum];
        var read = await _services.Coordinators.Reads.ReadAsync(
            new ReadRequest(keyspace, leases, command, quorum, _services.Timeouts.Read, WantReport: false));
        FeedUnavailableException.ThrowUnlessSuccess(read.Outcome);
        return read.Partitions;
    }

    /// <returns>Null if the processor's checkpoints were deleted.</returns>
    private async Task<ProcessorLag?> LagAsync(FeedRows rows, TableSchema leases, PartitionRows partition)
    {
        var checkpoints = partition.Rows.Select(row => CheckpointOf(leases, row)).OfType<Checkpoint>()
            .Where(checkpoint => (uint)checkpoint.Shard < rows.Feed.Options.Shards).ToList();
        if (checkpoints.Count == 0)
        {
            return null;
        }

        var shards = await Task.WhenAll(checkpoints.Select(checkpoint => LagAsync(rows, checkpoint)));
        var name = Encoding.UTF8.GetString(CompositeKey.PartAt(partition.PartitionKey.Span, 2, 0));
        return new ProcessorLag(name, rows.Feed.Table, leases)
        {
            Records = shards.Sum(static shard => shard.Records),
            Seconds = shards.Max(static shard => shard.Seconds),
            IsRebuilding = checkpoints.Exists(static checkpoint => checkpoint.Number == NeedsRebuild),
            SecondsSinceRenewals = SecondsSinceRenewals(leases, partition.Static),
        };
    }

    private async Task<(long Records, long Seconds)> LagAsync(FeedRows rows, Checkpoint checkpoint)
    {
        if (checkpoint.Number < 0)
        {
            return (0, SecondsSince(checkpoint.Written));
        }

        var log = new ShardLog(rows, checkpoint.Shard);
        var head = await log.PositionAsync();
        if (head.Last <= checkpoint.Number)
        {
            return (0, 0);
        }

        // Find the batch with the first unprocessed record. The newest batch is taken from the shard's head, because it may not be
        // published yet. An earlier batch is missing only if it has expired.
        var next = checkpoint.Number + 1;
        var batch = next >= head.First ? head : (await log.RowsFromAsync(next, 1)).Rows.FirstOrDefault();
        var seconds = batch is null || batch.First > next ? rows.Feed.Options.KeepSeconds : rows.NowSeconds - batch.AppendedAt;
        return (head.Last - checkpoint.Number, Math.Max(0, seconds));
    }

    private Checkpoint? CheckpointOf(TableSchema leases, RowEntry entry)
    {
        var column = leases.Column("checkpoint")!.Id;
        var shard = new ArrayBufferWriter<byte>();
        EntryKey.ReadClustering(leases.Clustering[0], entry.EntryKey.Span[1..], shard);
        for (var row = new RowReader(entry.Row.Span); shard.WrittenCount == sizeof(int) && row.MoveNext();)
        {
            if (row.Part == RowPart.SimpleColumn && row.Column == column && row.Cell.IsLive(NowSeconds)
                && row.Cell.Value.Length == sizeof(long))
            {
                var number = BinaryPrimitives.ReadInt64BigEndian(row.Cell.Value);
                return new Checkpoint(BinaryPrimitives.ReadInt32BigEndian(shard.WrittenSpan), number, row.Cell.Timestamp);
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the seconds since each processor instance last renewed its leases, which it does by writing its element of <c>beats</c>.
    /// </summary>
    private List<long> SecondsSinceRenewals(TableSchema leases, ReadOnlyMemory<byte> statics)
    {
        var (column, ages) = (leases.Column("beats")!.Id, new List<long>());
        if (statics.IsEmpty)
        {
            return ages;
        }

        for (var row = new RowReader(statics.Span); row.MoveNext();)
        {
            if (row.Part == RowPart.Element && row.Column == column && row.Cell.IsLive(NowSeconds))
            {
                ages.Add(SecondsSince(row.Cell.Timestamp));
            }
        }

        return ages;
    }

    private long SecondsSince(WriteTimestamp written) =>
        Math.Clamp(NowSeconds - (written.Microseconds / TimeSpan.MicrosecondsPerSecond), 0, NowSeconds);

    private sealed record Checkpoint(int Shard, long Number, WriteTimestamp Written);
}

/// <summary>How far a processor's stored checkpoints are behind the feed of a table.</summary>
/// <param name="Leases">The table that has the processor's leases and checkpoints.</param>
public sealed record ProcessorLag(string Name, TableSchema Table, TableSchema Leases)
{
    /// <summary>The records after the checkpoints, in all shards.</summary>
    public long Records { get; init; }

    /// <summary>The age of the oldest of those records, or how long a rebuild has been due.</summary>
    public long Seconds { get; init; }

    public bool IsRebuilding { get; init; }

    /// <summary>For each instance that has not left, the time since it renewed its leases.</summary>
    public IReadOnlyList<long> SecondsSinceRenewals { get; init; } = [];
}
