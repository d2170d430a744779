using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using Coterie.Cluster;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Reads;
using Coterie.Model.Wire;

namespace Coterie.Coordinator.RaftGroups;

/// <summary>
/// Finds the leader of a group and asks it. While there is none, it waits: a member that does not lead has done nothing, so asking the next is safe. A write whose answer is lost is
/// asked of the next leader too: by its id that one finds out whether it has been done (<see cref="AskedWrite"/>).
/// </summary>
/// <remarks>
/// A node that is a member itself goes by what it has heard: it learns of an election when it happens, and asks nobody meanwhile, since who led before may
/// take a write and never answer. Other nodes, and a member that leaves the group, ask around, beginning with who led the last time. Meanwhile other nodes may come into the group, and this one or all that were in it go.
/// </remarks>
/// <param name="membersOf">Of a group as it is now; null: it keeps nothing any more.</param>
internal sealed class LeaderRequests(
    ClusterContext cluster, ILeaderView leaders, Func<GroupId, ReplicaSet?> membersOf, LeaderOptions options)
{
    private readonly ConcurrentDictionary<GroupId, NodeId> _leaders = [];

    /// <summary>A request as a leader takes it: which group, and what.</summary>
    public static byte[] Body(ReplicaSet members, ReadOnlySpan<byte> rest)
    {
        var body = new byte[sizeof(ulong) + rest.Length];
        BinaryPrimitives.WriteUInt64BigEndian(body, members.Group.Value);
        rest.CopyTo(body.AsSpan(sizeof(ulong)));
        return body;
    }

    /// <summary>A read as a replica answers it, without its horizon, of the one that has answered a barrier.</summary>
    /// <param name="placed">The epoch by which it was looked up which group keeps the partition.</param>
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

    /// <summary>Before something that came to nothing is tried again.</summary>
    public Task PauseAsync() => Task.Delay(options.ElectionPause, cluster.Time);

    /// <summary>The members of the same group as it is now: others may have taken the places of all that were looked up.</summary>
    public ReplicaSet Now(ReplicaSet members) => membersOf(members.Group) ?? members;

    /// <summary>Who leads, as far as this node knows.</summary>
    public NodeId? LeaderOf(ReplicaSet members) =>
        HearsOfElections(members) ? leaders.LeaderOf(members.Group)
        : members.Contains(cluster.Self) && leaders.LeaderOf(members.Group) is { } heard ? heard
        : _leaders.TryGetValue(members.Group, out var known) ? known
        : null;

    /// <summary>Asks the leader to make sure that it still leads and has applied everything committed before.</summary>
    public Task<LeaderAnswer> BarrierAsync(ReplicaSet members, TimeSpan timeout) => AskAroundAsync(members, Verb.LeaderBarrier, Body(members, []), timeout);

    /// <summary>Asks the leader for a write, and the next one if that does not answer.</summary>
    /// <param name="members">Of the group.</param>
    /// <param name="isConditional">A compare-and-set, and no mutation.</param>
    /// <param name="rest">Of the request, after its group.</param>
    public Task<LeaderAnswer> WriteAsync(ReplicaSet members, bool isConditional, ReadOnlySpan<byte> rest, TimeSpan timeout)
    {
        var once = new byte[AskedWrite.Bytes + rest.Length];
        new AskedWrite(cluster.Ids.NextGuid(), default, false).Write(once);
        rest.CopyTo(once.AsSpan(AskedWrite.Bytes));
        return AskAroundAsync(members, isConditional ? Verb.LeaderCompareAndSetOnce : Verb.LeaderWriteOnce, Body(members, once), timeout);
    }

    private async Task<LeaderAnswer> AskAroundAsync(ReplicaSet members, Verb verb, byte[] body, TimeSpan timeout)
    {
        var isWrite = verb != Verb.LeaderBarrier;
        var began = cluster.Time.GetTimestamp();
        var tried = 0;
        var hint = LeaderOf(members);
        var mayBeDone = false;
        var firstAsked = began;
        for (var attempt = 0; ; attempt++)
        {
            members = attempt == 0 ? members : Now(members);
            var left = timeout - cluster.Time.GetElapsedTime(began);
            if (CountAlive(members) < members.Majority || left <= TimeSpan.Zero)
            {
                return new LeaderAnswer(mayBeDone ? RequestResult.Timeout : RequestResult.Unavailable, default);
            }

            if (Next(members, hint, tried) is not { } target)
            {
                if (!options.WaitsForElection)
                {
                    return new LeaderAnswer(RequestResult.Unavailable, default);
                }

                await PauseAsync();
                (hint, tried) = (LeaderOf(members), 0);
                continue;
            }

            tried++;
            hint = null;
            if (isWrite)
            {
                // Members that have refused it have not done it: a leader need not remember the log of that time.
                firstAsked = mayBeDone ? firstAsked : cluster.Time.GetTimestamp();
                SetAsked(body, cluster.Time.GetElapsedTime(firstAsked) + left, mayBeDone);
            }

            var patience = !isWrite && left > options.QuestionPatience ? options.QuestionPatience : left;
            var asked = cluster.Messenger.AskAsync(target, verb, body, patience, CancellationToken.None);
            if (isWrite && !await IsAnsweredAsync(asked, members, target))
            {
                mayBeDone = true;
                hint = LeaderOf(members) is { } next && next != target ? next : null;
                continue;
            }

            var reply = await asked;
            switch (reply.Status)
            {
                case ReplyStatus.Ok:
                    var answer = Read(reply.Body);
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
        var head = body.AsSpan(sizeof(ulong), AskedWrite.Bytes);
        var reader = new ByteReader(head);
        (AskedWrite.Read(ref reader) with { Span = span, IsAskedAgain = isAskedAgain }).Write(head);
    }

    /// <summary>False: another member leads by now, or an election is on, or this node cannot know and has waited for long.</summary>
    private async Task<bool> IsAnsweredAsync(Task<ReplyQueue.Reply> asked, ReplicaSet members, NodeId target)
    {
        for (var waited = TimeSpan.Zero; ; waited += options.LeaderPatience)
        {
            try
            {
                await asked.WaitAsync(options.LeaderPatience, cluster.Time);
                return true;
            }
            catch (TimeoutException)
            {
                if (HearsOfElections(members) ? LeaderOf(members) != target : waited >= options.QuestionPatience)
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

    private bool HearsOfElections(ReplicaSet members) => members.Contains(cluster.Self) && !leaders.IsLeaving(members.Group);

    private int CountAlive(ReplicaSet members)
    {
        var alive = 0;
        foreach (var node in members.Nodes)
        {
            alive += cluster.Liveness.IsAlive(node) ? 1 : 0;
        }

        return alive;
    }

    /// <summary>Who was named, if it lives; then, unless this node hears of elections itself, the others in turn. Null: nobody is left to ask.</summary>
    private NodeId? Next(ReplicaSet members, NodeId? hint, int tried)
    {
        if (tried > members.Count)
        {
            return null;
        }

        // It may have come into the group since its members were looked up.
        if (hint is { } named && cluster.Liveness.IsAlive(named))
        {
            return named;
        }

        if (HearsOfElections(members))
        {
            return null;
        }

        for (var i = 0; i < members.Count; i++)
        {
            var node = members.Nodes[(tried + i) % members.Count];
            if (cluster.Liveness.IsAlive(node))
            {
                return node;
            }
        }

        return null;
    }
}

/// <param name="Result">Unavailable: no leader was found, and nothing was done. Moved: another group keeps the partition, and nothing was done. Timeout: it is not known whether it was.</param>
/// <param name="Leader">Who answered.</param>
/// <param name="Reply">What it said, if it is a success.</param>
internal readonly record struct LeaderAnswer(RequestResult Result, NodeId Leader, LeaderReply Reply = default);

public sealed record LeaderOptions
{
    /// <summary>
    /// A request that finds no leader waits for one, up to its timeout. False: it is refused as soon as every member has said that it does not lead.
    /// </summary>
    public bool WaitsForElection { get; init; } = true;

    /// <summary>Before the members are asked again who leads.</summary>
    public TimeSpan ElectionPause { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Before it is looked whether the member that was asked for a write still leads.</summary>
    public TimeSpan LeaderPatience { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>What may be asked twice is asked again after this: who led may be paused, and another lead by now.</summary>
    public TimeSpan QuestionPatience { get; init; } = TimeSpan.FromSeconds(1);
}
