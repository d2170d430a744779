using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;

namespace Coterie.Simulator.Tests.Deletes;

/// <summary>Deleted data must not come back, although nodes stay down for longer than the one-minute grace period.</summary>
public sealed class DeleteTests
{
    private const string Back = "brings back";

    /// <summary>The checker's message if the value that comes back is older than the deleted one: it then first reports a missed insert.</summary>
    private const string OlderBack = "misses insert";

    [Fact]
    public void Rows_that_were_deleted_stay_deleted() =>
        DeleteRuns.Rows.MustHold(6, "fault: took", "repair sent");

    [Fact]
    public void Elements_that_were_deleted_stay_deleted() =>
        DeleteRuns.Elements.MustHold(6, "fault: took", "repair sent");

    [Fact]
    public void Tombstones_that_are_swept_while_a_replica_is_away_are_found() =>
        (DeleteRuns.Rows with { Cluster = new() { Engine = static engine => new EarlySweep(engine) } }).MustBeFound(DeleteRuns.Rows, 10, Back, "replicas differ after a read at ALL");

    [Fact]
    [Quick]
    public void Rows_whose_deletions_are_swept_stay_deleted() =>
        DeleteRuns.SweptRows.MustHold(4, "fault: took", "horizon within the run", "mutation too old");

    [Fact]
    public void A_sweep_that_does_not_wait_for_the_slowest_pair_is_found() =>
        (DeleteRuns.SweptRows with { Cluster = DeleteRuns.SweptRows.Cluster with { Tampering = static _ => HorizonMistakes.SlowPairsAreIgnored() } })
            .MustBeFound(DeleteRuns.SweptRows, 10, Back, OlderBack);

    [Fact]
    public void A_horizon_that_falls_is_found() =>
        (DeleteRuns.SweptRows with { Cluster = DeleteRuns.SweptRows.Cluster with { Engine = static engine => new ForgetfulEngine(engine, "deletes/") } })
            .MustBeFound(DeleteRuns.SweptRows, 5, "has fallen");

    [Fact]
    public void A_hint_replayed_with_a_new_creation_time_is_found() =>
        (DeleteRuns.SweptRowsFiveNodes with { Cluster = DeleteRuns.SweptRowsFiveNodes.Cluster with { Tampering = static _ => ReplayMistakes.ReplaysAreFormedAnew() } })
            .MustBeFound(DeleteRuns.SweptRowsFiveNodes, 20, Back, OlderBack);
}
