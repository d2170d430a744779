using Coterie.Quorum.Staleness;

namespace Coterie.Quorum.Reports;

/// <summary>The calculator's result as JSON: the output of <c>coterie quorum --json</c> and <c>/api/quorum</c>.</summary>
/// <param name="N">The number of replicas.</param>
/// <param name="R">The minimum number of replicas that reply to a read.</param>
/// <param name="W">The minimum number of replicas that have a write when it is acknowledged; 0 for ANY.</param>
/// <param name="Promise">strong, strongWithinDatacenter or eventual.</param>
/// <param name="Why">A short explanation of the guarantee.</param>
/// <param name="Cautions">Caveats that apply despite the guarantee.</param>
/// <param name="SureToMeet">The minimum overlap between a read and the latest acknowledged write.</param>
/// <param name="Datacenters">The minimum overlap for each pair of writing and reading data centre.</param>
/// <param name="Delays">Predicted latency and staleness; null if not requested.</param>
public sealed record QuorumReport(
    QuorumWords Question,
    int N,
    int R,
    int W,
    QuorumPromise Promise,
    string Why,
    IReadOnlyList<string> Cautions,
    int SureToMeet,
    int WritesSureToMeet,
    int ReadsSureToMeet,
    IReadOnlyList<PairReport> Datacenters,
    FailureReport Failures,
    DeadReport Dead,
    AvailabilityReport Reads,
    AvailabilityReport Writes,
    DelayReport? Delays)
{
    /// <param name="delays">The result of <see cref="WarsSimulation"/>, or null.</param>
    public static QuorumReport Of(QuorumVerdict verdict, DelayReport? delays)
    {
        var question = verdict.Question;
        var layout = question.Layout;
        var dead = verdict.WithDead();
        return new QuorumReport(
            question.ToWords(),
            layout.Replicas,
            question.Read.Quorum.Size,
            question.Write.Quorum.Size,
            verdict.Promise,
            QuorumSentences.Why(verdict),
            QuorumSentences.Cautions(verdict),
            verdict.SureToMeet,
            verdict.WritesSureToMeet,
            verdict.ReadsSureToMeet,
            [.. verdict.Pairs.Select(pair => new PairReport(layout.Datacenters[pair.Writer].Name, layout.Datacenters[pair.Reader].Name, pair.SureToMeet))],
            new FailureReport(
                FamilyReport.Of(verdict.ReadsStop, layout), FamilyReport.Of(verdict.WritesStop, layout), FamilyReport.Of(verdict.DataMayBeLost, layout)),
            new DeadReport([.. question.Dead.Nodes().Select(layout.NameOf)], dead.ReadsWork, dead.WritesWork, dead.DataMayBeLost),
            AvailabilityReport.Of(question.Read.Quorum.Unavailability(question.NodeUp)),
            AvailabilityReport.Of(question.Write.Quorum.Unavailability(question.NodeUp)),
            delays);
    }
}

/// <param name="WriteFrom">Data centre of the coordinator of the write.</param>
/// <param name="ReadFrom">Data centre of the coordinator of the read.</param>
public sealed record PairReport(string WriteFrom, string ReadFrom, int SureToMeet);

public sealed record FailureReport(FamilyReport ReadsStop, FamilyReport WritesStop, FamilyReport DataMayBeLost);

/// <summary>The minimal replica sets whose failure has a given consequence.</summary>
/// <param name="Smallest">The size of the smallest set; null if there is none, 0 if no replica needs to fail.</param>
/// <param name="Description">The sets, described in words.</param>
/// <param name="SetCount">How many sets there are.</param>
/// <param name="Sets">The first sets, each as a list of replica names.</param>
public sealed record FamilyReport(int? Smallest, string Description, long SetCount, IReadOnlyList<IReadOnlyList<string>> Sets)
{
    private const int SetsMax = 100;

    public static FamilyReport Of(NodeSetFamily family, ReplicaLayout layout) => new(
        family.Smallest,
        QuorumSentences.Describe(family, layout),
        family.SetCount,
        [.. family.Sets().Take(SetsMax).Select(IReadOnlyList<string> (set) => [.. set.Nodes().Select(layout.NameOf)])]);
}

/// <param name="Replicas">The names of the dead replicas.</param>
/// <param name="DataMayBeLost">Whether an acknowledged write may be lost if the dead replicas never return with their data.</param>
public sealed record DeadReport(IReadOnlyList<string> Replicas, bool ReadsWork, bool WritesWork, bool DataMayBeLost);

/// <param name="Unavailability">1 − availability, computed directly to avoid rounding.</param>
/// <param name="Nines">−log₁₀ of the unavailability; null if that is zero.</param>
public sealed record AvailabilityReport(double Availability, double Unavailability, double? Nines, double MinutesDownAMonth)
{
    /// <summary>A twelfth of a Gregorian year.</summary>
    public const double MinutesInMonth = 365.2425 * 24 * 60 / 12;

    public static AvailabilityReport Of(double unavailability) => new(
        1 - unavailability, unavailability, unavailability > 0 ? Math.Abs(Math.Log10(unavailability)) : null, unavailability * MinutesInMonth);
}
