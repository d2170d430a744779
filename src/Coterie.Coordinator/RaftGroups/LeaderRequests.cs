using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Formats;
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
    IMessenger messenger, ILiveness liveness, ILeaderView leaders, Func<GroupId, ReplicaSet?> membersOf, TimeProvider time, NodeId self, IdSource ids, LeaderOptions options)
{
    private readonly ConcurrentDictionary<GroupId, NodeId> _leaders = [];

    /// <summary>Whether a request whose answer is lost may be sent again.</summary>
    public enum Repeat : byte
    {
        /// <summary>A write, below format level 2.</summary>
        Never,

        /// <summary>A question.</summary>
        Freely,

        /// <summary>A write that begins with an id: to the next leader.</summary>
        Once,
    }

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
        var reply = await messenger.AskAsync(leader, Verb.Read, body.WrittenSpan, timeout, placed, CancellationToken.None);
        return reply.Status != ReplyStatus.Ok ? (reply.Status, default)
            : reply.Body.Length > ReadReply.HorizonBytes ? (ReplyStatus.Ok, reply.Body.AsMemory(ReadReply.HorizonBytes))
            : (ReplyStatus.Failed, default);
    }

    /// <summary>Before something that came to nothing is tried again.</summary>
    public Task PauseAsync() => Task.Delay(options.ElectionPause, time);

    /// <summary>The members of the same group as it is now: others may have taken the places of all that were looked up.</summary>
    public ReplicaSet Now(ReplicaSet members) => membersOf(members.Group) ?? members;

    /// <summary>Who leads, as far as this node knows.</summary>
    public NodeId? LeaderOf(ReplicaSet members) =>
        HearsOfElections(members) ? leaders.LeaderOf(members.Group)
        : members.Contains(self) && leaders.LeaderOf(members.Group) is { } heard ? heard
        : _leaders.TryGetValue(members.Group, out var known) ? known
        : null;

    /// <summary>Asks the leader to make sure that it still leads and has applied everything committed before.</summary>
    public Task<LeaderAnswer> BarrierAsync(ReplicaSet members, TimeSpan timeout) => AskAsync(members, Verb.LeaderBarrier, [], Repeat.Freely, timeout);

    /// <summary>Asks the leader for a write, and the next one if that does not answer.</summary>
    /// <param name="members">Of the group.</param>
    /// <param name="level">Of the cluster.</param>
    /// <param name="isConditional">A compare-and-set, and no mutation.</param>
    /// <param name="rest">Of the request, after its group.</param>
    public Task<LeaderAnswer> WriteAsync(ReplicaSet members, FormatLevel level, bool isConditional, ReadOnlySpan<byte> rest, TimeSpan timeout)
    {
        if (!AskedWrite.IsKnownAt(level))
        {
            return AskAsync(members, isConditional ? Verb.LeaderCompareAndSet : Verb.LeaderWrite, rest, Repeat.Never, timeout);
        }

        var once = new byte[AskedWrite.Bytes + rest.Length];
        new AskedWrite(ids.NextGuid(), default, false).Write(once);
        rest.CopyTo(once.AsSpan(AskedWrite.Bytes));
        return AskAsync(members, isConditional ? Verb.LeaderCompareAndSetOnce : Verb.LeaderWriteOnce, once, Repeat.Once, timeout);
    }

    /// <param name="members">Of the group.</param>
    /// <param name="rest">Of the request, after its group.</param>
    public Task<LeaderAnswer> AskAsync(ReplicaSet members, Verb verb, ReadOnlySpan<byte> rest, Repeat repeat, TimeSpan timeout) =>
        AskAroundAsync(members, verb, Body(members, rest), repeat, timeout);

    private async Task<LeaderAnswer> AskAroundAsync(ReplicaSet members, Verb verb, byte[] body, Repeat repeat, TimeSpan timeout)
    {
        var began = time.GetTimestamp();
        var tried = 0;
        var hint = LeaderOf(members);
        var mayBeDone = false;
        var firstAsked = began;
        for (var attempt = 0; ; attempt++)
        {
            members = attempt == 0 ? members : Now(members);
            var left = timeout - time.GetElapsedTime(began);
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
            if (repeat == Repeat.Once)
            {
                // Members that have refused it have not done it: a leader need not remember the log of that time.
                firstAsked = mayBeDone ? firstAsked : time.GetTimestamp();
                SetAsked(body, time.GetElapsedTime(firstAsked) + left, mayBeDone);
            }

            var patience = repeat == Repeat.Freely && left > options.QuestionPatience ? options.QuestionPatience : left;
            var asked = messenger.AskAsync(target, verb, body, patience, CancellationToken.None);
            if (repeat == Repeat.Once && !await IsAnsweredAsync(asked, members, target))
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
                    if (repeat != Repeat.Freely && reply.Status != ReplyStatus.Unreachable)
                    {
                        mayBeDone = true;
                        if (repeat == Repeat.Never)
                        {
                            return new LeaderAnswer(RequestResult.Timeout, target);
                        }
                    }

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
                await asked.WaitAsync(options.LeaderPatience, time);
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

    private bool HearsOfElections(ReplicaSet members) => members.Contains(self) && !leaders.IsLeaving(members.Group);

    private int CountAlive(ReplicaSet members)
    {
        var alive = 0;
        foreach (var node in members.Nodes)
        {
            alive += liveness.IsAlive(node) ? 1 : 0;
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
        if (hint is { } named && liveness.IsAlive(named))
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
            if (liveness.IsAlive(node))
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
