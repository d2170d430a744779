namespace Coterie.Cluster.Transport;

/// <summary>Where one connection leads, which decides whether its frames are compressed and how its bytes are counted.</summary>
/// <remarks>It follows the metadata, because a peer may connect before it is a member. Only the connection's send loop uses it.</remarks>
internal sealed class PeerRoute(TransportContext context, Handshake theirs)
{
    private Epoch? _epoch;
    private Counter? _bytesSent;
    private bool _isCompressed;

    public bool IsCompressed
    {
        get
        {
            Follow();
            return _isCompressed;
        }
    }

    public void CountSent(int bytes)
    {
        context.Counters.BytesSent.Add(bytes);
        _bytesSent?.Add(bytes);
    }

    private void Follow()
    {
        var epoch = context.Gate.Current;
        if (epoch == _epoch)
        {
            return;
        }

        _epoch = epoch;
        if (context.Addresses.MemberOf(theirs.NodeId) is { } peer)
        {
            _bytesSent = context.Counters.BytesSentTo(peer.Datacenter, peer.Rack);
            _isCompressed = context.Options.CompressesBetweenDatacenters
                && context.IsFar(peer.Id)
                && theirs.Reads >= FrameCompressor.Since;
        }
    }
}
