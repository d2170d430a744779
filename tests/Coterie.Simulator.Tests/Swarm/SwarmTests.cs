using Coterie.Simulator.Checkers;
using Coterie.Simulator.Faults;
using Coterie.Simulator.Swarm;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Swarm;

public sealed class SwarmTests
{
    private const string NoData = "it stores, moves and removes no data";

    /// <summary>The metadata changes, table options and kinds of table that the swarm does not use, each with the reason.</summary>
    private static readonly Dictionary<string, string> Excused = new()
    {
        ["metadata change: CreateRole"] = NoData,
        ["metadata change: AlterRole"] = NoData,
        ["metadata change: DropRole"] = NoData,
        ["metadata change: ChangeMembership"] = NoData,
        ["metadata change: ChangePermissions"] = NoData,
        ["metadata change: MadeBy"] = NoData,
        ["metadata change: AddAccessKey"] = NoData,
        ["metadata change: RevokeAccessKey"] = NoData,
        ["metadata change: ResetFloors"] = "an operator gives up the guarantee for deletes with it, after most clocks were wrong",
        ["metadata change: BreakFeeds"] = "it stands for RecordRollback below format level 12, and a past has the newest level",
        ["metadata change: SetVoter"] = "it corrects voters that crowd in one of three data centres, and the layouts spread them evenly",
        ["table option: Comment"] = NoData,
        ["table option: Extra"] = "these options are accepted and ignored",
    };

    [Fact]
    [Quick]
    public void The_workloads_that_a_seed_chooses_keep_their_guarantees_on_one_cluster() =>
        Seeds.Run(1, static seed => new SwarmRun().Run(seed).ThrowIfWrong());

    [Fact]
    public void Sixty_seeds_hold_and_use_every_metadata_change_table_option_and_kind_of_table() => new SwarmRun().MustHoldInAll(
        60,
        [
            .. MetadataUse.All.Except(Excused.Keys),
            .. Enum.GetValues<FaultKind>().Select(static kind => $"injected: {kind}"),
            "damaged store set aside", "complete copy checked after a lost disk",
            "old store set aside", "stored data has filled a disk", "a backup was restored", "dropped table restored", "fault: downgraded",
            "several stores torn at once", Compactions.Situation, StalenessWatch.Checked, "read answered within the bound",
        ]);

    [Fact]
    [Quick]
    public void Only_what_exists_is_excused() => Assert.Empty(Excused.Keys.Except(MetadataUse.All));

    [Fact]
    public void Old_disks_and_rollbacks_keep_their_rules_amid_faults() => new SwarmRun { IsPastOnly = true }.MustHold(
        100, "store: Old", "store: OldUnnoticed", "store: Abandoned", "store: AbandonedBranch", "fault: moved", "fault: truncated",
        "fault: declared", "restart on another timeline");
}
