using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Messages;
using Coterie.Model.Pooling;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Finds a Raft group's leader and sends it requests, waiting while there is none. A member that is not the leader does nothing, so trying
/// the next is safe. A write whose reply is lost is resent to the next leader, which detects a duplicate by its id
/// (<see cref="RetryableWrite"/>).
/// </summary>
/// <remarks>
/// A node that is a member uses its own Raft state. It sends nothing during an election, because the old leader might accept a write and
/// never reply. Other nodes, and a member that is leaving the group, try the members in turn, starting with the last known leader.
/// Meanwhile any or all members, including this node, may be replaced.
/// </remarks>
/// <param name="membersOf">Returns a Raft group's current members; null if the group no longer holds any range.</param>
internal sealed class LeaderRequests(
    ClusterContext cluster, ILeaderView leaders, Func<GroupId, ReplicaSet?> membersOf, LeaderOptions options)
{
    private readonly ConcurrentDictionary<GroupId, NodeId> _leaders = [];

    /// <summary>Encodes a request to a Raft leader: the group id, then the payload.</summary>
    public static byte[] Body(ReplicaSet members, ReadOnlySpan<byte> rest)
    {
        var body = new byte[sizeof(ulong) + rest.Length];
        BinaryPrimitives.WriteUInt64BigEndian(body, members.Group.Value);
        rest.CopyTo(body.AsSpan(sizeof(ulong)));
        return body;
    }

    /// <summary>Reads from the leader that confirmed a read barrier. Returns its response without the horizon prefix.</summary>
    /// <param name="placed">The epoch of the metadata in which the partition's Raft group was looked up.</param>
    public async Task<(ReplyStatus Status, ReadOnlyMemory<byte> Response)> ReadAsync(NodeId leader, ReadCommand read, TimeSpan timeout, Epoch placed)
    {
        var body = new ArrayBufferWriter<byte>();
        body.WriteByte((byte)ReadRequestHead.Data);
        read.Encode(body);
        var reply = await cluster.Messenger.AskAsync(leader, Verb.Read, body.WrittenSpan, timeout, placed, CancellationToken.None);
        return reply.Status != ReplyStatus.Ok ? (reply.Status, default)
            : reply.Body.Length > ReadReply.HorizonBytes ? (ReplyStatus.Ok, reply.Body.AsMemory(ReadReply.HorizonBytes))
            : (ReplyStatus.Failed, default);
    }

    /// <summary>Waits before a failed attempt is retried.</summary>
    public Task PauseAsync() => Task.Delay(options.ElectionPause, cluster.Time);

    /// <summary>The Raft group's current members, which may all differ from those looked up earlier.</summary>
    public ReplicaSet CurrentMembers(ReplicaSet members) => membersOf(members.Group) ?? members;

    /// <summary>The Raft group's leader as far as this node knows; null if unknown.</summary>
    public NodeId? LeaderOf(ReplicaSet members) =>
        SeesElections(members) ? leaders.LeaderOf(members.Group)
        : members.Contains(cluster.Self) && leaders.LeaderOf(members.Group) is { } heard ? heard
        : _leaders.TryGetValue(members.Group, out var known) && cluster.Liveness.IsHealthy(known) ? known
        : null;

    /// <summary>A read barrier: the leader confirms its leadership and applies all entries that were committed before.</summary>
    public Task<LeaderAnswer> BarrierAsync(ReplicaSet members, TimeSpan timeout) => SendToLeaderAsync(members, Verb.LeaderBarrier, Body(members, []), timeout);

    /// <summary>Sends a write to the Raft leader, and resends it to the next leader if there is no reply.</summary>
    /// <param name="members">The Raft group's members.</param>
    /// <param name="isConditional">Whether the payload is a compare-and-set instead of a plain mutation.</param>
    /// <param name="rest">The payload, which follows the request's header.</param>
    public Task<LeaderAnswer> WriteAsync(
        ReplicaSet members, bool isConditional, ReadOnlySpan<byte> rest, TimeSpan timeout, bool isOfRestore = false)
    {
        var once = new byte[RetryableWrite.Bytes + rest.Length];
        new RetryableWrite(cluster.Ids.NextGuid(), default, false, isOfRestore).Write(once);
        rest.CopyTo(once.AsSpan(RetryableWrite.Bytes));
        return SendToLeaderAsync(members, isConditional ? Verb.LeaderCompareAndSetOnce : Verb.LeaderWriteOnce, Body(members, once), timeout);
    }

    private async Task<LeaderAnswer> SendToLeaderAsync(ReplicaSet members, Verb verb, byte[] body, TimeSpan timeout)
    {
        var isWrite = verb != Verb.LeaderBarrier;
        var began = cluster.Time.GetTimestamp();
        var tried = 0;
        var hint = LeaderOf(members);
        var mayBeDone = false;
        var (lacksLeader, isLeaderSlow) = (false, false);
        var firstAsked = began;
        for (var attempt = 0; ; attempt++)
        {
            members = attempt == 0 ? members : CurrentMembers(members);
            var left = timeout - cluster.Time.GetElapsedTime(began);
            var alive = CountAlive(members);
            if (alive < members.Majority || left <= TimeSpan.Zero || (lacksLeader && !options.WaitsForElection))
            {
                // A leader that is only slow or overloaded makes the request time out.
                var isUnavailable = alive < members.Majority || (lacksLeader && !isLeaderSlow);
                return isUnavailable && !mayBeDone
                    ? new LeaderAnswer(RequestResult.Unavailable, default) { Alive = alive }
                    : new LeaderAnswer(RequestResult.Timeout, default);
            }

            if (Next(members, hint, tried) is not { } target)
            {
                lacksLeader = true;
                await (options.WaitsForElection ? PauseAsync() : Task.CompletedTask);
                (hint, tried) = (LeaderOf(members), 0);
                continue;
            }

            tried++;
            hint = null;
            if (isWrite)
            {
                // If all earlier attempts were refused, none was applied, so the leader need only check for duplicates from this attempt on.
                firstAsked = mayBeDone ? firstAsked : cluster.Time.GetTimestamp();
                SetAsked(body, cluster.Time.GetElapsedTime(firstAsked) + left, mayBeDone);
            }

            var maxWait = !isWrite && QuestionTimeout(members) is var most && left > most ? most : left;
            var asked = cluster.Messenger.AskAsync(target, verb, body, maxWait, CancellationToken.None);
            if (isWrite && !await IsAnsweredAsync(asked, members, target))
            {
                mayBeDone = true;
                hint = LeaderOf(members) is { } next && next != target ? next : null;
                continue;
            }

            var reply = await asked;
            isLeaderSlow |= reply.Status is ReplyStatus.Timeout or ReplyStatus.Overloaded;
            switch (reply.Status)
            {
                case ReplyStatus.Ok:
                    var answer = Read(reply.Body);
                    if (answer.Verdict == LeaderVerdict.Unequal && !HeapRoom.HasForPart(reply.Body.Length))
                    {
                        // The caller would keep the rows in this reply.
                        return new LeaderAnswer(mayBeDone ? RequestResult.Timeout : RequestResult.Overloaded, target);
                    }

                    if (answer.Verdict is LeaderVerdict.Done or LeaderVerdict.Unequal)
                    {
                        _leaders[members.Group] = target;
                        return new LeaderAnswer(RequestResult.Success, target, answer);
                    }

                    if (answer.Verdict == LeaderVerdict.Moved)
                    {
                        return new LeaderAnswer(mayBeDone ? RequestResult.Timeout : RequestResult.Moved, target);
                    }

                    if (answer.Verdict == LeaderVerdict.Unknown)
                    {
                        return new LeaderAnswer(RequestResult.Timeout, target);
                    }

                    if (answer.Verdict is LeaderVerdict.Stale or LeaderVerdict.Failed)
                    {
                        return new LeaderAnswer(RequestResult.Failure, target);
                    }

                    hint = answer.Leader == target ? null : answer.Leader;
                    break;
                case ReplyStatus.Failed:
                    return new LeaderAnswer(RequestResult.Failure, target);
                case ReplyStatus.Overloaded or ReplyStatus.Stale:
                    break;
                default:
                    _leaders.TryRemove(KeyValuePair.Create(members.Group, target));
                    mayBeDone |= isWrite && reply.Status != ReplyStatus.Unreachable;
                    break;
            }
        }
    }

    private static void SetAsked(byte[] body, TimeSpan span, bool isAskedAgain)
    {
        var head = body.AsSpan(sizeof(ulong), RetryableWrite.Bytes);
        var reader = new ByteReader(head);
        (RetryableWrite.Read(ref reader) with { Span = span, IsRetry = isAskedAgain }).Write(head);
    }

    /// <summary>
    /// Waits for the reply. Returns false if the target stops being the leader or, when this node cannot see elections, after a timeout.
    /// </summary>
    private async Task<bool> IsAnsweredAsync(Task<ReplyQueue.Reply> asked, ReplicaSet members, NodeId target)
    {
        for (var waited = TimeSpan.Zero; ; waited += options.LeaderTimeout)
        {
            try
            {
                await asked.WaitAsync(options.LeaderTimeout, cluster.Time);
                return true;
            }
            catch (TimeoutException)
            {
                if (SeesElections(members) ? LeaderOf(members) != target : waited >= QuestionTimeout(members))
                {
                    return false;
                }
            }
        }
    }

    private static LeaderReply Read(byte[] body)
    {
        try
        {
            return LeaderReply.Read(body);
        }
        catch (MalformedDataException)
        {
            return new LeaderReply(LeaderVerdict.Stale);
        }
    }

    /// <summary>A request takes one round trip to the leader, and one from there to the other members.</summary>
    private TimeSpan QuestionTimeout(ReplicaSet members) =>
        cluster.Distances.Wait(options.QuestionTimeout, trips: 2, members.Nodes.AsSpan());

    private bool SeesElections(ReplicaSet members) => members.Contains(cluster.Self) && !leaders.IsLeaving(members.Group);

    private int CountAlive(ReplicaSet members)
    {
        var alive = 0;
        foreach (var node in members.Nodes)
        {
            alive += cluster.Liveness.IsAlive(node) ? 1 : 0;
        }

        return alive;
    }

    /// <summary>The next member to try: the hinted leader if it is alive, else the next healthy member in turn. A node that sees the group's elections tries only
    /// the hinted leader. Null if no member is left to try.</summary>
    private NodeId? Next(ReplicaSet members, NodeId? hint, int tried)
    {
        if (tried > members.Count)
        {
            return null;
        }

        // The hinted leader may have joined the Raft group after its members were looked up.
        if (hint is { } named && cluster.Liveness.IsAlive(named))
        {
            return named;
        }

        if (SeesElections(members))
        {
            return null;
        }

        var preferred = cluster.Liveness.Preferred(members.Nodes);
        for (var i = 0; i < members.Count; i++)
        {
            var node = members.Nodes[(tried + i) % members.Count];
            if (preferred.Contains(node))
            {
                return node;
            }
        }

        return null;
    }
}

/// <param name="Result">
/// Unavailable if no leader was found, or Moved if another Raft group holds the partition; nothing was applied in either case. After a
/// Timeout, the outcome is unknown.
/// </param>
/// <param name="Leader">The node that replied.</param>
/// <param name="Reply">The leader's reply, on success.</param>
internal readonly record struct LeaderAnswer(RequestResult Result, NodeId Leader, LeaderReply Reply = default)
{
    /// <summary>For Unavailable, how many members were alive.</summary>
    public int Alive { get; init; }
}

public sealed record LeaderOptions
{
    /// <summary>
    /// Whether a request waits for a Raft leader until its timeout. If false, it fails as soon as every member has replied that it is not
    /// the leader.
    /// </summary>
    public bool WaitsForElection { get; init; } = true;

    /// <summary>The pause between attempts to find the Raft leader.</summary>
    public TimeSpan ElectionPause { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>How often a waiting write checks that its target is still the Raft leader.</summary>
    public TimeSpan LeaderTimeout { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The timeout after which an idempotent request is resent, since the Raft leader may be paused and already replaced.</summary>
    public TimeSpan QuestionTimeout { get; init; } = TimeSpan.FromSeconds(1);
}
