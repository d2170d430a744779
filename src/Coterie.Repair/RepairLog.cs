using Microsoft.Extensions.Logging;

namespace Coterie.Repair;

internal static partial class RepairLog
{
    [LoggerMessage(3000, LogLevel.Information, "Repaired {Keyspace}.{Table} with {Peer}: {Rows} rows differed, {Sent} were sent")]
    public static partial void Repaired(this ILogger logger, string keyspace, string table, NodeId peer, long rows, long sent);

    [LoggerMessage(3001, LogLevel.Debug, "Comparing {Keyspace}.{Table} with {Peer} ended early: {Reason}")]
    public static partial void ExchangeFailed(this ILogger logger, string keyspace, string table, NodeId peer, string reason);

    [LoggerMessage(3002, LogLevel.Warning, "Comparing {Keyspace}.{Table} with {Peer} got an invalid answer: {Reason}")]
    public static partial void Nonsense(this ILogger logger, string keyspace, string table, NodeId peer, string reason);

    [LoggerMessage(3003, LogLevel.Error, "Background repair has stopped")]
    public static partial void Stopped(this ILogger logger, Exception exception);

    [LoggerMessage(3004, LogLevel.Error, "Comparing {Keyspace}.{Table} with {Peer} hit an unexpected error; trying again")]
    public static partial void ExchangeBroken(this ILogger logger, string keyspace, string table, NodeId peer, Exception exception);

    [LoggerMessage(3005, LogLevel.Error, "The members of Raft group {Group} have different rows of {Tables} at the same log index")]
    public static partial void MembersDiffer(this ILogger logger, GroupId group, string tables);

    [LoggerMessage(3006, LogLevel.Error, "No majority of Raft group {Group} agrees on all rows, so no member is refilled")]
    public static partial void NoMajority(this ILogger logger, GroupId group);

    [LoggerMessage(3007, LogLevel.Warning, "{Member} differs from the majority of Raft group {Group}, and is refilled")]
    public static partial void Refilling(this ILogger logger, GroupId group, NodeId member);

    [LoggerMessage(
        3008,
        LogLevel.Warning,
        "In {Leaves} leaves of {Keyspace}.{Table}, replicas that got the same writes have different rows. "
            + "Check the disk and memory of {Suspects}")]
    public static partial void LeavesWrong(this ILogger logger, long leaves, string keyspace, string table, string suspects);
}
