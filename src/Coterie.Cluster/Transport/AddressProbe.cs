using System.Net;

namespace Coterie.Cluster.Transport;

/// <summary>
/// Checks an advertised address that the node does not bind. The node is not listening yet, so any node that answers there is another
/// process, perhaps with the same identity.
/// </summary>
internal static class AddressProbe
{
    public static async Task<bool> IsTakenAsync(TransportContext context)
    {
        using var deadline = new CancellationTokenSource(context.Options.HandshakeTimeout, context.Time);
        try
        {
            var local = new IPEndPoint(context.Address.Address, 0);
            await using var connection = await context.Network.ConnectAsync(local, context.Address, deadline.Token);
            using var abort = deadline.Token.Register(connection.Abort);
            var ours = context.OwnHandshake(ConnectionClass.Requests, HandshakeRefusal.None) with { ListensAt = null };
            await ours.SendAsync(connection.Output, deadline.Token);

            // A connection alone proves nothing, because a proxy for a published port always accepts.
            await Handshake.ReceiveAsync(connection.Input, deadline.Token);
            return true;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or MalformedDataException)
        {
            return false;
        }
    }
}
