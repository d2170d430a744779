using Coterie.Host.Configuration;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>Waits for the host names of the other initial nodes to resolve; some names resolve only once their nodes are running. A new cluster needs every
/// name, or it would bootstrap without some nodes. An existing member or a joining node needs only one name, since that node tells it about the
/// others.</summary>
internal static partial class InitialNames
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <returns>The options, updated with the addresses that the names currently resolve to.</returns>
    public static async Task<HostOptions> ResolvedAsync(HostOptions options, bool isMember, TimeProvider time, ILogger log, CancellationToken stop)
    {
        var logged = "";
        while (!IsEnough(options, isMember))
        {
            var missing = string.Join(", ", options.InitialNames.Where(name => name.Resolve(options.LookUp) is null));
            if (missing.Length > 0 && missing != logged)
            {
                LogWaiting(log, options.Joins ? HostOptionsReader.JoinKey : "InitialNodes", missing);
                logged = missing;
            }

            await Task.Delay(Pause, time, stop);
            options = options with { InitialNodes = [.. options.InitialNames.Select(name => name.Resolve(options.LookUp)).OfType<System.Net.IPEndPoint>()] };
        }

        return options;
    }

    private static bool IsEnough(HostOptions options, bool isMember) =>
        options.InitialNodes.Length == options.InitialNames.Length || (options.Joins ? !options.InitialNodes.IsEmpty : isMember && options.InitialNodes.Length > 1);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Key}: waiting until these names resolve: {Missing}")]
    private static partial void LogWaiting(ILogger log, string key, string missing);
}
