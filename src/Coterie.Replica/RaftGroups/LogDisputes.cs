using System.Buffers.Binary;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Replica.RaftGroups.Parts;
using Coterie.Replica.RaftGroups.Store;
using Coterie.Storage.Writer;

namespace Coterie.Replica.RaftGroups;

/// <summary>
/// Makes a Raft member discard its state and start over if its log contradicts a leader's. It first checks that the leader has a majority,
/// because otherwise the leader's log may be the one that no other member shares. See docs/decisions/0009-leader-based.md.
/// </summary>
internal sealed class LogDisputes(GroupMembers members, GroupParts parts)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    public async Task SettleAsync(CancellationToken stopping)
    {
        foreach (var (group, leader, term) in members.Disputes())
        {
            if (await HasCommittedAsync(group, leader, term, stopping))
            {
                GroupLog.StartsOver(parts.Logger, group);
                await members.StartOverAsync(group, () => DiscardAsync(group, stopping));
            }
        }
    }

    /// <summary>Whether the node leads in the term, and has committed an entry of that term.</summary>
    private async Task<bool> HasCommittedAsync(GroupId group, NodeId leader, long term, CancellationToken stopping)
    {
        var body = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(body, group.Value);
        var reply = await parts.Messenger.AskAsync(leader, Verb.GroupProgress, body, AnswerTimeout, stopping);
        try
        {
            return reply.Status == ReplyStatus.Ok && GroupProgress.Read(reply.Body) is { Leads: true } progress && progress.Term == term;
        }
        catch (MalformedDataException exception)
        {
            GroupLog.Malformed(parts.Logger, leader, exception.Message);
            return false;
        }
    }

    private async Task DiscardAsync(GroupId group, CancellationToken stopping)
    {
        while (true)
        {
            var removal = RowsRemoval.ToStartOver(parts, new GroupStore(group));
            if (parts.Writer.TryEnqueue(removal) && await removal.Done == WriteResult.Durable)
            {
                return;
            }

            await Task.Delay(RetryPause, parts.Time, stopping);
        }
    }
}
