using System.Net;
using System.Threading.Channels;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Runs on a node that has just formed a cluster of one from an empty store. If it was the first node of a larger cluster and has lost its disk, the other members soon connect to it.
/// This asks them, and stops the node if they know a member at its address. It ends when a second node joins. See docs/decisions/0008-damage-and-space.md.
/// </summary>
/// <param name="createMessenger">Makes a messenger without a cluster id. The node's own one cannot talk to another cluster.</param>
/// <param name="fail">Stops the node.</param>
public sealed class SecondClusterWatch(
    FormationSettings settings, IMetadataView metadata, Func<Messenger> createMessenger, Action<Exception> fail, ILogger<MemberSearch> logger) : BackgroundLoop
{
    private const int CallersMax = 16;
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>One that is dropped connects again.</summary>
    private readonly Channel<IPEndPoint> _callers = Channel.CreateBounded<IPEndPoint>(CallersMax);

    /// <summary>A node of another cluster, which listens at this address, has connected.</summary>
    public void OnCaller(IPEndPoint address) => _callers.Writer.TryWrite(address);

    protected override async Task RunAsync()
    {
        while (await _callers.Reader.ReadAsync(Stopping) is var caller && IsAlone)
        {
            if (await MissesThisNodeAsync(caller) && IsAlone)
            {
                fail(new SecondClusterException(caller));
                return;
            }
        }
    }

    private bool IsAlone => metadata.Current.Nodes.Count == 1;

    /// <summary>Whether the caller's cluster has this one's name, and a member at this node's address that does not answer anywhere else.</summary>
    private async Task<bool> MissesThisNodeAsync(IPEndPoint caller)
    {
        await using var messenger = createMessenger();
        messenger.StartWithoutListening();
        var self = settings.Self;
        var hello = new HelloMessage(self, ClusterId.None, settings.ClusterName, settings.ListHash, KnowsReceiver: false);
        var reply = await messenger.AskAsync(caller, Verb.Hello, hello.ToBytes(), AnswerTimeout, Stopping);
        if (reply.Status != ReplyStatus.Ok || HelloMessage.Read(reply.Body) is not { KnowsReceiver: false, MemberThere: { } member } answer || answer.ClusterName != settings.ClusterName)
        {
            return false;
        }

        var search = new MemberSearch(new MetadataIdentity(self.Id, self.PeerAddress), metadata, messenger, messenger.ToldBy, logger);
        return await search.FindElsewhereAsync(member, [caller], Stopping) is { There: null, Reached: > 0 };
    }
}
