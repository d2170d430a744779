using Coterie.Quorum;

namespace Coterie.WebConsole.Quorum.Trial;

/// <summary>Describes a trial's state in one or two sentences.</summary>
internal static class TrialSentence
{
    /// <param name="measured">Whether this trial has measured the delays.</param>
    public static string Of(TrialPhase phase, TrialPlan plan, TrialResult? result, bool measured, bool stopped) => phase switch
    {
        TrialPhase.Idle => "",
        TrialPhase.Preparing => "Creating a temporary keyspace.",
        TrialPhase.Measuring => plan.CutOff is null ? "Measuring how long each replica takes." : "Checking that every replica answers.",
        TrialPhase.Trying => $"Writing and reading with {Conditions(plan)}.",
        TrialPhase.Removing => "Removing the keyspace.",
        _ => (stopped ? "Stopped. " : "") + Outcome(plan, result, measured),
    };

    /// <summary>Names all of a question that a trial uses.</summary>
    public static string Setting(QuorumQuestion question)
    {
        var words = question.ToWords();
        return question.Layout.Datacenters.Count == 1
            ? $"N = {words.Replicas}, W = {words.Write}, R = {words.Read}"
            : $"N = {words.Replicas}, W = {words.Write} from {words.WriteFrom}, R = {words.Read} from {words.ReadFrom}";
    }

    private static string Conditions(TrialPlan plan) => Setting(plan.Question) + (plan.CutOff is { } node ? $", with {node} cut off" : "");

    private static string Outcome(TrialPlan plan, TrialResult? result, bool measured) => result switch
    {
        null when plan.Trials > 0 => "Nothing was tried.",
        null => measured ? "The delays between the nodes of this cluster have been measured." : "Nothing was measured.",
        { Trials: 0 } => $"{Conditions(plan)}: no results.{Failures(result)}",
        _ => $"{Conditions(plan)}: {Count(result.StaleReads, "stale read")} out of {Figures.Count(result.Trials)}.{Failures(result)}",
    };

    private static string Failures(TrialResult result) => (result.FailedWrites, result.FailedReads) switch
    {
        (0, 0) => "",
        (var writes, 0) => $" {Count(writes, "write")} failed.",
        (0, var reads) => $" {Count(reads, "read")} failed.",
        var (writes, reads) => $" {Count(writes, "write")} and {Count(reads, "read")} failed.",
    };

    private static string Count(int count, string what) => count == 1 ? $"1 {what}" : $"{Figures.Count(count)} {what}s";
}
