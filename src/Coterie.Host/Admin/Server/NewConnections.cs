using System.Collections.Concurrent;
using System.Text.Json;
using Coterie.Host.Admin.Findings;
using Coterie.Node;

namespace Coterie.Host.Admin;

/// <summary>Serves <see cref="NewConnectionsReport.Path"/>: connects to each live peer, as after a restart.</summary>
internal static class NewConnections
{
    private const int AtOnceMax = 16;

    /// <summary>Less than <see cref="AdminClient.UsualPatience"/>, so that callers learn which peer does not answer.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    public static async ValueTask<AdminAnswer> TryAllAsync(CoterieNode node, CancellationToken gone)
    {
        if (node.Messenger is not { } messenger || node.Liveness is not { } liveness)
        {
            return AdminAnswer.NotReady;
        }

        var peers = node.Metadata.Nodes.Values.Where(peer => peer.Id != node.Id && liveness.IsAlive(peer.Id));
        var failures = new ConcurrentBag<ConnectFailureReport>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnceMax, CancellationToken = gone };
        await Parallel.ForEachAsync(peers, options, async (peer, _) =>
        {
            if (await messenger.TryNewConnectionAsync(peer.Id, peer.PeerAddress, Timeout) is { } failure)
            {
                failures.Add(ConnectFailureReport.Of(peer.Id, peer.PeerAddress, failure));
            }
        });
        var report = new NewConnectionsReport([.. failures]);
        return new AdminAnswer(200, AdminAnswer.Json, JsonSerializer.Serialize(report, SurveyJson.Default.NewConnectionsReport));
    }
}
