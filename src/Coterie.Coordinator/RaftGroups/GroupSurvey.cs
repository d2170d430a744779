using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>Queries the progress of a Raft group's members before and after a read from any replica, for the replica report. A member's staleness is at most
/// the leader's commit index after the read, minus the member's applied index before the read.</summary>
internal sealed class GroupSurvey(IMessenger messenger, Distances distances)
{
    /// <summary>A member that does not reply within this time is left out.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(200);

    /// <summary>Queries one member's progress. Null if it gives no valid reply.</summary>
    public async Task<GroupProgress?> AskAsync(NodeId member, ReplicaSet members, TimeSpan maxWait) =>
        Read(await messenger.AskAsync(member, Verb.GroupProgress, LeaderRequests.Body(members, []), maxWait, CancellationToken.None));

    public async Task<IReadOnlyDictionary<NodeId, GroupProgress>> AskAsync(ReplicaSet members)
    {
        var maxWait = distances.Wait(MaxWait, trips: 1, members.Nodes.AsSpan());
        var asked = members.Nodes.Select(node => (node, AskAsync(node, members, maxWait))).ToList();
        var known = new SortedDictionary<NodeId, GroupProgress>();
        foreach (var (node, pending) in asked)
        {
            if (await pending is { } progress)
            {
                known.Add(node, progress);
            }
        }

        return known;
    }

    /// <summary>Adds the Raft leader, and each queried replica's maximum lag, to a replica report.</summary>
    public static ReplicaReport WithProgress(ReplicaReport report, IReadOnlyDictionary<NodeId, GroupProgress> before, IReadOnlyDictionary<NodeId, GroupProgress> after)
    {
        (NodeId Node, GroupProgress Progress)? leader = null;
        foreach (var (node, progress) in after)
        {
            if (progress.Leads && (leader is null || progress.Term > leader.Value.Progress.Term))
            {
                leader = (node, progress);
            }
        }

        return new ReplicaReport
        {
            Required = report.Required,
            Parts = report.Parts,
            IsLeaderBased = true,
            Replicas = [.. report.Replicas.Select(entry => entry with
            {
                Leads = leader?.Node == entry.Node,
                Behind = entry.Asked && leader is { } one && before.TryGetValue(entry.Node, out var then) ? Math.Max(0, one.Progress.Committed - then.Applied) : null,
            })],
        };
    }

    /// <summary>Marks every replica in the report as a Raft leader with no lag, for a read that leaders served.</summary>
    public static ReplicaReport AsLeaderRead(ReplicaReport report) => new()
    {
        Required = report.Required,
        Parts = report.Parts,
        IsLeaderBased = true,
        Replicas = [.. report.Replicas.Select(static entry => entry with { Leads = true, Behind = 0 })],
    };

    private static GroupProgress? Read(in ReplyQueue.Reply reply)
    {
        try
        {
            return reply.Status == ReplyStatus.Ok ? GroupProgress.Read(reply.Body) : null;
        }
        catch (MalformedDataException)
        {
            return null;
        }
    }
}
