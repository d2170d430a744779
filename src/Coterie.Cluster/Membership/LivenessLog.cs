using Microsoft.Extensions.Logging;

namespace Coterie.Cluster.Membership;

internal static partial class LivenessLog
{
    [LoggerMessage(LogLevel.Information, "{Node} is alive.")]
    public static partial void Alive(ILogger logger, NodeId node);

    [LoggerMessage(LogLevel.Warning, "{Node} is considered dead: {Reason}.")]
    public static partial void Dead(ILogger logger, NodeId node, string reason);

    [LoggerMessage(LogLevel.Warning, "This node was paused for {Pause}; that time does not count against its peers.")]
    public static partial void OwnPause(ILogger logger, TimeSpan pause);

    [LoggerMessage(
        LogLevel.Warning,
        "This node's clock is {Seconds:0.0} s {Where} those of the others: correct it. "
        + "Until then, data expires at the wrong time, and writes that this node timestamps may take longer.")]
    public static partial void ClockIsOff(ILogger logger, double seconds, string where);

    [LoggerMessage(LogLevel.Information, "This node's clock agrees with those of the others again.")]
    public static partial void ClockIsRight(ILogger logger);

    [LoggerMessage(LogLevel.Error, "A listener for liveness changes failed.")]
    public static partial void ListenerFailed(ILogger logger, Exception exception);
}
