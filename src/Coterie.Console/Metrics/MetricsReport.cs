using System.Text.Json.Serialization;

namespace Coterie.WebConsole.Metrics;

/// <summary>The metrics of all nodes side by side.</summary>
/// <param name="Nodes">The nodes, one per column.</param>
/// <param name="Filter">Words that must all occur in a listed series' name, help text or labels.</param>
/// <param name="Families">The matching families, up to a limit.</param>
/// <param name="FamiliesFound">The number of matching families.</param>
/// <param name="FamiliesTotal">The number of families on all nodes, before filtering.</param>
public sealed record MetricsReport(
    IReadOnlyList<MetricsNode> Nodes, string Filter, IReadOnlyList<MetricLines> Families, int FamiliesFound, int FamiliesTotal);

/// <param name="Problem">Why the node's metrics are missing or incomplete; null if they are complete.</param>
public sealed record MetricsNode(string Name, bool Answers, string? Problem);

/// <param name="Type">counter, gauge, histogram, summary or untyped.</param>
/// <param name="LinesTotal">The number of the family's matching series, including those not shown.</param>
public sealed record MetricLines(string Name, string Help, string Type, IReadOnlyList<MetricLine> Lines, int LinesTotal);

/// <summary>One series on all nodes.</summary>
/// <param name="Series">The metric name, with its labels if any.</param>
/// <param name="Values">One value per node, in column order; null if the node has none.</param>
/// <param name="Rates">The increase per second on each node; null if unknown, or if the series is not a counter.</param>
public sealed record MetricLine(string Series, IReadOnlyList<double?> Values, IReadOnlyList<double?> Rates);

/// <summary>The reason why a metrics request was refused.</summary>
public sealed record MetricsProblem(string Problem);

[JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(MetricsReport))]
[JsonSerializable(typeof(MetricsProblem))]
internal sealed partial class MetricsJson : JsonSerializerContext;
