using Coterie.WebConsole.Quorum.Trial;

namespace Coterie.WebConsole.Tests.Quorum.Trial;

public sealed class TrialSentenceTests
{
    private static readonly TrialPlan Plan = TrialPlan.Make(Trials.Question("3", "ONE", "QUORUM"), Trials.Nodes("dc1", "dc1", "dc1"), 10, DateTimeOffset.UnixEpoch, out _)!;

    [Theory]
    [InlineData(1_000, 25, 0, 0, "25 stale reads out of 1,000.")]
    [InlineData(1_000, 0, 0, 1, "0 stale reads out of 1,000. 1 read failed.")]
    [InlineData(3, 1, 2, 1, "1 stale read out of 3. 2 writes and 1 read failed.")]
    [InlineData(0, 0, 20, 0, "no results. 20 writes failed.")]
    public void The_outcome_names_its_setting_and_counts_stale_reads(int trials, int stale, int failedWrites, int failedReads, string count)
    {
        var none = new TrialLatency([], []);
        var result = new TrialResult("3", "QUORUM", "ONE", trials, failedWrites, failedReads, true, 0, [], none, none, null, stale, null);
        Assert.Equal($"N = 3, W = QUORUM, R = ONE: {count}", TrialSentence.Of(TrialPhase.Done, Plan, result, true, false));
        Assert.Equal($"Stopped. N = 3, W = QUORUM, R = ONE: {count}", TrialSentence.Of(TrialPhase.Done, Plan, result, true, true));
    }

    [Fact]
    public void The_status_describes_the_phase_and_its_settings()
    {
        Assert.Equal("Writing and reading with N = 3, W = QUORUM, R = ONE.", TrialSentence.Of(TrialPhase.Trying, Plan, null, true, false));
        Assert.Equal("Nothing was tried.", TrialSentence.Of(TrialPhase.Done, Plan, null, true, false));
        Assert.Equal("N = 3,3, W = 1 from dc1, R = 1 from dc2", TrialSentence.Setting(Trials.Question("3,3", readFrom: "dc2")));
    }

    [Theory]
    [InlineData(true, "The delays between the nodes of this cluster have been measured.")]
    [InlineData(false, "Nothing was measured.")]
    public void A_measurement_says_whether_it_has_measured(bool measured, string sentence) =>
        Assert.Equal(sentence, TrialSentence.Of(TrialPhase.Done, Plan with { Trials = 0 }, null, measured, false));
}
