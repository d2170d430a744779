using System.Text.Json.Serialization;

namespace Coterie.Cli.Repair;

/// <summary>The report that <c>repair --json</c> prints: totals, then one result per table and pair of replicas.</summary>
/// <param name="DryRun">True if replicas were only compared, and no rows were sent.</param>
/// <param name="Complete">True if every pair of replicas was compared.</param>
/// <param name="Unreachable">The nodes that could not be reached, and why. The comparisons that they would run were skipped.</param>
internal sealed record RepairReport(
    bool DryRun,
    bool Complete,
    long RangesCompared,
    long RowsRead,
    long RowsDifferent,
    long RowsSent,
    long BytesSent,
    double Seconds,
    IReadOnlyList<PairResult> Peers,
    IReadOnlyList<UnreachableNode> Unreachable)
{
    public static RepairReport Of(bool dryRun, TimeSpan elapsed, IReadOnlyList<PairResult> peers, IReadOnlyList<UnreachableNode> unreachable) => new(
        dryRun,
        unreachable.Count == 0 && peers.All(static pair => pair.Failure is null),
        peers.Sum(static pair => pair.RangesCompared),
        peers.Sum(static pair => pair.RowsRead),
        peers.Sum(static pair => pair.RowsDifferent),
        peers.Sum(static pair => pair.RowsSent),
        peers.Sum(static pair => pair.BytesSent),
        Math.Round(elapsed.TotalSeconds, 3),
        peers,
        unreachable);
}

/// <param name="Node">The node that ran the comparison.</param>
/// <param name="Peer">The other replica.</param>
/// <param name="Failure">Why the comparison is incomplete, or null if it completed.</param>
internal sealed record PairResult(
    string Keyspace,
    string Table,
    string Node,
    string Peer,
    long RangesCompared,
    long RowsRead,
    long RowsDifferent,
    long RowsSent,
    long BytesSent,
    double Seconds,
    string? Failure);

internal sealed record UnreachableNode(string Node, string Reason);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(RepairReport))]
internal sealed partial class RepairReportJson : JsonSerializerContext;
