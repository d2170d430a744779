using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>Opens a connection only to exchange handshakes, and closes it again.</summary>
internal static class ConnectionProbe
{
    /// <summary>
    /// Whether another node answers at the address that this node advertises but does not bind. This node is not listening yet, so any node
    /// that answers there is another process, perhaps with the same identity. A handshake is needed to tell, because a proxy for a
    /// published port accepts every connection.
    /// </summary>
    public static async Task<bool> IsTakenAsync(TransportContext context) =>
        (await ShakeHandsAsync(context, context.Address, expected: null, context.Options.HandshakeTimeout)).IsNode;

    /// <summary>
    /// Returns why a new connection to a peer fails, or null if it works. Open connections outlive an expired certificate or a new firewall
    /// rule, so only a new one shows whether this node could connect again after a restart.
    /// </summary>
    public static async Task<ConnectFailure?> TryAsync(TransportContext context, NodeId peer, IPEndPoint address, TimeSpan timeout) =>
        (await ShakeHandsAsync(context, address, peer, timeout)).Failure;

    private static async Task<(bool IsNode, ConnectFailure? Failure)> ShakeHandsAsync(
        TransportContext context, IPEndPoint address, NodeId? expected, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout, context.Time);
        INetworkConnection? opened = null;
        try
        {
            var local = new IPEndPoint(context.Address.Address, 0);
            await using var connection = opened = await context.Network.ConnectAsync(local, address, deadline.Token);
            using var abort = deadline.Token.Register(connection.Abort);
            var ours = context.OwnHandshake(ConnectionClass.Requests, HandshakeRefusal.None) with { ListensAt = null };
            await context.AsSent(ours).SendAsync(connection.Output, deadline.Token);
            var theirs = await Handshake.ReceiveAsync(connection.Input, deadline.Token);
            var refusal = Handshake.JudgeReply(ours, theirs, expected, context.Options.ClockSkewMax);
            return (IsNode: true, refusal == HandshakeRefusal.None ? null : ConnectFailure.Of(refusal, ours, theirs, expected));
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or MalformedDataException)
        {
            return (IsNode: false, ConnectFailure.Of(e, opened, deadline.IsCancellationRequested));
        }
    }
}
