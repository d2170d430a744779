using System.Text.Json.Serialization;
using Coterie.Model.Consistency;
using Coterie.Tools.Lab;

namespace Coterie.Cli.Lab;

/// <summary>The report that <c>coterie lab --json</c> prints.</summary>
/// <param name="Fault">The name of a <see cref="LabFaultKind"/>.</param>
/// <param name="Workload">The name of the workload.</param>
/// <param name="Rate">Writes per second of each stream.</param>
/// <param name="Conditional">Conditional writes to the leaderless keyspace.</param>
/// <param name="Registers">The registers of the leader-based keyspace.</param>
/// <param name="LeaderlessRegisters">The registers of the leaderless keyspace, where all writes are conditional.</param>
internal sealed record LabReport(
    string Fault,
    string Workload,
    int Rounds,
    double Rate,
    double Seconds,
    LabFigures Leaderless,
    LabFigures LeaderBased,
    LabFigures Conditional,
    HistoryReport Registers,
    HistoryReport LeaderlessRegisters,
    IReadOnlyList<FaultReport> Faults)
{
    /// <summary>Says that the machine was too busy for the measurement; null if it was not.</summary>
    public string? Warning { get; init; }

    /// <summary>The streams with their names, in display order.</summary>
    [JsonIgnore]
    public IReadOnlyList<(string Name, LabFigures Writes)> Streams =>
        [("leaderless", Leaderless), ("leader-based", LeaderBased), ("leaderless IF", Conditional)];

    /// <summary>Whether all streams passed verification and both register histories are linearizable.</summary>
    [JsonIgnore]
    public bool IsRight => Streams.All(static stream => stream.Writes.IsRight) && Registers.Linearizable && LeaderlessRegisters.Linearizable;
}

/// <summary>The result of the linearizability check on the registers of one keyspace.</summary>
/// <param name="Operations">Reads and writes that were answered, and writes that may have been applied.</param>
/// <param name="Conditional">Conditional writes that were applied.</param>
/// <param name="Reads">The consistency level of the reads.</param>
/// <param name="Violation">The shortest part of a history that is not linearizable.</param>
internal sealed record HistoryReport(
    bool Linearizable, int Operations, int Unknown, int Conditional, string Reads, IReadOnlyList<string> Violation)
{
    public static HistoryReport Of(LabHistory history, ConsistencyLevel reads) =>
        new(history.IsLinearizable, history.Operations, history.Unknown, history.Conditional, ConsistencyLevelNames.Format(reads),
            history.Violation);
}

/// <param name="FromSeconds">When the fault was injected, counted from the start of the writes.</param>
/// <param name="BackSeconds">When the fault was undone.</param>
/// <param name="ToSeconds">When the node was ready again.</param>
internal sealed record FaultReport(int Round, string Node, double FromSeconds, double BackSeconds, double ToSeconds)
{
    public static FaultReport Of(LabRound fault) => new(
        fault.Round, fault.Node, Seconds(fault.From), Seconds(fault.Back), Seconds(fault.To));

    private static double Seconds(TimeSpan time) => Math.Round(time.TotalSeconds, 3);
}

/// <summary>The report that <c>coterie lab all --json</c> prints: one run for each kind of fault.</summary>
internal sealed record LabSummary(IReadOnlyList<LabReport> Runs);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(LabReport))]
[JsonSerializable(typeof(LabSummary))]
internal sealed partial class LabJson : JsonSerializerContext;
