using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Quorum.Reports;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>The phase of a quorum trial.</summary>
public enum TrialPhase
{
    /// <summary>No trial has run yet.</summary>
    Idle,

    /// <summary>The trial creates its keyspace and connects.</summary>
    Preparing,

    /// <summary>The trial writes to and reads from all replicas, to measure their delays.</summary>
    Measuring,

    /// <summary>The trial writes and reads with the chosen setting.</summary>
    Trying,

    /// <summary>The trial drops its keyspace.</summary>
    Removing,

    Done,
}

/// <summary>The state of the trial: the response of <c>/api/quorum/trial</c>.</summary>
/// <param name="Sentence">The state as display text.</param>
/// <param name="Problem">What went wrong; null if nothing did.</param>
/// <param name="Done">The number of completed steps in the current phase.</param>
/// <param name="Delays">The delays that this trial has measured; null if it has measured none.</param>
/// <param name="Result">The results so far of the current or last trial; null if there is none, or if it only measured delays.</param>
public sealed record TrialSnapshot(TrialPhase Phase, string Sentence, string? Problem, int Done, int Total, TrialDelays? Delays, TrialResult? Result)
{
    public static TrialSnapshot Nothing { get; } = new(TrialPhase.Idle, "", null, 0, 0, null, null);

    [JsonIgnore]
    public bool IsActive => Phase is not (TrialPhase.Idle or TrialPhase.Done);
}

/// <summary>
/// Round-trip times from coordinators to replicas in milliseconds, including the replica's work. The delay model <c>cluster</c> is built
/// from them.
/// </summary>
public sealed record TrialDelays(DateTimeOffset MeasuredAt, int Samples, IReadOnlyList<PercentileReport> Write, IReadOnlyList<PercentileReport> Read);

/// <summary>The results of a trial's real writes and reads, together with the prediction.</summary>
/// <param name="N">The replica counts, in the syntax of the quorum page's query string. W and R use that syntax too.</param>
/// <param name="Trials">The number of pairs in which both the write and the read succeeded.</param>
/// <param name="FailedWrites">The number of writes that were refused or whose outcome is unknown.</param>
/// <param name="SeenShare">The fraction of the successful pairs whose read saw the write.</param>
/// <param name="Seen">That fraction as a function of the time since the acknowledgement.</param>
/// <param name="Predicted">The prediction from the delays measured just before; null if there were none.</param>
/// <param name="ReadsElsewhere">Whether every read had a different coordinator than its write.</param>
/// <param name="StaleReads">The number of the successful pairs whose read missed the write.</param>
/// <param name="CutOff">The node that was cut off from the others meanwhile; null for none.</param>
public sealed record TrialResult(
    string N,
    string W,
    string R,
    int Trials,
    int FailedWrites,
    int FailedReads,
    bool ReadsElsewhere,
    double SeenShare,
    IReadOnlyList<TrialSeen> Seen,
    TrialLatency Write,
    TrialLatency Read,
    DelayReport? Predicted,
    int StaleReads,
    string? CutOff);

/// <param name="Milliseconds">The average time since the acknowledgement.</param>
/// <param name="Trials">The number of samples. The point's standard error is at most 0.5/√trials.</param>
public readonly record struct TrialSeen(double Milliseconds, double Seen, int Trials);

/// <param name="AtCoordinator">The time until enough replicas had replied, which is what the model predicts.</param>
/// <param name="AtConsole">The time until the console had the response.</param>
public sealed record TrialLatency(IReadOnlyList<PercentileReport> AtCoordinator, IReadOnlyList<PercentileReport> AtConsole);

/// <summary>The reason why a trial request was refused.</summary>
public sealed record TrialProblem(string Problem);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(TrialSnapshot))]
[JsonSerializable(typeof(TrialProblem))]
internal sealed partial class TrialJson : JsonSerializerContext;
