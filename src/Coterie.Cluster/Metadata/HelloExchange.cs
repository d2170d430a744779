using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Sends and answers hello messages. From the answers, a node without metadata learns whether a cluster exists, and
/// whether the node is a member of it.
/// </summary>
/// <remarks>Register it for <see cref="Verb.Hello"/>.</remarks>
public sealed class HelloExchange(
    BootstrapSettings configured, MetadataService metadata, Messenger messenger, NameResolver names, ILogger<Bootstrap> logger)
    : IRequestHandler
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Whether this node's store stands in for a lost one. Its cluster then has the level of <see cref="RangeLoss"/>, although this node
    /// may still be replaying the log through earlier ones.
    /// </summary>
    public required Func<bool> IsStandIn { get; init; }

    /// <summary>The peer address of a node that has connected to this one and belongs to some cluster; null if there is none.</summary>
    internal IPEndPoint? CallingMember => messenger.LatestEpoch is (var peer, { Value: > 0 }) ? messenger.AnnouncedAddressOf(peer) : null;

    /// <summary>
    /// Returns the configured settings, with member names resolved to their current addresses. A node that has resumed a lost identity
    /// counts as having been a member.
    /// </summary>
    internal BootstrapSettings CurrentSettings() => configured.Resolved(names) with
    {
        HasBeenMember = configured.HasBeenMember || (!metadata.HasRecoveredVotes && !configured.FormsNewCluster),
    };

    public void Handle(in Request request)
    {
        if (TryDecode(request.Body, request.From.ToString()) is not { Node: var asker })
        {
            request.Reply.Send(ReplyStatus.Failed, default);
            return;
        }

        var current = metadata.Current;
        var settings = current.IsBootstrapped ? configured : CurrentSettings();
        if (!current.IsBootstrapped && !settings.Joins && settings.InitialNodes.Any(static node => node is MemberName))
        {
            // Some initial nodes' names are not resolved yet, so have the sender retry. The hash of a partly resolved list would look
            // like that of a different list.
            request.Reply.Send(ReplyStatus.Overloaded, default);
            return;
        }

        // Include this node's name only if the sender has sent its own. Otherwise the sender may be unable to read names.
        var hasName = asker.Name is not null && (!current.IsBootstrapped || current.FormatLevel >= MemberName.Since);
        var answer = Hello(settings, current) with
        {
            Node = hasName ? settings.Self : settings.Self with { Name = null },
            KnowsReceiver = current.Nodes.ContainsKey(asker.Id),
            MemberThere = BootstrapChecks.IdentityOf(asker, current),
            Level = current.FormatLevel >= RangeLoss.Since ? current.FormatLevel : IsStandIn() ? RangeLoss.Since : FormatLevel.Zero,
        };
        request.Reply.Send(ReplyStatus.Ok, answer.ToBytes());
    }

    /// <summary>Sends a hello to each peer that has an address, and returns the replies that arrive in time.</summary>
    internal async Task<List<(IPEndPoint Address, HelloMessage Hello)>> AskAsync(
        BootstrapSettings settings, IEnumerable<EndPoint> targets, CancellationToken cancellationToken)
    {
        var own = Hello(settings, metadata.Current);

        // Asking under the former member's id shows whether the cluster still has that member, which its address alone may not.
        var former = metadata.HasRecoveredVotes && settings.Replaces.Length == 0 ? settings.FormerMember : null;
        var peers = targets.OfType<IPEndPoint>().Except([settings.Self.PeerAddress]).ToList();
        var replies = await Task.WhenAll(peers.Select(peer => messenger.IntroduceAsync(
            settings.Self, peer, Verb.Hello, Encode, AnswerTimeout, cancellationToken)));
        var answers = new List<(IPEndPoint, HelloMessage)>();
        foreach (var (peer, reply) in peers.Zip(replies))
        {
            if (reply.Status == ReplyStatus.Ok && TryDecode(reply.Body, peer.ToString()) is { } hello)
            {
                var isFormer = former is not null && hello.KnowsReceiver;
                answers.Add((peer, isFormer ? hello with { KnowsReceiver = false, MemberThere = former } : hello));
            }
        }

        return answers;

        byte[] Encode(NodeInfo node) => (own with { Node = node with { Id = former ?? node.Id } }).ToBytes();
    }

    /// <summary>The latest timeline among the nodes that have answered. A recorded one goes before one that is pending.</summary>
    internal Timeline? LatestTimeline(List<(IPEndPoint Address, HelloMessage Hello)> answers) => answers
        .Select(answer => messenger.PeerTimelines.Of(answer.Hello.Node.Id))
        .MaxBy(static timeline => (timeline?.Last.Time, timeline?.Pending is null));

    private static HelloMessage Hello(BootstrapSettings settings, ClusterMetadata current) =>
        new(settings.Self, current.ClusterId, settings.ClusterName, settings.ListHash, KnowsReceiver: false)
        {
            HasBeenMember = settings.HasBeenMember && !current.IsBootstrapped,
        };

    private HelloMessage? TryDecode(ReadOnlySpan<byte> body, string sender)
    {
        try
        {
            return HelloMessage.Read(body);
        }
        catch (MalformedDataException problem)
        {
            logger.RequestRefused(sender, problem.Message);
            return null;
        }
    }
}
