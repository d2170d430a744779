using Microsoft.Extensions.Logging;

namespace Coterie.Coordinator;

internal static partial class CoordinatorLog
{
    [LoggerMessage(3000, LogLevel.Warning, "Rows of table {Table} from a replica cannot be decoded: {Reason}")]
    public static partial void MalformedRows(ILogger logger, StorageId table, string reason);

    [LoggerMessage(3001, LogLevel.Warning, "Gave up a read of table {Table}: it found no live row in {Steps} steps, only tombstones")]
    public static partial void Fruitless(ILogger logger, StorageId table, int steps);

    [LoggerMessage(3017, LogLevel.Error, "A counter update in table {Table} failed")]
    public static partial void CountFailed(ILogger logger, StorageId table, Exception exception);

    [LoggerMessage(3010, LogLevel.Error, "The replay of hints to {Node} failed; trying again")]
    public static partial void ReplayFailed(ILogger logger, NodeId node, Exception exception);

    [LoggerMessage(3011, LogLevel.Warning, "The hint at {Sequence} is damaged and is left out: {Reason}")]
    public static partial void HintDamaged(ILogger logger, ulong sequence, string reason);

    [LoggerMessage(3012, LogLevel.Warning, "A stored logged batch is damaged and is given up: {Reason}")]
    public static partial void BatchDamaged(ILogger logger, string reason);

    [LoggerMessage(3015, LogLevel.Warning,
        "Logged batch {Batch} was left unfinished for so long that {TooLate} of its {Mutations} partitions are no longer accepted "
        + "by any replica; any of those writes that were not applied earlier are lost")]
    public static partial void BatchTooLate(ILogger logger, Guid batch, int tooLate, int mutations);

    [LoggerMessage(3016, LogLevel.Warning, "Logged batch {Batch} of {Mutations} partitions is given up: all replicas refuse some of it, and it is old")]
    public static partial void BatchGivenUp(ILogger logger, Guid batch, int mutations);

    [LoggerMessage(3013, LogLevel.Information, "Finished logged batch {Batch} of {Mutations} partitions, which was left unfinished")]
    public static partial void BatchReplayed(ILogger logger, Guid batch, int mutations);

    [LoggerMessage(3018, LogLevel.Error, "Consensus maintenance for conditional writes failed; trying again")]
    public static partial void PaxosFailed(ILogger logger, Exception exception);
}
