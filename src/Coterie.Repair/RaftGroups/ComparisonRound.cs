using System.Collections.Immutable;
using Coterie.Cluster;
using Coterie.Cluster.Transport;
using Coterie.Model.Keys;
using Coterie.Model.Messages;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Repair.RaftGroups;

/// <summary>
/// One round of a comparison: has a Raft group's members take snapshots at one log index, and fetches the digests of pages from them.
/// A member that fails a step is left out of the rest of the round.
/// </summary>
internal sealed class ComparisonRound(ClusterContext cluster, GroupId group, ImmutableArray<NodeId> members, CancellationToken stopping)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(50);

    private readonly GroupRound _round = new(group, cluster.Ids.NextGuid());
    private readonly Dictionary<NodeId, string> _absent = [];
    private RoundMark _mark;
    private CreationTime _liveAt;

    /// <summary>The members that have dropped out, each with the reason.</summary>
    public IReadOnlyDictionary<NodeId, string> Absent => _absent;

    private ImmutableArray<NodeId> Present => members.RemoveAll(_absent.ContainsKey);

    /// <summary>Sends a request, and repeats it for a few seconds while the member answers that it is not ready.</summary>
    public static async Task<ReplyQueue.Reply> AskAsync(
        ClusterContext cluster, NodeId member, Verb verb, byte[] body, CancellationToken stopping)
    {
        var began = cluster.Time.GetTimestamp();
        while (member == cluster.Self || cluster.Liveness.IsAlive(member))
        {
            var reply = await cluster.Messenger.AskAsync(member, verb, body, AnswerTimeout, stopping);
            if (reply.Status != ReplyStatus.Overloaded || cluster.Time.GetElapsedTime(began) >= AnswerTimeout)
            {
                return reply;
            }

            await Task.Delay(BusyPause, cluster.Time, stopping);
        }

        return new ReplyQueue.Reply(0, ReplyStatus.Unreachable, []);
    }

    /// <summary>The reason for which a member is left out while it is missing rows.</summary>
    public static string IsFetching(NodeId member) => $"{member} is fetching its rows";

    /// <summary>
    /// Begins the round on all members, and then has the leader append the mark, which is the log entry at which they take their snapshots.
    /// This order ensures that no member's rows are ahead of the mark.
    /// </summary>
    /// <param name="outvoted">The members that should not lead.</param>
    public async Task BeginAsync(Epoch epoch, ImmutableArray<NodeId> outvoted)
    {
        var begun = await AskAllAsync(
            Present,
            Verb.GroupRoundBegin,
            member => new RoundBegin(_round, epoch, outvoted.Contains(member)).ToBytes(),
            static body => RoundBegun.Read(body));

        // A deposed leader may not know it yet. Its mark is then never committed, and the round yields nothing.
        foreach (var leader in Present.Where(member => begun[member].Leads))
        {
            var reply = await AskAsync(cluster, leader, Verb.GroupRoundMark, _round.ToBytes(), stopping);
            if (reply.Status == ReplyStatus.Ok)
            {
                _mark = RoundMark.Read(reply.Body);
                var latest = begun.Values.Max(static member => member.Now.Milliseconds);
                _liveAt = new CreationTime(latest + (long)GroupRound.Lifetime.TotalMilliseconds);
                return;
            }
        }

        foreach (var member in Present)
        {
            _absent[member] = "the Raft group has no leader that is ready";
        }
    }

    /// <summary>Returns the present members' digests of the range's first page. They all end at the same key.</summary>
    public async Task<Dictionary<NodeId, PageDigest>> DigestAsync(KeyRange range)
    {
        var digests = new Dictionary<NodeId, PageDigest>();
        for (var asked = Present; !asked.IsEmpty;)
        {
            var (page, request) = (range, new DigestRequest(_round, _mark, _liveAt, range).ToBytes());
            var answers = await AskAllAsync(asked, Verb.GroupDigest, _ => request, body => PageDigest.Read(body, page));
            foreach (var (member, digest) in answers)
            {
                digests[member] = digest;
                range = range.Within(range.Lower, digest.End);
            }

            // A member that has swept more tombstones gets further within one page. Ask such members again, for
            // the range of the shortest page.
            asked = Present.RemoveAll(member => digests[member].End.AsSpan().SequenceEqual(range.Upper));
        }

        return Present.ToDictionary(static member => member, member => digests[member]);
    }

    /// <summary>
    /// Tells the members to release their snapshots. A member that misses the message releases its snapshot after a timeout.
    /// </summary>
    public void End()
    {
        var unread = new ReplyQueue(members.Length);
        foreach (var member in members)
        {
            cluster.Messenger.Send(member, Verb.GroupRoundEnd, _round.ToBytes(), AnswerTimeout, unread, 0);
        }
    }

    private static string ReasonOf(NodeId member, ReplyStatus status) => status switch
    {
        ReplyStatus.Incomplete => IsFetching(member),
        ReplyStatus.Stale => $"{member} is following a change of the schema or of its Raft group",
        ReplyStatus.Overloaded => $"{member} is behind its Raft group's log",
        ReplyStatus.Failed => $"{member} cannot read its rows; its log says why",
        _ => $"{member} does not answer",
    };

    private async Task<Dictionary<NodeId, T>> AskAllAsync<T>(
        ImmutableArray<NodeId> asked, Verb verb, Func<NodeId, byte[]> request, Func<byte[], T> read)
    {
        var replies = await Task.WhenAll(asked.Select(member => AskAsync(cluster, member, verb, request(member), stopping)));
        var answers = new Dictionary<NodeId, T>();
        foreach (var (member, reply) in asked.Zip(replies))
        {
            if (reply.Status == ReplyStatus.Ok)
            {
                answers[member] = read(reply.Body);
            }
            else
            {
                _absent[member] = ReasonOf(member, reply.Status);
            }
        }

        return answers;
    }
}
