namespace Coterie.Coordinator.Tests.Searches.Timestamps;

/// <summary>Model-checks docs/decisions/0014-stamps-of-nodes.md. <see cref="StampSearch"/> lists what the model assumes.</summary>
public sealed class StampSearchTests(ITestOutputHelper output)
{
    private const int StatesMax = 2_000_000;

    private static readonly StampScene[] Small =
    [
        new("stray messages") { HasStrays = true },
        new("restarts") { Restarts = 2 },
        new("an inherited timestamp") { HasInherited = true, Restarts = 2 },
        new("a move") { Moves = true, HasWorstClocks = true, Alone = Bits.Of(1) },
        new("a restore") { Restores = true, Restarts = 1 },
        new("a lost store") { Losses = 1, HasWorstClocks = true },
        new("an old disk") { Losses = 1, LeavesOldDisk = true, HasWorstClocks = true },
    ];

    private static readonly StampScene[] Large =
    [
        new("three writes") { Writes = 3, HasInherited = true, Restarts = 1, HasWorstClocks = true },
        new("stray messages and a restart") { HasStrays = true, HasInherited = true, Restarts = 1 },
        new("a move and repeated rounds") { Moves = true, Reroutes = true, HasWorstClocks = true },
        new("a move and a restart") { Moves = true, Restarts = 1, HasWorstClocks = true, Alone = Bits.Of(1) },
        new("a move and a restore") { Moves = true, Restores = true, HasWorstClocks = true },
        new("a lost store and any clocks") { Losses = 1 },
        new("two lost stores") { Losses = 2, HasWorstClocks = true },
        new("an old disk and a restart") { Losses = 1, LeavesOldDisk = true, Restarts = 1, HasWorstClocks = true },
    ];

    public static TheoryData<string> SmallScenes => [.. Small.Select(static scene => scene.Name)];

    public static TheoryData<string> LargeScenes => [.. Large.Select(static scene => scene.Name)];

    /// <summary>The faults that a small scene shows, each with the scene and a part of the violation's description.</summary>
    public static TheoryData<StampFault, string, string> Faults => new()
    {
        { StampFault.NoSecondRound, "stray messages", "an earlier write has" },
        { StampFault.FarBoundIsUsed, "an inherited timestamp", "has spread" },
        { StampFault.ReadDropsDeletions, "restarts", "an earlier write has" },
        { StampFault.EqualTimestampIsOwn, "an inherited timestamp", "an earlier write has" },
        { StampFault.MoveCarriesNoCeiling, "a move", "an earlier write has" },
        { StampFault.RestoreCarriesNoCeiling, "a restore", "an earlier write has" },
        { StampFault.CeilingsAreNotFetched, "a lost store", "an earlier write has" },
        { StampFault.CeilingsAreNotFetched, "an old disk", "an earlier write has" },
        { StampFault.OldCeilingsCountAsKnown, "an old disk", "an earlier write has" },
        { StampFault.CeilingIsNotStored, "restarts", "an earlier write has" },
        { StampFault.WriteOutlastsLoss, "a lost store", "an earlier write has" },
        { StampFault.PeerIsSilent, "a lost store", "an earlier write has" },
    };

    [Fact]
    public void The_later_write_wins_in_one_small_scene() => The_later_write_wins("an inherited timestamp");

    [Theory]
    [Integration]
    [MemberData(nameof(SmallScenes))]
    public void The_later_write_wins(string name)
    {
        var search = new StampSearch(SceneOf(name), StampFault.None);
        var wrong = search.FindViolation(StatesMax);
        output.WriteLine($"{search.States.Count} states");
        Assert.True(wrong is null, wrong);
        Assert.True(search.States.Any(search.IsComplete), "the scene never runs to its end");
    }

    [Theory]
    [Long]
    [MemberData(nameof(LargeScenes))]
    public void The_later_write_wins_when_events_combine(string name) => The_later_write_wins(name);

    [Theory]
    [Integration]
    [MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(StampFault fault, string name, string violation)
    {
        var wrong = new StampSearch(SceneOf(name), fault).FindViolation(StatesMax);
        output.WriteLine(wrong ?? "no violation");
        Assert.Contains(violation, wrong, StringComparison.Ordinal);
    }

    /// <summary>Without the fault, this scene has too many states to be searched to its end.</summary>
    [Fact]
    [Long]
    public void An_emptied_source_that_counts_is_found()
    {
        var scene = new StampScene("a move and a lost store") { Moves = true, Losses = 1, HasWorstClocks = true, Alone = Bits.Of(0, 1) };
        var wrong = new StampSearch(scene, StampFault.EmptiedSourceCounts).FindViolation(StatesMax);
        Assert.Contains("an earlier write has", wrong, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_fault_is_planted() => Assert.Equal(
        Enum.GetValues<StampFault>().Except([StampFault.None, StampFault.EmptiedSourceCounts]),
        Faults.Select(static row => row.Data.Item1).Distinct());

    private static StampScene SceneOf(string name) => Small.Concat(Large).Single(scene => scene.Name == name);
}
