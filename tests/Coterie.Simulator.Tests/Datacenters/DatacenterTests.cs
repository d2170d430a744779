using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Datacenters;

/// <summary>Tests two data centres that are occasionally partitioned from each other.</summary>
public sealed class DatacenterTests
{
    [Fact]
    public void A_region_that_is_away_stops_only_what_needs_it_and_catches_up() =>
        new RegionRun().MustHold(16, "region lost", "region cut off");

    [Fact]
    [Quick]
    public void With_local_quorums_each_data_centre_is_linearizable_by_itself() =>
        RegisterRuns.LocalQuorums.MustHold(8, "fault: isolated", "mutation missed", "repair sent");

    [Fact]
    public void A_write_at_each_quorum_is_seen_by_local_quorums_in_every_data_centre() =>
        RegisterRuns.EachQuorumWrites.MustHold(8, "fault: isolated", "write ended: Unavailable");

    [Fact]
    public void A_write_at_one_data_centre_alone_is_found_where_both_are_promised()
    {
        var mistaken = RegisterRuns.EachQuorumWrites with
        {
            Workload = RegisterRuns.EachQuorumWrites.Workload with { WriteConsistency = Simulator.Workloads.RegisterWorkloadOptions.LocalQuorum },
        };
        mistaken.MustBeFound(RegisterRuns.EachQuorumWrites, 20, "which had taken effect before", "is gone");
    }
}
