using Microsoft.Extensions.Logging;

namespace Coterie.Replica;

internal static partial class ReplicaLog
{
    [LoggerMessage(2000, LogLevel.Warning, "Refused a {What} from {Node}: {Reason}")]
    public static partial void Malformed(ILogger logger, string what, NodeId node, string reason);

    [LoggerMessage(2001, LogLevel.Error, "Damaged data found by a read of table {Table}")]
    public static partial void Corrupt(ILogger logger, StorageId table, Exception exception);

    [LoggerMessage(2002, LogLevel.Warning, "Refused a read of table {Table}: {Reason}")]
    public static partial void Tombstones(ILogger logger, StorageId table, string reason);

    [LoggerMessage(2040, LogLevel.Information, "Removed rows of table {Table} that other nodes keep now")]
    public static partial void RangeRemoved(ILogger logger, StorageId table);

    [LoggerMessage(2041, LogLevel.Warning, "Ranges that have moved could not be followed yet; trying again")]
    public static partial void RangesNotFollowed(ILogger logger, Exception exception);

    [LoggerMessage(2010, LogLevel.Error, "A leaf could not be read")]
    public static partial void LeafNotRead(ILogger logger, Exception exception);

    [LoggerMessage(2014, LogLevel.Warning, "The leaf at {Start} did not match its hash of {Expected} entries, though nothing was written to it; it has {Found} and will be compared again")]
    public static partial void LeafWrong(ILogger logger, string start, long expected, long found);

    [LoggerMessage(2011, LogLevel.Information, "Removed the rows of table {Table}, which was dropped or truncated")]
    public static partial void TableRemoved(ILogger logger, StorageId table);

    [LoggerMessage(2015, LogLevel.Information, "Index {Index} of table {Keyspace}.{Table} is built")]
    public static partial void IndexBuilt(ILogger logger, StorageId index, string keyspace, string table);

    [LoggerMessage(2018, LogLevel.Information, "Index {Index} of table {Keyspace}.{Table} is being built: {Percent} %")]
    public static partial void IndexBuilding(ILogger logger, StorageId index, string keyspace, string table, int percent);

    [LoggerMessage(2019, LogLevel.Information, "Deleted what was left of dropped columns in {Count} rows of {Keyspace}.{Table}")]
    public static partial void DroppedColumnsDeleted(ILogger logger, string keyspace, string table, long count);

    [LoggerMessage(2020, LogLevel.Error, "What is left of dropped columns could not be deleted")]
    public static partial void DroppedColumnsLeft(ILogger logger, Exception exception);

    [LoggerMessage(2016, LogLevel.Information, "Removed the entries of index {Index}, which was dropped or truncated")]
    public static partial void IndexRemoved(ILogger logger, StorageId index);

    [LoggerMessage(2017, LogLevel.Error, "An index could not be built or swept")]
    public static partial void IndexNotKept(ILogger logger, Exception exception);

    [LoggerMessage(2012, LogLevel.Error, "A {Verb} request could not be answered")]
    public static partial void TreeNotAnswered(ILogger logger, Cluster.Transport.Verb verb, Exception exception);

    [LoggerMessage(2013, LogLevel.Error, "A sweep of table {Table} ended early")]
    public static partial void SweepFailed(ILogger logger, StorageId table, Exception exception);

    [LoggerMessage(2022, LogLevel.Error, "The sizes of the partitions of table {Table} could not be read")]
    public static partial void SizesNotRead(ILogger logger, StorageId table, Exception exception);

    [LoggerMessage(2003, LogLevel.Error, "A read of table {Table} failed")]
    public static partial void ReadFailed(ILogger logger, StorageId table, Exception exception);

    [LoggerMessage(2010, LogLevel.Error, "Hints, or batches under way, cannot be read")]
    public static partial void HintsUnreadable(ILogger logger, Exception exception);

    [LoggerMessage(2070, LogLevel.Warning, "An exchange of table {Table} with {Peer} was refused: {Reason}")]
    public static partial void ExchangeRefused(ILogger logger, StorageId table, NodeId peer, string reason);

    [LoggerMessage(2021, LogLevel.Error, "A consensus request for a conditional write could not be answered")]
    public static partial void PaxosFailed(ILogger logger, Exception exception);
}
