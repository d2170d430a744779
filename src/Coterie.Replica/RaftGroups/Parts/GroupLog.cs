using Microsoft.Extensions.Logging;

namespace Coterie.Replica.RaftGroups.Parts;

internal static partial class GroupLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Member of group {Group} with {Nodes} nodes, which agree by Raft")]
    public static partial void Joined(ILogger logger, GroupId group, int nodes);

    [LoggerMessage(Level = LogLevel.Information, Message = "Group {Group}: other nodes now hold this node's data for it")]
    public static partial void Left(ILogger logger, GroupId group);

    [LoggerMessage(Level = LogLevel.Information, Message = "Group {Group}: this node becomes a member and receives the data from the others")]
    public static partial void Seated(ILogger logger, GroupId group);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A Raft message from {From} was dropped: {Reason}")]
    public static partial void Malformed(ILogger logger, NodeId from, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Group {Group} is divided: from now on it keeps a part of its ranges, and other groups the rest")]
    public static partial void Divided(ILogger logger, GroupId group);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Group {Group}: what this member lacks is no longer in any log; its rows are fetched from {Source}, "
            + "and reads of them are refused until they are here")]
    public static partial void Fetching(ILogger logger, GroupId group, NodeId source);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Group {Group}: this member's rows differ from the majority's, and are replaced. Check this machine's memory and disk")]
    public static partial void Outvoted(ILogger logger, GroupId group);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Group {Group}: this member's log contradicts the majority's, as after a rollback; its log and rows are replaced")]
    public static partial void StartsOver(ILogger logger, GroupId group);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Group {Group} had lost its majority, and continues from this member's copy")]
    public static partial void Restarted(ILogger logger, GroupId group);

    [LoggerMessage(Level = LogLevel.Error, Message = "Group {Group}: its log is damaged, so this member does not start: {Reason}")]
    public static partial void LogDamaged(ILogger logger, GroupId group, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Group {Group}: all rows are here")]
    public static partial void Fetched(ILogger logger, GroupId group);

    [LoggerMessage(Level = LogLevel.Information, Message = "Group {Group}: this member had lost its store; it has everything back, and counts again")]
    public static partial void Counts(ILogger logger, GroupId group);
}
