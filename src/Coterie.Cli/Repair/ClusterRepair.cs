using System.Diagnostics;
using System.Net;
using Coterie.Host.Admin;

namespace Coterie.Cli.Repair;

/// <summary>Runs repair on every node. Each pair of replicas is compared by the node with the lower id. The nodes run one at a time: otherwise two nodes could
/// find the same row missing on a third node, and both send that row.</summary>
internal sealed class ClusterRepair(
    AdminClient client, IPEndPoint contact, IReadOnlyList<PeerReport> nodes, RepairRequest request, Func<PeerReport, string> nameOf)
{
    private readonly Dictionary<string, PeerReport> _byId = nodes.ToDictionary(static node => node.Id, StringComparer.Ordinal);
    private readonly List<PairResult> _peers = [];
    private readonly List<UnreachableNode> _unreachable = [];

    /// <summary>The node that is currently repairing, and the nodes that have not started yet.</summary>
    public (PeerReport? Current, IReadOnlyList<PeerReport> Waiting) State { get; private set; } = (null, nodes);

    /// <param name="progress">Called with each node and its progress, or with null progress if the node is unreachable.</param>
    /// <param name="cancellationToken">Stops the polling, but not the repair that is running on a node.</param>
    public async Task<RepairReport> RunAsync(Action<PeerReport, RepairProgress?> progress, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < nodes.Count; i++)
        {
            State = (null, [.. nodes.Skip(i)]);
            await RunAsync(nodes[i], [.. nodes.Skip(i + 1)], progress, cancellationToken);
        }

        return RepairReport.Of(request.DryRun, Stopwatch.GetElapsedTime(started), _peers, _unreachable);
    }

    private async Task RunAsync(
        PeerReport node, IReadOnlyList<PeerReport> waiting, Action<PeerReport, RepairProgress?> progress, CancellationToken cancellationToken)
    {
        RepairProgress? last = null;
        try
        {
            await new NodeRepair(client, TimeProvider.System).RunAsync(new AdminTarget(contact, node), request, now =>
            {
                State = (node, waiting);
                if ((last = now) is not null)
                {
                    progress(node, now);
                }
            }, cancellationToken);
        }
        catch (IOException exception)
        {
            _unreachable.Add(new UnreachableNode(nameOf(node), exception.Message));
            progress(node, null);
        }

        _peers.AddRange(last?.Peers.Select(pair => Result(node, pair)) ?? []);
    }

    private PairResult Result(PeerReport node, RepairPeer pair) => new(
        pair.Keyspace,
        pair.Table,
        nameOf(node),
        NameOf(pair.Peer),
        pair.RangesCompared,
        pair.RowsRead,
        pair.RowsDifferent,
        pair.RowsSent,
        pair.BytesSent,
        Math.Round(pair.Seconds, 3),
        pair.Failure is null ? null
            : _byId.Values.Aggregate(pair.Failure, (text, one) => text.Replace(one.Id, nameOf(one), StringComparison.Ordinal)));

    private string NameOf(string id) => _byId.TryGetValue(id, out var node) ? nameOf(node) : id;
}
