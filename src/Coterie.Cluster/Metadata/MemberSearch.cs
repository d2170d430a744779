using System.Net;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Checks whether a member is running elsewhere, before a node assumes its id with an empty store or at a new address, and before it is
/// removed permanently. Two nodes with one id would count as one replica, so a quorum could miss an acknowledged write. A node cannot
/// connect to one with its own id, so it asks the other nodes to check.
/// </summary>
/// <remarks>Register it for <see cref="Verb.FindMember"/>. Older versions lack the verb, but cannot change addresses.</remarks>
/// <param name="announcedAddress">Returns the address that a member last announced.</param>
public sealed class MemberSearch(
    MetadataIdentity self, IMetadataView metadata, IMessenger messenger, Func<NodeId, IPEndPoint?> announcedAddress, ILogger<MemberSearch> logger) : IRequestHandler
{
    /// <summary>The timeout for a node that is asked to search. That node waits half as long for its own probes.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How many rounds a member must miss to count as not running. A busy member may miss a single round.</summary>
    internal const int RoundsOfSilence = 3;

    /// <summary>Whether the member replies to any node. A member that this node cannot reach may still be alive and hold unique data.</summary>
    public async Task<bool> AnswersAnyoneAsync(NodeId member, CancellationToken cancellationToken)
    {
        var members = metadata.Current.Nodes.Values.Select(static node => node.PeerAddress).ToList();
        for (var round = 0; round < RoundsOfSilence; round++)
        {
            if (member == self.Id || await FindElsewhereAsync(member, members, cancellationToken) is { There: not null })
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>The member's address if it runs elsewhere, and how many nodes replied, including old versions that lack the verb.</returns>
    public async Task<(IPEndPoint? There, int Reached)> FindElsewhereAsync(NodeId member, IEnumerable<IPEndPoint> nodes, CancellationToken cancellationToken)
    {
        var body = new FindMemberMessage(member, self.PeerAddress, AsksOthers: true).ToBytes();
        var asked = nodes.Where(node => !node.Equals(self.PeerAddress)).Distinct().ToList();
        var replies = await Task.WhenAll(asked.Select(node => messenger.AskAsync(node, Verb.FindMember, body, AnswerTimeout, cancellationToken)));
        var there = replies.Where(static reply => reply.Status == ReplyStatus.Ok).Select(reply => TryReadAnswer(reply.Body)).FirstOrDefault(static there => there is not null);
        return (there, replies.Count(static reply => reply.Status is ReplyStatus.Ok or ReplyStatus.Failed));
    }

    /// <summary>Whether another member answers, and gives this node's address as its own.</summary>
    public async Task<bool> ClaimsThisAddressAsync(NodeId member, CancellationToken cancellationToken)
    {
        var body = new FindMemberMessage(member, self.PeerAddress, AsksOthers: false).ToBytes();
        var reply = await messenger.AskAsync(member, Verb.FindMember, body, AnswerTimeout, cancellationToken);
        return reply.Status == ReplyStatus.Ok && self.PeerAddress.Equals(TryReadAnswer(reply.Body));
    }

    public void Handle(in Request request)
    {
        try
        {
            var wanted = FindMemberMessage.Read(request.Body);
            if (wanted.Member == self.Id || !wanted.AsksOthers)
            {
                request.Reply.Send(ReplyStatus.Ok, FindMemberMessage.Answer(wanted.Member == self.Id ? self.PeerAddress : null));
                return;
            }

            Probe(wanted, request.Reply);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused(request.From.ToString(), problem.Message);
            request.Reply.Send(ReplyStatus.Failed, default);
        }
    }

    /// <summary>Probes the member's last known addresses.</summary>
    private void Probe(FindMemberMessage wanted, ReplyTo reply)
    {
        IPEndPoint?[] known = [metadata.Current.Nodes.GetValueOrDefault(wanted.Member)?.PeerAddress, announcedAddress(wanted.Member)];
        var places = known.OfType<IPEndPoint>().Where(place => !place.Equals(wanted.Here)).Distinct().ToList();
        if (places.Count == 0)
        {
            reply.Send(ReplyStatus.Ok, FindMemberMessage.Answer(null));
            return;
        }

        var body = (wanted with { AsksOthers = false }).ToBytes();
        var answers = new Answers(this, reply, wanted.Here, places.Count);
        places.ForEach(place => messenger.SendTo(place, Verb.FindMember, body, AnswerTimeout / 2, answers, 0));
    }

    private IPEndPoint? TryReadAnswer(ReadOnlySpan<byte> body)
    {
        try
        {
            return FindMemberMessage.ReadAnswer(body);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused("a peer's answer", problem.Message);
            return null;
        }
    }

    /// <summary>Replies with the first address at which the member is found, or with none.</summary>
    private sealed class Answers(MemberSearch search, ReplyTo reply, IPEndPoint here, int places) : IReplySink
    {
        private int _awaited = places;
        private int _isAnswered;

        public void OnReply(int slot, ReplyStatus status, ReadOnlySpan<byte> body)
        {
            var there = status == ReplyStatus.Ok ? search.TryReadAnswer(body) : null;
            var isFound = there is not null && !there.Equals(here);
            if ((Interlocked.Decrement(ref _awaited) == 0 || isFound) && Interlocked.Exchange(ref _isAnswered, 1) == 0)
            {
                reply.Send(ReplyStatus.Ok, FindMemberMessage.Answer(isFound ? there : null));
            }
        }
    }
}
