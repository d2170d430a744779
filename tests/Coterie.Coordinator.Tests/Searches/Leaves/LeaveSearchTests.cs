using static Coterie.Coordinator.Tests.Searches.Leaves.LeaveCommand;

namespace Coterie.Coordinator.Tests.Searches.Leaves;

/// <summary>Model-checks the leave of docs/decisions/0022-moving-ranges.md. <see cref="LeaveSearch"/> lists the assumptions.</summary>
public sealed class LeaveSearchTests(ITestOutputHelper output)
{
    private const int StatesMax = 2_000_000;

    private static readonly LeaveScene[] Small =
    [
        new("a hint on the leaving node", Coordinator: 0, Owner: 2, Leave(0)) { Lagging = Bits.Of(0) },
        new("a hint on and for the leaving node", Coordinator: 0, Owner: 0, Leave(0)),
        new("a hint on a node that is away", Coordinator: 2, Owner: 0, Leave(0)) { Lagging = Bits.Of(2) },
        new("a hint and a cancelled leave", Coordinator: 2, Owner: 0, Leave(0), Keep(0), Leave(0)),
        new("a hint and a cancelled return", Coordinator: 2, Owner: 0, Leave(0), Keep(0), Leave(0)) { FillsKeptNodes = true },
        new("a batch on the leaving node", Coordinator: 0, Owner: 2, Leave(0)) { IsBatch = true, Lagging = Bits.Of(0) },
        new("a batch on a node that is away", Coordinator: 2, Owner: 0, Leave(0)) { IsBatch = true, Lagging = Bits.Of(2) },
        new("a batch and a cancelled leave", Coordinator: 2, Owner: 0, Leave(0), Keep(0)) { IsBatch = true },
    ];

    private static readonly LeaveScene[] Large =
    [
        new("a hint and its heir", Coordinator: 0, Owner: 2, Leave(0)) { FollowsHeir = true },
        new("a hint and a repeated leave", Coordinator: 0, Owner: 0, Leave(0), Keep(0), Leave(0)),
        new("a batch and a return", Coordinator: 2, Owner: 0, Leave(0), Keep(0)) { IsBatch = true, FillsKeptNodes = true },
        new("a batch with two holders", Coordinator: 0, Owner: 2, Leave(0)) { IsBatch = true, HasSecondHolder = true },
        new("a batch on and for the leaving node", Coordinator: 0, Owner: 0, Leave(0)) { IsBatch = true },
        new("a batch and a repeated leave", Coordinator: 0, Owner: 2, Leave(0), Keep(0), Leave(0))
        {
            IsBatch = true,
            Lagging = Bits.Of(0),
        },
        new("two leaves", Coordinator: 0, Owner: 2, Leave(0), Leave(1)) { IsBatch = true, HasHintsOff = true, Lagging = Bits.Of(0) },
        new("a leave in place of another", Coordinator: 0, Owner: 2, Leave(0), Keep(0), Leave(1)) { IsBatch = true, HasHintsOff = true },
    ];

    public static TheoryData<string> SmallScenes => [.. Small.Select(static scene => scene.Name)];

    public static TheoryData<string> LargeScenes => [.. Large.Select(static scene => scene.Name)];

    /// <summary>Every fault, with a scene that shows it.</summary>
    public static TheoryData<LeaveFault, string> Faults => new()
    {
        { LeaveFault.HintsStay, "a hint on the leaving node" },
        { LeaveFault.BatchesStay, "a batch on the leaving node" },
        { LeaveFault.NoHintForSuccessor, "a hint on a node that is away" },
        { LeaveFault.FutureHintCounts, "a hint and a cancelled leave" },
        { LeaveFault.AnyReplicaSettles, "a batch and a cancelled leave" },
        { LeaveFault.RemovedWithItsRanges, "a hint on the leaving node" },
        { LeaveFault.RemovedWithItsRanges, "a batch on the leaving node" },
        { LeaveFault.WritesAreNotAwaited, "a hint on the leaving node" },
        { LeaveFault.ClosedGateTakesBatches, "two leaves" },
        { LeaveFault.RestartOpensGate, "a batch on the leaving node" },
        { LeaveFault.HintIsDeletedBehindGate, "a hint on and for the leaving node" },
        { LeaveFault.ReplayIsNotPlaced, "a hint on a node that is away" },
        { LeaveFault.ReplayIsNotPlaced, "a batch on a node that is away" },
        { LeaveFault.BatchKeepsItsId, "a leave in place of another" },
        { LeaveFault.JoiningTargetSettles, "a hint and a cancelled return" },
    };

    [Theory]
    [InlineData("a hint on a node that is away")]
    [InlineData("a batch on the leaving node")]
    public void No_row_is_lost_in_the_smallest_scenes(string name) => No_row_is_lost(name);

    [Theory]
    [Integration]
    [MemberData(nameof(SmallScenes))]
    public void No_row_is_lost(string name)
    {
        var search = new LeaveSearch(SceneOf(name), LeaveFault.None);
        var wrong = search.FindViolation(StatesMax);
        output.WriteLine($"{search.States.Count} states");
        Assert.True(wrong is null, wrong);
        Assert.True(search.States.Any(search.IsComplete), "the scene never runs to its end");
    }

    [Theory]
    [Long]
    [MemberData(nameof(LargeScenes))]
    public void No_row_is_lost_when_events_combine(string name) => No_row_is_lost(name);

    [Theory]
    [Integration]
    [MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(LeaveFault fault, string name)
    {
        var wrong = new LeaveSearch(SceneOf(name), fault).FindViolation(StatesMax);
        output.WriteLine(wrong ?? "no violation");
        Assert.NotNull(wrong);
    }

    [Fact]
    public void Every_fault_is_planted() =>
        Assert.Equal(Enum.GetValues<LeaveFault>().Skip(1), Faults.Select(static row => row.Data.Item1).Distinct());

    private static LeaveScene SceneOf(string name) => Small.Concat(Large).Single(scene => scene.Name == name);
}
