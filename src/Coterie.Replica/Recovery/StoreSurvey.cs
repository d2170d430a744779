using Coterie.Cluster;
using Coterie.Cluster.Transport;

namespace Coterie.Replica.Recovery;

/// <summary>Asks members for their <see cref="StoreReport"/>.</summary>
public static class StoreSurvey
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns the reports of those members that are alive and answer.</summary>
    /// <param name="isConfirmed">Whether an operator has confirmed a takeover.</param>
    public static async Task<SortedDictionary<NodeId, StoreReport>> AskAsync(
        ClusterContext cluster, IEnumerable<NodeId> nodes, bool isConfirmed)
    {
        var asked = nodes.Where(cluster.Liveness.IsAlive).Select(node => (node, AskAsync(cluster, node, isConfirmed))).ToList();
        var reports = new SortedDictionary<NodeId, StoreReport>();
        foreach (var (node, answer) in asked)
        {
            if (await answer is { } report)
            {
                reports.Add(node, report);
            }
        }

        return reports;
    }

    private static async Task<StoreReport?> AskAsync(ClusterContext cluster, NodeId node, bool isConfirmed)
    {
        byte[] body = [isConfirmed ? (byte)1 : (byte)0];
        var reply = await cluster.Messenger.AskAsync(node, Verb.StoreSurvey, body, AnswerTimeout, CancellationToken.None);
        try
        {
            return reply.Status == ReplyStatus.Ok ? StoreReport.Read(reply.Body) : null;
        }
        catch (MalformedDataException)
        {
            return null;
        }
    }
}
