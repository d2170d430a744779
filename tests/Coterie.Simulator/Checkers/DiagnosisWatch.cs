using Coterie.Cluster.Health;
using Coterie.Model.Consistency;
using Coterie.Simulator.Cluster;

namespace Coterie.Simulator.Checkers;

/// <summary>Samples what the nodes report as sick. They must name the sick node and the cause, and no healthy node.</summary>
/// <param name="victims">The nodes on the sick machine.</param>
/// <param name="affected">The nodes that may report a sickness.</param>
internal sealed class DiagnosisWatch(SimulatedCluster cluster, IReadOnlyList<SimulatedNode> victims, IReadOnlyList<SimulatedNode> affected)
{
    private static readonly TimeSpan SampledEvery = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long the healthy end of a bad link may be reported as sick. While only one of the sick node's links is known to be bad,
    /// its two ends cannot be told apart.
    /// </summary>
    private static readonly TimeSpan SharedBlameMax = SickNodeChecker.DetectionTime;

    private readonly Sickness[] _reported = new Sickness[victims.Count];
    private readonly bool[] _hasRefused = new bool[victims.Count];
    private TimeSpan _sharedBlame;
    private bool _wasReportedDown;
    private string? _falseAlarm;
    private TimeSpan? _firstReport;
    private TimeSpan? _firstRefusal;

    /// <summary>How long the sick nodes could reach a majority between their first report and their first refusal.</summary>
    private TimeSpan _timeForConsent;

    /// <summary>
    /// The time from which the sickness counts as known: when all sick nodes had reported it or, if they began to refuse clients
    /// soon after that, when they did so. Null if they have not reported it.
    /// </summary>
    /// <remarks>Before a node refuses, it needs its peers' consent, which crosses the same bad links, or may not cross them.</remarks>
    public TimeSpan? KnownFrom =>
        _firstRefusal > _firstReport && _timeForConsent < SickNodeChecker.DetectionTime ? _firstRefusal : _firstReport;

    public void RunFor(TimeSpan span)
    {
        for (var passed = TimeSpan.Zero; passed < span; passed += SampledEvery)
        {
            cluster.Simulation.RunFor(SampledEvery);
            Sample();
        }
    }

    /// <summary>Returns a line for each wrong or missing diagnosis. Call it once the node has had time to recover.</summary>
    /// <param name="cause">The cause that must be reported. A node with a bad network may be reported as down instead.</param>
    public IEnumerable<string> Check(Sickness cause)
    {
        if (cause != Sickness.None && !(cause == Sickness.BadNetwork && _wasReportedDown))
        {
            var log = cluster.Log.Tail(int.MaxValue);
            var lines = victims.Select(static node => $"{node.Cql}").Append("This node").Select(
                who => $"{who} is sick: {cause.Describe()}");
            if (!_reported.All(reported => reported.HasFlag(cause)) || !lines.All(line => log.Contains(line, StringComparison.Ordinal)))
            {
                yield return $"not reported and logged by the node and its peers: {cause.Describe()}";
            }
        }

        if (_falseAlarm is not null)
        {
            yield return $"a healthy node is reported as sick: {_falseAlarm}";
        }

        foreach (var node in cluster.Nodes.Where(static node => SicknessOf(node) != Sickness.None))
        {
            yield return $"still reported as sick: {node.Machine.Name}, {SicknessOf(node).Describe()}";
        }
    }

    private static Sickness SicknessOf(SimulatedNode node) => node.Node?.Sickness ?? Sickness.None;

    private bool CanGetConsent(SimulatedNode victim) => ReplicaCounts.Majority(cluster.Nodes.Count)
        <= cluster.Nodes.Except(victims).Count(peer => victim.Node?.Liveness?.IsAlive(peer.Node!.Id) == true);

    private void Sample()
    {
        foreach (var (index, victim) in victims.Index())
        {
            _reported[index] |= SicknessOf(victim);
            _hasRefused[index] |= victim.Node is { Status: { IsUp: true, TakesRequests: false } };
        }

        if (_firstReport is not null && _firstRefusal is null && _hasRefused.Contains(false) && victims.All(CanGetConsent))
        {
            _timeForConsent += SampledEvery;
        }

        _firstReport ??= _reported.Contains(Sickness.None) ? null : cluster.Simulation.Now;
        _firstRefusal ??= _hasRefused.Contains(false) ? null : cluster.Simulation.Now;
        _wasReportedDown |= victims.All(victim =>
            victim.Node is { } sick && cluster.Nodes.Except(victims).All(node => !node.Node!.Liveness!.IsAlive(sick.Id)));
        if (cluster.Nodes.Except(affected).FirstOrDefault(static node => SicknessOf(node) != Sickness.None) is { } healthy)
        {
            _sharedBlame += SampledEvery;
            if (SicknessOf(healthy) != Sickness.BadNetwork || _sharedBlame > SharedBlameMax)
            {
                _falseAlarm ??= $"{healthy.Machine.Name}, {SicknessOf(healthy).Describe()}, at {cluster.Simulation.Now}";
            }
        }
    }
}
