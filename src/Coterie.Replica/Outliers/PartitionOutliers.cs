using Coterie.Model.Keys;
using Microsoft.Extensions.Logging;

namespace Coterie.Replica.Outliers;

/// <summary>Tracks this node's outliers: hot partitions, huge partitions, and reads that skip too many deleted rows.</summary>
public sealed partial class PartitionOutliers
{
    private static readonly TimeSpan Memory = TimeSpan.FromHours(1);

    private readonly OutlierOptions _options;
    private readonly LiveTables _tables;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly OutlierList _hot = new(Memory);
    private readonly OutlierList _huge = new(TimeSpan.FromDays(1));
    private readonly OutlierList _deleted = new(Memory);

    public PartitionOutliers(OutlierOptions options, LiveTables tables, TimeProvider time, ILogger<PartitionOutliers> log)
    {
        _options = options;
        _tables = tables;
        _time = time;
        _log = log;
        Requests = new HotPartitions(options, time, this);
    }

    /// <summary>The hottest partitions of the last hour, by requests per second.</summary>
    public IReadOnlyList<Outlier> HotPartitions => _hot.At(_time.GetUtcNow());

    /// <summary>The largest partitions at the last size scan, by bytes.</summary>
    public IReadOnlyList<Outlier> HugePartitions => _huge.At(_time.GetUtcNow());

    /// <summary>The reads of the last hour that skipped the most deleted rows.</summary>
    public IReadOnlyList<Outlier> DeletedRows => _deleted.At(_time.GetUtcNow());

    /// <summary>How many times a partition was found hot in a ten-second window.</summary>
    public Counter HotSeen { get; } = new();

    public Counter ReadsOfDeleted { get; } = new();

    /// <summary>The hot partition detector, which is notified of every request.</summary>
    internal HotPartitions Requests { get; }

    /// <summary>Records a finished read if it skipped too many deleted rows. Called for every read (hot path).</summary>
    /// <param name="partitionKey">Empty for a read of a range of partitions.</param>
    internal void Read(StorageId table, ReadOnlySpan<byte> partitionKey, int deletedRows)
    {
        if (deletedRows >= _options.DeletedRows && _options.DeletedRows > 0)
        {
            ReadsOfDeleted.Increment();
            if (Note(_deleted, table, partitionKey, deletedRows) is { } seen)
            {
                LogDeleted(seen.Keyspace, seen.Table, Where(partitionKey), deletedRows);
            }
        }
    }

    internal void Hot(StorageId table, ReadOnlySpan<byte> partitionKey, long perSecond, double share)
    {
        HotSeen.Increment();
        if (Note(_hot, table, partitionKey, perSecond, share) is { } seen)
        {
            LogHot(seen.Keyspace, seen.Table, Where(partitionKey), perSecond, (int)Math.Round(100 * share));
        }
    }

    internal void Huge(StorageId table, ReadOnlySpan<byte> partitionKey, long bytes)
    {
        if (Note(_huge, table, partitionKey, bytes) is { } seen)
        {
            LogHuge(seen.Keyspace, seen.Table, Where(partitionKey), bytes >> 20);
        }
    }

    /// <summary>Reports that a scan of all partition sizes has finished.</summary>
    /// <param name="began">When the scan began. Partitions not seen since then are removed from the list.</param>
    internal void SizesRead(DateTimeOffset began) => _huge.ForgetBefore(began);

    /// <summary>The log has only the token, since a key may be a secret, such as a session's id.</summary>
    private static string Where(ReadOnlySpan<byte> partitionKey) =>
        partitionKey.IsEmpty ? "many partitions" : $"token {Partitioner.TokenOf(partitionKey).Value}";

    /// <returns>The outlier if it should be logged; otherwise null.</returns>
    private Outlier? Note(OutlierList list, StorageId table, ReadOnlySpan<byte> partitionKey, long value, double share = 0)
    {
        // A feed's hidden tables have hot partitions and many tombstones by design.
        if (_tables.Find(table) is not { PartOf: null } schema)
        {
            return null;
        }

        var outlier = new Outlier(schema.Keyspace, schema.Name, partitionKey.IsEmpty ? "" : PartitionText.Of(schema, partitionKey), value, share, _time.GetUtcNow());
        return list.Note(outlier) ? outlier : null;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A read of {Keyspace}.{Table} ({Key}) skipped {Count} deleted rows")]
    private partial void LogDeleted(string keyspace, string table, string key, int count);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A partition of {Keyspace}.{Table} is hot ({Key}): {PerSecond} requests a second, {Percent} % of this node's")]
    private partial void LogHot(string keyspace, string table, string key, long perSecond, int percent);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A partition of {Keyspace}.{Table} is huge ({Key}): {MebiBytes} MiB on the disk")]
    private partial void LogHuge(string keyspace, string table, string key, long mebiBytes);
}
