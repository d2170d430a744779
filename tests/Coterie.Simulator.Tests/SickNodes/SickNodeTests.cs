using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.SickNodes;

public sealed class SickNodeTests
{
    [Fact]
    [Quick]
    public void A_hung_disk_does_no_more_harm_than_a_dead_node() => new SickNodeRun { Kind = SicknessKind.HungSyncs }.MustHold(4);

    [Theory]
    [InlineData(SicknessKind.ClockAtRestart)]
    [InlineData(SicknessKind.SlowReads)]
    [InlineData(SicknessKind.PacketLoss)]
    [InlineData(SicknessKind.CutOff)]
    [InlineData(SicknessKind.PartialCut)]
    public void A_sick_node_does_no_more_harm_than_a_dead_one(SicknessKind kind) => new SickNodeRun { Kind = kind }.MustHold(4);

    /// <summary>The pauses are too short to stall a link, but a transaction waits for many of them.</summary>
    [Fact]
    public void A_leader_with_short_pauses_hands_over() =>
        new SickNodeRun { Kind = SicknessKind.SlowProcessor, Size = TimeSpan.FromMilliseconds(150) }.MustHold(4);

    /// <summary>
    /// These cases run only in the long tier. In the cheaper tiers, <see cref="SickNodeMistakeTests"/> covers clock steps and slow
    /// syncs, since it also runs them without a planted mistake.
    /// </summary>
    [Theory]
    [Long]
    [InlineData(SicknessKind.Dead)]
    [InlineData(SicknessKind.ClockAhead)]
    [InlineData(SicknessKind.ClockBehind)]
    [InlineData(SicknessKind.SlowSyncs)]
    [InlineData(SicknessKind.SlowProcessor)]
    [InlineData(SicknessKind.OneWayCut)]
    public void The_other_sicknesses_and_a_dead_node_pass_the_same_checks(SicknessKind kind) => new SickNodeRun { Kind = kind }.MustHold(4);

    [Theory]
    [Long]
    [InlineData(SicknessKind.Dead)]
    [InlineData(SicknessKind.HungSyncs)]
    public void A_dead_or_sick_machine_with_three_nodes_does_no_more_harm_than_a_dead_node(SicknessKind kind) =>
        new SickNodeRun { Kind = kind }.WithMachines().MustHold(2);

    [Fact]
    [Long]
    public void Any_sickness_of_a_machine_does_no_more_harm_than_a_dead_node() => new SickNodeRun().WithMachines().MustHold(12);

    [Fact]
    [Long]
    public void One_sick_node_of_five_does_no_more_harm_than_a_dead_one() => new SickNodeRun().WithFiveNodes().MustHold(8);
}
