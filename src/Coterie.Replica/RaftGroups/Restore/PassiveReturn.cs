using System.Buffers.Binary;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Consistency;
using Coterie.Replica.RaftGroups.Parts;

namespace Coterie.Replica.RaftGroups.Restore;

/// <summary>Finds out when a Raft member that lost its disk may count toward quorums again. First the member asks all others for their terms. Any vote that it
/// forgot was in one of those terms or earlier, since a candidate stores its term before it requests votes. Then it asks the leader to discard its old
/// acknowledgements, and waits until it has every entry committed so far, since those acknowledgements may have counted.</summary>
/// <param name="group">Returns the current group, whose members may change meanwhile.</param>
internal sealed class PassiveReturn(GroupParts parts, Func<ReplicaGroup> group)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private readonly Dictionary<NodeId, TermReply> _terms = [];

    public bool HasAskedAll => Others.All(_terms.ContainsKey);

    public long HighestTerm => _terms.Count == 0 ? 0 : _terms.Values.Max(static reply => reply.Term);

    /// <summary>The index up to which entries must be applied; null if not known yet.</summary>
    public long? Committed { get; private set; }

    /// <summary>
    /// Null unless all other members report term 0. Then it is what a majority has lost. With none, no election has been held, so this
    /// member cannot have forgotten a vote. Otherwise there may have been leaders that nobody remembers.
    /// </summary>
    public GroupLoss? LossOfMajority { get; private set; }

    /// <summary>The members to ask. A permanently removed node is left out, since it cannot make use of a forgotten vote.</summary>
    private IEnumerable<NodeId> Others => group().Nodes.Where(node => node != parts.Self && !group().Gone.Contains(node));

    /// <summary>Runs one round of requests: to the members that have not replied yet or, once all have, to the leader.</summary>
    /// <param name="term">This member's own term.</param>
    public async Task AskAsync(NodeId? leader, long term, CancellationToken cancellationToken)
    {
        if (LossOfMajority is not null)
        {
            // A lost store may have been put back, or its loss accepted.
            _terms.Clear();
        }
        else if (HasAskedAll && HighestTerm > 0)
        {
            if (leader is { } node && node != parts.Self && await AskAsync(node, cancellationToken) is { Committed: not TermReply.NotLeading } reply
                && reply.Term >= HighestTerm)
            {
                _terms[node] = reply;
                Committed = reply.Committed;
            }

            return;
        }

        var missing = Others.Where(node => !_terms.ContainsKey(node)).ToList();
        foreach (var node in missing)
        {
            if (await AskAsync(node, cancellationToken) is { } reply)
            {
                _terms[node] = reply;
            }
        }

        LossOfMajority = HasAskedAll && HighestTerm == 0 ? LossOf(group(), term) : null;
    }

    /// <summary>The worst loss that a majority of the members has had. Removed members have lost at least as much as any other.</summary>
    private GroupLoss LossOf(ReplicaGroup members, long term)
    {
        var own = term == 0 ? parts.GroupTables.LossOf(members, parts.WasEmptied) : GroupLoss.None;
        var losses = members.Present.Except(members.Gone).Select(node => node == parts.Self ? own : _terms.GetValueOrDefault(node).Loss);
        var removed = members.Present.Count(members.Gone.Contains);
        return losses.OrderDescending().ElementAtOrDefault(Math.Max(0, ReplicaCounts.Majority(members.Present.Length) - removed - 1));
    }

    private async Task<TermReply?> AskAsync(NodeId node, CancellationToken cancellationToken)
    {
        var body = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(body, group().Id.Value);
        var reply = await parts.Messenger.AskAsync(node, Verb.GroupTerm, body, AnswerTimeout, cancellationToken);
        try
        {
            return reply.Status == ReplyStatus.Ok ? TermReply.Read(reply.Body) : null;
        }
        catch (MalformedDataException exception)
        {
            GroupLog.Malformed(parts.Logger, node, exception.Message);
            return null;
        }
    }
}
