namespace Coterie.Cluster.Transport;

/// <summary>
/// The location of the peer at the other end of one connection. It decides whether the connection's frames are compressed, and under which
/// data centre and rack its bytes are counted.
/// </summary>
/// <remarks>
/// It is updated when the metadata changes, because a peer may connect before it is a member. Only the connection's send loop uses it.
/// </remarks>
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
