using Coterie.Host.Admin;
using Coterie.Model.Metadata.Ring;
using Coterie.WebConsole.Metrics;

namespace Coterie.WebConsole.Cluster;

/// <summary>The replies of all nodes to one poll.</summary>
/// <param name="Number">The sequence number of the poll.</param>
/// <param name="Ring">The ring of the node with the newest metadata; null if no node has reported one.</param>
/// <param name="NotAsked">The number of nodes that were not polled because of the node limit.</param>
internal sealed record ClusterSnapshot(long Number, IReadOnlyList<NodeAnswer> Answers, RingReport? Ring, int NotAsked)
{
    /// <summary>Null if no node has reported it. The same holds for the next two.</summary>
    public PlacementReport? Placement { get; init; }

    public RecoveryReport? Recovery { get; init; }

    public ProcessorsReport? Processors { get; init; }

    /// <summary>Each member's recent metrics, including those that a member reported before it stopped answering.</summary>
    public IReadOnlyList<NodeTrack> Tracks { get; init; } = [];

    /// <summary>The time of the poll.</summary>
    public DateTimeOffset Now { get; init; }

    /// <summary>The total number of metric series and tables in the replies.</summary>
    public int Size => Answers.Sum(static answer => (answer.Metrics?.Families.Values.Sum(static family => family.Samples.Count) ?? 0) + (answer.Status?.Tables.Count ?? 0));
}

/// <summary>One node's reply to a poll.</summary>
/// <param name="Name">The node's display name.</param>
/// <param name="Admin">Its admin address.</param>
/// <param name="At">The time of the reply, on the poller's clock.</param>
/// <param name="Problem">Why the node did not reply; null if it did.</param>
internal sealed record NodeAnswer(string Name, string Admin, TimeSpan At, StatusReport? Status, MetricSet? Metrics, string? Problem)
{
    /// <summary>The route by which the node was polled.</summary>
    public AdminTarget Target { get; init; }

    /// <summary>The node's previous reply if it is recent, or else null. That reply's own <c>Before</c> is null.</summary>
    public NodeAnswer? Before { get; init; }

    public double? SecondsSinceBefore => Before is null || At <= Before.At ? null : (At - Before.At).TotalSeconds;
}
