namespace Coterie.Model.Tests.Deletes.Search;

/// <summary>Model-checks docs/decisions/0003-safe-deletes.md on three replicas, and shows that each rule is needed.</summary>
public sealed class DeleteSearchTests(ITestOutputHelper output)
{
    private const int StatesMax = 4_000_000;

    public static IReadOnlyList<Scene> Scenes { get; } =
    [
        new("a slow clock") { FastClock = true, Hours = [0, 3, 4, 5] },
        new("a reset") { Reset = true, Hours = [0, 1] },
        new("a partition's deletion") { Shape = DeleteShape.Partition, FastClock = true, Hours = [0, 3, 4, 5] },
        new("an expiry") { Shape = DeleteShape.Expiry, FastClock = true, Hours = [0, 3, 4, 5] },
        new("a read repair") { ReadRepairs = 1 },
        new("a broken exchange") { Broken = 1 },
        new("a stopped clock") { StoppedClock = true },
        new("an old timestamp") { OldTimestamp = true },
        new("a loss") { Losses = 1, Hours = [0, 5, 6] },
        new("a loss, soon") { Losses = 1, Hours = [0, 1] },
        new("a loss, a slow clock") { Losses = 1, FastClock = true, Hours = [0, 3, 4] },
        new("a loss, a read repair") { Losses = 1, ReadRepairs = 1, Hours = [0, 5, 6] },
        new("a reset, a read repair") { Reset = true, ReadRepairs = 1, Hours = [0, 1] },
        new("a reset, a broken exchange") { Reset = true, Broken = 1, Hours = [0, 1] },
        new("a reset, a later value") { Reset = true, ValueFormed = 1, StoppedClock = true, Hours = [0, 1, 6] },
        new("a reset, missed for long") { Reset = true, ValueFormed = 1, Hours = [0, 1, 6] },
        new("a reset, a future value") { Reset = true, ValueFormed = 7, Hours = [0, 1] },
        new("a reset, a loss") { Reset = true, Losses = 1, Hours = [0, 1, 2] },
        new("early, a batch") { Early = true, Shape = DeleteShape.Expiry, Batch = true, FastClock = true, Hours = [0, 4, 5] },
        new("early, a read repair") { Early = true, Shape = DeleteShape.Expiry, ReadRepairs = 1, StoppedClock = true, Hours = [0, 5] },
        new("early, a loss") { Early = true, Shape = DeleteShape.Expiry, Losses = 1, Hours = [0, 5, 6] },
        new("early, a loss, a slow clock") { Early = true, Shape = DeleteShape.Expiry, Losses = 1, FastClock = true, Hours = [0, 3, 4] },
        new("early, a deletion") { Early = true, Hours = [0, 5, 14] },
        new("timed, a slow clock") { Timed = true, Replays = true, FastClock = true, Hours = [0, 2, 6] },
        new("timed, a slow clock, no replays") { Timed = true, FastClock = true, Hours = [0, 2, 6] },
        new("timed, a partition's deletion") { Timed = true, Shape = DeleteShape.Partition, FastClock = true, Hours = [0, 2, 6] },
        new("timed, an expiry") { Timed = true, Shape = DeleteShape.Expiry, Hours = [0, 1, 7] },
        new("timed, a read repair") { Timed = true, ReadRepairs = 1, Hours = [0, 7] },
        new("timed, a broken exchange") { Timed = true, Broken = 1, Hours = [0, 7] },
        new("timed, a loss") { Timed = true, Losses = 1, Hours = [0, 7] },
        new("timed, a proposal") { Timed = true, Proposal = true, Hours = [0, 1, 7] },
        new("timed and early") { Timed = true, Replays = true, Early = true, Shape = DeleteShape.Expiry, Hours = [0, 1, 7] },
    ];

    /// <summary>The scenes to search exhaustively. All of them take minutes, so outside the long tier only two are used.</summary>
    public static TheoryData<string> SceneNames => [.. Scenes.Select(scene => scene.Name).Take(Tier.Count(2, Scenes.Count))];

    /// <summary>Every rule, with a scene that fails if the rule is disabled.</summary>
    public static TheoryData<Rule, string> Rules => new()
    {
        { Rule.Floor, "a stopped clock" },
        { Rule.FloorFirst, "a stopped clock" },
        { Rule.Age, "a loss" },
        { Rule.SecondSkew, "a loss, a slow clock" },
        { Rule.AllPairs, "a slow clock" },
        { Rule.BothDirections, "a slow clock" },
        { Rule.OldTombstones, "a slow clock" },
        { Rule.RepairHorizon, "a read repair" },
        { Rule.ExchangeHorizon, "a broken exchange" },
        { Rule.LeastOfSources, "a read repair" },
        { Rule.NoteSweep, "a read repair" },
        { Rule.OuterLast, "a partition's deletion" },
        { Rule.ShadowBeforeSending, "a partition's deletion" },
        { Rule.PurgeBeforeSending, "an expiry" },
        { Rule.CutsOfLostStores, "a loss" },
        { Rule.HearingIsSweeping, "a loss, a read repair" },
        { Rule.IncompleteTakesNoReadRepair, "a loss, a read repair" },
        { Rule.Incarnation, "a loss" },
        { Rule.IncompleteAnswersNoRead, "a loss" },
        { Rule.AllOthers, "a loss" },
        { Rule.WaitForWrites, "a loss" },
        { Rule.IncompleteComparesAll, "a loss, soon" },
        { Rule.ResetLowersFloor, "a reset" },
        { Rule.ResetKeepsPast, "a reset" },
        { Rule.ResetVoidsCuts, "a reset" },
        { Rule.ResetVoidsHorizon, "a reset" },
        { Rule.ResetVoidsSwept, "a reset" },
        { Rule.ResetEndsExchanges, "a reset" },
        { Rule.ResetBeforeAnswering, "a reset" },
        { Rule.ResetRefusesExchanges, "a reset" },
        { Rule.ResetRefusesRepairs, "a reset, a read repair" },
        { Rule.ResetOnce, "a reset, a later value" },
        { Rule.ResetRefusesFuture, "a reset, a future value" },
        { Rule.ResetFloorOfLostStore, "a reset, a loss" },
        { Rule.EarlyNeedsNoBacklog, "early, a batch" },
        { Rule.EarlyFloor, "early, a batch" },
        { Rule.EarlyHorizonRefuses, "early, a loss" },
        { Rule.EarlyIncompleteWaits, "early, a loss" },
        { Rule.EarlyPostdates, "early, a deletion" },
        { Rule.TimedNeedsTtl, "timed, a read repair" },
        { Rule.TimedNeverChanges, "timed, a read repair" },
        { Rule.TimedSkews, "timed, a slow clock, no replays" },
        { Rule.TimedNeedsConfirmedTime, "timed, a slow clock" },
        { Rule.TimedAppliesProposals, "timed, a proposal" },
    };

    [Theory]
    [MemberData(nameof(SceneNames))]
    public void Deleted_data_is_never_resurrected(string name)
    {
        var search = new Search(Scenes.Single(scene => scene.Name == name), Rule.None);
        var wrong = search.FindViolation(StatesMax);
        output.WriteLine($"{search.States.Count} states");
        Assert.True(wrong is null, wrong);
        Assert.True(search.States.Count > 1_000);
    }

    [Theory]
    [Integration]
    [MemberData(nameof(Rules))]
    public void Omitting_any_rule_causes_a_violation(Rule rule, string name)
    {
        var search = new Search(Scenes.Single(scene => scene.Name == name), rule);
        var wrong = search.FindViolation(StatesMax);
        output.WriteLine($"{search.States.Count} states");
        Assert.False(wrong is null, $"{rule} can be left out, and nothing goes wrong in {search.States.Count} states");
    }

    [Fact]
    public void Every_rule_is_left_out_once() =>
        Assert.Equal(Enum.GetValues<Rule>().Where(rule => rule != Rule.None), Rules.Select(row => row.Data.Item1));
}
