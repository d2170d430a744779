using System.Net;
using System.Text;
using Coterie.Host.Configuration;
using Coterie.Model.Threading;
using Coterie.Storage.Files;
using Microsoft.Extensions.Logging;

namespace Coterie.Host.Start;

/// <summary>Saves the other members' names or addresses next to the store, for a node whose <c>InitialNodes</c> lists only itself. If that node loses its
/// store, it rejoins those members instead of bootstrapping a new cluster.</summary>
internal sealed partial class KnownPeers(string path, HostOptions options, ILogger log)
{
    /// <summary>The most addresses to save. This many are enough to find a member that is up.</summary>
    private const int PeersMax = 16;

    private readonly TrackedLock _lock = new();
    private bool _hasWarned;

    /// <summary>Returns the options to start with, as if <c>Join</c> listed the known peers, if there are any.</summary>
    public HostOptions Options() => !options.HasOthers && !options.FormNewCluster && Read() is [_, ..] peers ? options with { Joins = true, InitialNames = [.. peers], InitialNodes = [] } : options;

    /// <summary>Saves the peers' addresses if they changed. A failure is logged, and retried at the next call.</summary>
    /// <param name="machines">How many machines the cluster has. The lists need to name only one node of each.</param>
    public void Update(IReadOnlyList<EndPoint> peers, int machines)
    {
        using (_lock.Enter())
        {
            var listed = options.InitialNames.Length + options.FurtherNames.Length;
            if (options is { Joins: false, HasOthers: true } && machines > listed && !_hasWarned)
            {
                _hasWarned = true;
                LogOutgrown(log);
            }

            if (options.HasOthers)
            {
                return;
            }

            try
            {
                if (!Read().Select(static peer => peer.ToEndPoint()).SequenceEqual(peers.Take(PeersMax)))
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
    public void Write(IEnumerable<EndPoint> peers) => DurableFile.Write(path, Encoding.UTF8.GetBytes(string.Concat(peers.Take(PeersMax).Select(static peer => $"{peer}\n"))));

    private List<AddressName> Read() => File.Exists(path)
        ? [.. File.ReadLines(path).Take(PeersMax).Select(AddressName.Parse).OfType<AddressName>()
            .Where(peer => !peer.ToEndPoint().Equals(options.PeerAddress))]
        : [];

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The cluster has more nodes than InitialNodes and Join name. If all that are named lost their disks while the others "
            + "were unreachable, they would form a new, empty cluster. Rename InitialNodes to Join, or add the other members to Join")]
    private static partial void LogOutgrown(ILogger log);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The other members' addresses could not be saved: {Reason}")]
    private static partial void LogNotSaved(ILogger log, string reason);
}
