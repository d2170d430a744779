using System.Net;
using Coterie.Model.Formats;
using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Transport;

internal static partial class TransportLog
{
    [LoggerMessage(LogLevel.Information, "Connected to {Node} at {Address} for {Class}; its clock is {Skew} ahead.")]
    public static partial void Connected(ILogger logger, NodeId node, string address, ConnectionClass @class, TimeSpan skew);

    [LoggerMessage(LogLevel.Information, "Connection for {Class} to {Address} ended: {Reason}")]
    public static partial void ConnectionEnded(ILogger logger, ConnectionClass @class, string address, string reason);

    [LoggerMessage(LogLevel.Information, "Cannot connect for {Class} to {Address}, still trying: {Reason}")]
    public static partial void ConnectFailed(ILogger logger, ConnectionClass @class, string address, string reason);

    [LoggerMessage(LogLevel.Warning, "Not talking to {Address}: {Refusal}, according to {Side}. The peer has: node {Node}, cluster {Cluster}, clock {Skew} ahead, format levels up to {Level}.")]
    private static partial void Refused(
        ILogger logger, EndPoint address, HandshakeRefusal refusal, string side, NodeId node, ClusterId cluster, TimeSpan skew, FormatLevel level);

    [LoggerMessage(
        LogLevel.Warning,
        "Not talking to {Node} at {Address}: its program reads format levels up to {Level} ({Version}), and this cluster uses {Used}. "
        + "Start that node with {Needed} or a later version. See docs/guide/upgrade.md")]
    private static partial void TooOld(ILogger logger, NodeId node, EndPoint address, FormatLevel level, string? version, FormatLevel used, string? needed);

    public static void Refused(ILogger logger, EndPoint address, HandshakeRefusal refusal, string side, in Handshake ours, in Handshake theirs)
    {
        if (refusal == HandshakeRefusal.Version && theirs.Reads < ours.Speaks)
        {
            TooOld(logger, theirs.NodeId, address, theirs.Reads, theirs.Reads.FirstVersion, ours.Speaks, ours.Speaks.FirstVersion);
        }
        else
        {
            Refused(logger, address, refusal, side, theirs.NodeId, theirs.ClusterId, Handshake.Skew(ours, theirs), theirs.Reads);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Connection from {Address} closed: {Reason}")]
    public static partial void IncomingMalformed(ILogger logger, EndPoint address, string reason);

    [LoggerMessage(LogLevel.Error, "A {Verb} request failed in its handler.")]
    public static partial void HandlerFailed(ILogger logger, Exception exception, Verb verb);

    [LoggerMessage(LogLevel.Error, "The callback for an answer failed.")]
    public static partial void SinkFailed(ILogger logger, Exception exception);

    [LoggerMessage(LogLevel.Critical, "An invariant is broken: this node must stop.")]
    public static partial void InvariantBroken(ILogger logger, Exception exception);
}
