using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Host.Tests.Findings;

/// <summary>The reports of a healthy cluster of node1, node2 and so on, which a test then changes.</summary>
internal sealed class FakeCluster
{
    public static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly SortedDictionary<int, StatusReport> _reports = [];

    /// <param name="nodes">
    /// The number of nodes. The keyspace shop has three copies. With more nodes, each range is on three consecutive ones.
    /// </param>
    public FakeCluster(int nodes = 3)
    {
        var all = Enumerable.Range(1, nodes).ToArray();
        var peers = all.Select(static i => new PeerReport($"id{i}", "dc1", "r1", $"10.0.0.{i}:7000", $"10.0.0.{i}:9042", "", true, null));
        foreach (var i in all)
        {
            _reports[i] = new StatusReport("c", "1", 7, $"id{i}", 1, Ready: true, UptimeSeconds: 86_400, 0, [.. peers])
            {
                Serving = true,
                Sickness = [],
                RepairIntervalSeconds = 60,
            };
        }

        QuorumReport[] quorums = nodes <= 3 ? [Quorum(2, 1, all)]
            : [.. all.Select(i => Quorum(2, 1.0 / nodes, i, (i % nodes) + 1, ((i + 1) % nodes) + 1))];
        Placement = new PlacementReport("1", 7, Quorum((nodes / 2) + 1, 1, all), [new LayoutReport(["shop"], "QUORUM", quorums)]);
    }

    public PlacementReport? Placement { get; set; }

    public RecoveryReport? Recovery { get; set; }

    public ProcessorReport? Processor { get; set; }

    public string[] UnreadableLeases { get; set; } = [];

    public ClusterSurvey Survey => new([.. _reports.Values], static peer => peer.Id.Replace("id", "node", StringComparison.Ordinal))
    {
        Placement = Placement,
        Recovery = Recovery,
        Processors = new ProcessorsReport(Processor is null ? [] : [Processor], UnreadableLeases),
        Now = Now,
    };

    public string[] Headlines => [.. Survey.Findings().Select(static finding => finding.Headline)];

    public static QuorumReport Quorum(int needed, double share, params int[] nodes) => new([.. nodes.Select(i => $"id{i}")], needed, share);

    public string[] ReasonsNotToStop(int node)
    {
        var survey = Survey;
        return [.. StopCheck.Of(survey, survey.ById[$"id{node}"]).Select(static finding => finding.Headline)];
    }

    public FakeCluster Change(int node, Func<StatusReport, StatusReport> change)
    {
        _reports[node] = change(_reports[node]);
        return this;
    }

    public FakeCluster ChangeAll(Func<StatusReport, StatusReport> change)
    {
        _reports.Keys.ToList().ForEach(node => Change(node, change));
        return this;
    }

    /// <summary>Changes what every node reports about one node.</summary>
    public FakeCluster ChangePeer(int node, Func<PeerReport, PeerReport> change) => ChangeAll(report =>
        report with { Nodes = [.. report.Nodes.Select(peer => peer.Id == $"id{node}" ? change(peer) : peer)] });

    /// <summary>Removes a node's status report, while its peers still see it alive.</summary>
    public FakeCluster Silence(int node)
    {
        _reports.Remove(node);
        return this;
    }

    public FakeCluster Kill(params int[] nodes) =>
        nodes.Aggregate(this, static (cluster, node) => cluster.Silence(node).ChangePeer(node, static peer => peer with { Up = false }));

    public FakeCluster Cut(int node, int other) => Unsee(node, other).Unsee(other, node);

    private FakeCluster Unsee(int node, int other) => Change(node, report =>
        report with { Nodes = [.. report.Nodes.Select(peer => peer.Id == $"id{other}" ? peer with { Up = false } : peer)] });
}
