using Microsoft.Extensions.Logging;

namespace Coterie.Node.Runtime;

internal static partial class NodeLog
{
    [LoggerMessage(40, LogLevel.Critical, "The node is stopping: it is not safe to continue.")]
    public static partial void Fatal(this ILogger log, Exception error);

    [LoggerMessage(52, LogLevel.Error, "{Loop} failed and will restart in a few seconds.")]
    public static partial void LoopFailed(this ILogger log, string loop, Exception error);

    [LoggerMessage(41, LogLevel.Warning, "The clock's ceiling could not be saved: {Reason}")]
    public static partial void CeilingNotKept(this ILogger log, string reason);

    [LoggerMessage(42, LogLevel.Information, "Node {Node} serves.")]
    public static partial void Serving(this ILogger log, Model.Ids.NodeId node);

    [LoggerMessage(43, LogLevel.Information, "Not every peer has answered yet; serving clients without waiting for the rest.")]
    public static partial void FirstRoundIncomplete(this ILogger log);

    [LoggerMessage(44, LogLevel.Information,
        "The last stop was not a clean one: the timestamp clock is {Lead} ahead of the wall clock, "
        + "so this node waits until the others can accept its timestamps.")]
    public static partial void ClockAhead(this ILogger log, TimeSpan lead);

    [LoggerMessage(70, LogLevel.Warning,
        "This node's timestamps were {Lead} ahead because a clock was wrong, and have been set back. "
        + "Rows that were written meanwhile keep their timestamps.")]
    public static partial void ClockRewound(this ILogger log, TimeSpan lead);

    [LoggerMessage(72, LogLevel.Warning,
        "This node's timestamps are {Lead} ahead of its time, so its writes win over later ones. "
        + "If the clocks are right now, run: coterie reset-floors")]
    public static partial void ClockFarAhead(this ILogger log, TimeSpan lead);

    [LoggerMessage(71, LogLevel.Error,
        "This node refuses writes to {Tables} tables because a wrong clock has moved their floors into the future. "
        + "Correct all clocks, then run: coterie reset-floors")]
    public static partial void FloorsAhead(this ILogger log, int tables);

    [LoggerMessage(46, LogLevel.Warning,
        "The machine went down while writes were not synced: what this node acknowledged last may be lost. "
        + "It answers no reads of a range until it has synced with all other replicas of that range; "
        + "data with no other replica cannot be recovered.")]
    public static partial void WritesLost(this ILogger log);

    [LoggerMessage(47, LogLevel.Warning,
        "The machine went down while writes were not synced: what this node acknowledged last may be lost, "
        + "and there is no other node to recover it from.")]
    public static partial void WritesLostAlone(this ILogger log);

    [LoggerMessage(45, LogLevel.Warning,
        "The store is empty, but the cluster knows this node as {Node}: its data is lost. It resumes that identity, "
        + "and answers no reads of a range until it has synced with all other replicas of that range.")]
    public static partial void StoreLost(this ILogger log, Model.Ids.NodeId node);

    [LoggerMessage(76, LogLevel.Warning,
        "This node uses its old disk, because AcceptOldDisk is set. Deleted rows may return, and it has forgotten its later votes. "
        + "It answers no reads of a range until it has synced with all other replicas of that range. Remove the setting now.")]
    public static partial void OldStoreAccepted(this ILogger log);

    [LoggerMessage(130, LogLevel.Warning,
        "The lost store was put back. This node keeps its rows, and gets the later writes from the other replicas.")]
    public static partial void StorePutBack(this ILogger log);

    [LoggerMessage(131, LogLevel.Error,
        "Stored data is damaged: {Reason}. The store will be set aside once the other replicas are complete and have its readable rows; "
        + "until then, intact data is still served")]
    public static partial void StoreDamaged(this ILogger log, string reason);

    [LoggerMessage(48, LogLevel.Warning,
        "This node lacks data that others have: it answers no reads of {Count} tables and replica groups until it has everything back. "
        + "Do not remove any other node's data until this node reports that it is whole.")]
    public static partial void Incomplete(this ILogger log, int count);

    [LoggerMessage(111, LogLevel.Warning,
        "This node has started on a snapshot. Every feed now has a break, and every DynamoDB stream is closed and followed by a new one. "
        + "Rebuild what their readers have derived.")]
    public static partial void FeedsBroken(this ILogger log);

    [LoggerMessage(120, LogLevel.Warning,
        "The cluster has recorded its rollback. It refuses every store that has not taken part, including copies of volumes from before.")]
    public static partial void RollbackRecorded(this ILogger log);

    [LoggerMessage(50, LogLevel.Information, "{Reason}")]
    public static partial void Left(this ILogger log, string reason);

    [LoggerMessage(51, LogLevel.Warning, "This node does not serve clients yet: {Reason}")]
    public static partial void Lonely(this ILogger log, string reason);

    [LoggerMessage(49, LogLevel.Information, "This node is whole: it has recovered what it lost.")]
    public static partial void Whole(this ILogger log);
}
