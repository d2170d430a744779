using System.Net;
using System.Text;
using Coterie.Host.Configuration;
using Coterie.Model.Threading;
using Coterie.Storage.Files;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>Saves the other members' addresses in a file next to the store, for a node whose <c>InitialNodes</c> lists only itself. If that node loses its
/// store, it rejoins those members instead of bootstrapping a new cluster.</summary>
internal sealed partial class KnownPeers(string path, HostOptions options, ILogger log)
{
    /// <summary>The most addresses to save. This many are enough to find a member that is up.</summary>
    private const int PeersMax = 16;

    private readonly TrackedLock _lock = new();
    private bool _hasWarned;

    /// <summary>Returns the options to start with, as if <c>Join</c> listed the known peers, if there are any.</summary>
    public HostOptions Options() => !options.HasOthers && !options.FormNewCluster && Read() is [_, ..] peers ? options with { Joins = true, InitialNodes = [.. peers] } : options;

    /// <summary>Saves the peers' addresses if they changed. A failure is logged, and retried at the next call.</summary>
    public void Update(IReadOnlyList<IPEndPoint> peers)
    {
        if (options.HasOthers)
        {
            return;
        }

        using (_lock.Enter())
        {
            if (peers.Count > 0 && !_hasWarned)
            {
                _hasWarned = true;
                LogAlone(log);
            }

            try
            {
                if (!Read().SequenceEqual(peers.Take(PeersMax)))
                {
                    Write(peers);
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotSaved(log, e.Message);
            }
        }
    }

    /// <exception cref="IOException">The file could not be written durably.</exception>
    public void Write(IEnumerable<IPEndPoint> peers) => DurableFile.Write(path, Encoding.UTF8.GetBytes(string.Concat(peers.Take(PeersMax).Select(static peer => $"{peer}\n"))));

    private List<IPEndPoint> Read() => File.Exists(path)
        ? [.. File.ReadLines(path).Take(PeersMax).Select(static line => IPEndPoint.TryParse(line, out var peer) ? peer : null).OfType<IPEndPoint>().Where(peer => !peer.Equals(options.PeerAddress))]
        : [];

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The cluster has several nodes, but InitialNodes names only this one. After losing its disk, it would serve a new, "
            + "empty cluster until another member reached it. Replace InitialNodes with Join, and name other members")]
    private static partial void LogAlone(ILogger log);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The other members' addresses could not be saved: {Reason}")]
    private static partial void LogNotSaved(ILogger log, string reason);
}
