using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;

namespace Coterie.Simulator.Tests.Rows;

public sealed class FilterTests
{
    [Fact]
    public void Filters_apply_to_merged_rows_not_stale_replica_data() =>
        new FilterRun().MustHold(8, "digest mismatch");

    [Fact]
    [Quick]
    public void An_index_names_every_row_that_has_the_value_now() =>
        FilterRun.Indexed.MustHold(8, "digest mismatch");

    [Fact]
    public void Entries_that_are_removed_after_they_have_come_back_are_found() =>
        (FilterRun.Indexed with { Cluster = FilterRun.Indexed.Cluster with { Engine = static engine => new LateRemovals(engine) } }).MustBeFound(FilterRun.Indexed, 10, "jobs that are");
}
