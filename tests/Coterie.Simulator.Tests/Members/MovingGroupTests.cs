using Coterie.Simulator.Faults;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Members;

/// <summary>What clients of a leader-based keyspace notice when nodes join and leave, and nothing else happens.</summary>
public sealed class MovingGroupTests
{
    private static readonly LeaderRun Undisturbed = MemberRuns.DividedLeaders with
    {
        Faults = FaultOptions.None with { Join = 2, Leave = 2, Alter = 1, Repair = 2 },
        WaitMax = TimeSpan.FromMilliseconds(500),
    };

    [Fact]
    public void No_write_fails_or_waits_for_half_a_second_while_groups_are_divided_and_move() =>
        Undisturbed.MustSucceed(nameof(No_write_fails_or_waits_for_half_a_second_while_groups_are_divided_and_move), 2, 500);
}
