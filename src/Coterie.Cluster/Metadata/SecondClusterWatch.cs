using System.Net;
using System.Threading.Channels;
using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Transport;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Metadata;

/// <summary>
/// Detects that this node, which started empty in a cluster of one machine, really belongs to a larger cluster and lost its disk. When a
/// member of that cluster connects, this loop queries it, and stops the node if that cluster lists a member at this node's address. The
/// loop ends when a second machine joins. See docs/decisions/0008-damage-and-space.md.
/// </summary>
/// <param name="createMessenger">Creates a messenger without a cluster id, because the node's usual messenger cannot talk to another cluster.</param>
/// <param name="fail">Stops the node.</param>
public sealed class SecondClusterWatch(
    BootstrapSettings settings, IMetadataView metadata, Func<Messenger> createMessenger, Action<Exception> fail, ILogger<MemberSearch> logger) : BackgroundLoop
{
    private const int CallersMax = 16;
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The addresses of connecting nodes that are still to be checked. Dropping an address is harmless: its node will reconnect.</summary>
    private readonly Channel<IPEndPoint> _callers = Channel.CreateBounded<IPEndPoint>(CallersMax);

    /// <summary>Reports a connection from a node of another cluster that listens at this address.</summary>
    public void OnCaller(IPEndPoint address) => _callers.Writer.TryWrite(address);

    protected override async Task RunAsync()
    {
        // A cancelled read of a channel would use the thread pool, which a simulated node must not.
        await using var stopping = Stopping.Register(() => _callers.Writer.TryComplete());
        while (await _callers.Reader.WaitToReadAsync(CancellationToken.None) && IsAlone && !Stopping.IsCancellationRequested)
        {
            if (_callers.Reader.TryRead(out var caller) && await MissesThisNodeAsync(caller) && IsAlone)
            {
                fail(new SecondClusterException(caller));
                return;
            }
        }
    }

    private bool IsAlone => metadata.Current.CountMachines() == 1;

    /// <summary>Whether the connecting node's cluster has the same name, and lists at this node's address a member not running elsewhere.</summary>
    private async Task<bool> MissesThisNodeAsync(IPEndPoint caller)
    {
        await using var messenger = createMessenger();
        messenger.StartWithoutListening();
        var self = settings.Self;
        var hello = new HelloMessage(self, ClusterId.None, settings.ClusterName, settings.ListHash, KnowsReceiver: false);
        var reply = await messenger.IntroduceAsync(
            self, caller, Verb.Hello, node => (hello with { Node = node }).ToBytes(), AnswerTimeout, Stopping);
        if (reply.Status != ReplyStatus.Ok || HelloMessage.Read(reply.Body) is not { KnowsReceiver: false, MemberThere: { } member } answer || answer.ClusterName != settings.ClusterName)
        {
            return false;
        }

        var search = new MemberSearch(new MetadataIdentity(self.Id, self.PeerAddress), metadata, messenger, messenger.AnnouncedAddressOf, logger);
        return await search.FindElsewhereAsync(member, [caller], Stopping) is { There: null, Reached: > 0 };
    }
}
