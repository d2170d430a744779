using Microsoft.Extensions.Logging;

namespace Coterie.AspireHosting.Running;

/// <summary>The app host's log messages about a cluster and its nodes.</summary>
internal static partial class Log
{
    [LoggerMessage(LogLevel.Information, "Ready: {ConnectionString}")]
    public static partial void Ready(this ILogger logger, string connectionString);

    [LoggerMessage(LogLevel.Information, "Ran {File}")]
    public static partial void RanScript(this ILogger logger, string file);

    [LoggerMessage(LogLevel.Error, "{Resource} did not start: {Reason}")]
    public static partial void DidNotStart(this ILogger logger, string resource, string reason);
}
