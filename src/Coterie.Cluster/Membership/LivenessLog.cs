using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Membership;

internal static partial class LivenessLog
{
    [LoggerMessage(LogLevel.Information, "{Node} is alive.")]
    public static partial void Alive(ILogger logger, string node);

    [LoggerMessage(LogLevel.Warning, "{Node} is considered dead: {Reason}.")]
    public static partial void Dead(ILogger logger, string node, string reason);

    [LoggerMessage(LogLevel.Warning, "This node was paused for {Pause}; that time does not count against its peers.")]
    public static partial void OwnPause(ILogger logger, TimeSpan pause);

    [LoggerMessage(LogLevel.Warning, "{Node} at {Address} is sick: {Causes}.")]
    public static partial void Sick(ILogger logger, NodeId node, string? address, string causes);

    [LoggerMessage(LogLevel.Information, "{Node} at {Address} is healthy again.")]
    public static partial void Healthy(ILogger logger, NodeId node, string? address);

    [LoggerMessage(LogLevel.Error, "A listener for liveness changes failed.")]
    public static partial void ListenerFailed(ILogger logger, Exception exception);
}
