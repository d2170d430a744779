using Coterie.Cluster.Transport;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>
/// Raises a provisional replication factor once its data centre has three healthy machines with room. The copies are then filled as after
/// an ALTER KEYSPACE. See docs/decisions/0054-provisional-factors.md.
/// </summary>
internal sealed class FactorRaiser(ClusterContext cluster, RingProposals proposals)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The pause after the nodes were asked for room, because that makes them measure their tables.</summary>
    private static readonly TimeSpan AskingPause = TimeSpan.FromSeconds(10);

    private long? _asked;

    /// <summary>Proposes the raises that are possible now, if this is the first healthy member.</summary>
    public async Task RaiseAsync(CancellationToken stopping)
    {
        if (_asked is { } asked && cluster.Time.GetElapsedTime(asked) < AskingPause)
        {
            return;
        }

        var current = cluster.Metadata.Current;
        foreach (var raises in ProvisionalFactors.Due(current).GroupBy(static raise => raise.Place))
        {
            var machines = ProvisionalFactors.Machines(current, raises.Key);
            if (!proposals.IsFirst(current) || machines.Count(nodes => nodes.All(cluster.Liveness.IsHealthy)) < ProvisionalFactors.Goal)
            {
                continue;
            }

            // Every live node needs room, not only three machines: ranges go around a dead node, but wait for a full one.
            var live = machines.Select(nodes => nodes.Where(cluster.Liveness.IsAlive).ToList()).Where(static nodes => nodes.Count > 0);
            var rooms = await Task.WhenAll(live.Select(nodes => Task.WhenAll(nodes.Select(node => AskAsync(node, stopping)))));
            _asked = cluster.Time.GetTimestamp();

            // Each raise is judged with the earlier ones pending.
            foreach (var raise in raises.Where(raise => DiskRoom.Suffices(raise, cluster.Metadata.Current, rooms)))
            {
                await proposals.TryAsync(raise, stopping);
            }
        }
    }

    /// <summary>A node that gives no answer counts as having no room.</summary>
    private async Task<DiskRoom> AskAsync(NodeId node, CancellationToken stopping)
    {
        var timeout = cluster.Distances.Wait(AnswerTimeout, trips: 1, [node]);
        var reply = await cluster.Messenger.AskAsync(node, Verb.DiskRoom, [], timeout, stopping);
        try
        {
            return reply.Status == ReplyStatus.Ok ? DiskRoom.Read(reply.Body) : DiskRoom.None;
        }
        catch (MalformedDataException)
        {
            return DiskRoom.None;
        }
    }
}
