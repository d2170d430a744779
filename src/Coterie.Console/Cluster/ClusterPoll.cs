using Coterie.Host.Admin;
using Coterie.WebConsole.Metrics;

namespace Coterie.WebConsole.Cluster;

/// <summary>Polls the console's local nodes and, through them, their peers. Only one loop may use it at a time.</summary>
internal sealed class ClusterPoll(ConsoleCluster cluster, TimeProvider time) : IDisposable
{
    public const int NodesMax = 50;

    /// <summary>The maximum age of a previous reply that is used to compute current rates.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(10);

    // A short timeout: a slower node is unhealthy, and the next poll follows soon.
    private readonly AdminClient _admin = new(TimeSpan.FromSeconds(2));
    private readonly SurveyPoll _survey = new(time);
    private readonly NodeTracks _tracks = new(time);
    private readonly long _began = time.GetTimestamp();
    private IReadOnlyList<(PeerReport Peer, AdminTarget Target)> _others = [];
    private ClusterSnapshot _last = new(0, [], null, 0);
    private int _notAsked;

    public async Task<ClusterSnapshot> AskAsync(CancellationToken cancellationToken)
    {
        var beside = await Task.WhenAll(cluster.Nodes.Select(node => AskAsync(node.Name, $"{node.Admin}", node.Admin, cancellationToken)));
        if (beside is [{ Status: { } own } only] && own.Nodes.FirstOrDefault(node => node.Id == own.Node) is { } self)
        {
            beside = [only with { Name = cluster.IsDeployed ? self.Label : self.ShortName ?? only.Name }];
        }

        UpdatePeers(beside);
        var others = await Task.WhenAll(_others.Select(other => AskAsync(other.Peer.Label, other.Peer.AdminAddress, other.Target, cancellationToken)));
        NodeAnswer[] answers = [.. beside, .. others];
        var ring = await RingAsync(answers, cancellationToken);
        var before = _last.Answers.Where(static answer => answer.Status is not null)
            .DistinctBy(static answer => answer.Status!.Node)
            .ToDictionary(static answer => answer.Status!.Node, StringComparer.Ordinal);
        var moment = new ClusterSnapshot(
            _last.Number + 1,
            [.. answers.Select(answer => answer with { Before = Earlier(answer, before) })],
            ring,
            _notAsked);
        var tracks = await _tracks.UpdateAsync(_admin, moment, cancellationToken);
        return _last = await _survey.CompleteAsync(moment with { Tracks = tracks }, beside, cancellationToken);
    }

    public void Dispose()
    {
        _admin.Dispose();
        _survey.Dispose();
    }

    private static NodeAnswer? Earlier(NodeAnswer answer, Dictionary<string, NodeAnswer> before) =>
        answer.Status is { } now && before.TryGetValue(now.Node, out var earlier) && answer.At - earlier.At <= Fresh
        && earlier.Status!.ProcessId == now.ProcessId && earlier.Status.UptimeSeconds <= now.UptimeSeconds
            ? earlier with { Before = null }
            : null;

    /// <summary>Updates the peer list from the local nodes' reports. Dead peers stay in it, since they are still members.</summary>
    private void UpdatePeers(IReadOnlyList<NodeAnswer> beside)
    {
        if (beside.FirstOrDefault(static answer => answer.Status is not null) is not { } contact)
        {
            return;
        }

        var peers = cluster.Others([.. beside.Select(static answer => answer.Status).OfType<StatusReport>()]);
        _others = [.. peers.Take(Math.Max(0, NodesMax - cluster.Nodes.Count))
            .OrderBy(static peer => peer.ShortName ?? peer.Id, StringComparer.Ordinal)
            .Select(peer => (peer, contact.Target with { Peer = peer }))];
        _notAsked = peers.Count - _others.Count;
    }

    private async Task<NodeAnswer> AskAsync(string name, string admin, AdminTarget target, CancellationToken cancellationToken)
    {
        try
        {
            var status = _admin.GetAsync(target, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            var metrics = _admin.GetTextAsync(target, "/metrics", cancellationToken);
            await Task.WhenAll(status, metrics);
            return new NodeAnswer(name, admin, time.GetElapsedTime(_began), await status, MetricsParser.Parse(await metrics), null) { Target = target };
        }
        catch (IOException e)
        {
            return new NodeAnswer(name, admin, time.GetElapsedTime(_began), null, null, e.Message) { Target = target };
        }
    }

    /// <summary>Returns the cached ring, or fetches it again if a node has a newer epoch. Tokens cannot change within an epoch.</summary>
    private async Task<RingReport?> RingAsync(IReadOnlyList<NodeAnswer> answers, CancellationToken cancellationToken)
    {
        if (answers.Where(static answer => answer.Status is not null).MaxBy(static answer => answer.Status!.Epoch) is not { } newest
            || (_last.Ring is { } known && known.Cluster == newest.Status!.Cluster && known.Epoch >= newest.Status.Epoch))
        {
            return _last.Ring;
        }

        return await _admin.TryGetAsync(newest.Target, "/api/ring", AdminJson.Default.RingReport, cancellationToken) ?? _last.Ring;
    }
}
