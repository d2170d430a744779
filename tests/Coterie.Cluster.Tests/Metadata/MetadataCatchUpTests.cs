using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Cluster.Transport;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Cluster.Tests.Metadata;

/// <summary>Tests how a node fetches missing metadata. Node 1 is at epoch 1, and has seen epoch 2 in a message from node 2.</summary>
public sealed class MetadataCatchUpTests : IMessenger
{
    private static readonly NodeInfo[] Nodes = [NodeAt(1), NodeAt(2), NodeAt(3)];

    private bool _isSenderSilent;
    private int _answersWithoutEntry;

    [Theory]
    [InlineData(true, 0, 2)]
    [InlineData(true, 3, 2)]
    [InlineData(false, 0, 2)]
    [InlineData(false, 100, 1)]
    public async Task Other_nodes_are_asked_once_or_while_the_sender_is_silent(bool isSenderSilent, int answersWithoutEntry, long epoch)
    {
        (_isSenderSilent, _answersWithoutEntry) = (isSenderSilent, answersWithoutEntry);
        var self = new MetadataIdentity(Nodes[0].Id, Nodes[0].PeerAddress);
        using var log = new MetadataLog(self.Id, new TestStore(), ClusterMetadata.Empty with { Voters = [self.PeerAddress] }, new());
        await log.LearnAsync(new Epoch(1), Entry(new FormCluster(new ClusterId(Guid.AllBitsSet), "c", [.. Nodes])));

        await new MetadataCatchUp(log, this, self, new PatientTime(), NullLogger.Instance, default).ToAsync(Nodes[1].Id, new Epoch(2));

        Assert.Equal(epoch, log.Current.Epoch.Value);
    }

    void IMessenger.Send(NodeId target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot)
    {
        if (target == Nodes[2].Id)
        {
            List<byte[]> entries = _answersWithoutEntry-- > 0 ? [] : [Entry(new DropKeyspace("none", true))];
            sink.OnReply(slot, ReplyStatus.Ok, MetadataMessages.Entries(new Epoch(1 + entries.Count), entries));
        }
        else if (!_isSenderSilent)
        {
            sink.OnReply(slot, ReplyStatus.Unreachable, []);
        }
    }

    void IMessenger.SendTo(IPEndPoint target, Verb verb, ReadOnlySpan<byte> body, TimeSpan timeout, IReplySink sink, int slot) =>
        throw new NotSupportedException();

    private static byte[] Entry(MetadataChange change) => new LogEntry(Guid.Empty, change).ToBytes();

    private static NodeInfo NodeAt(byte number)
    {
        var address = new IPEndPoint(new IPAddress([10, 0, 0, number]), 7000);
        return new(new NodeId(new Guid(number, 0, 0, new byte[8])), address, address, address, "dc1", "r1", [new Token(number)]);
    }

    /// <summary>Ends short delays at once, and gives timeouts a length that a busy machine does not reach.</summary>
    private sealed class PatientTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime < TimeSpan.FromSeconds(1) ? TimeSpan.Zero : 6 * dueTime, period);
    }
}
