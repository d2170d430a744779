using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;

namespace Coterie.Simulator.Tests.Feeds;

public sealed class EventStoreTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Acknowledged_events_are_stored_once_and_projected_in_order(bool isLeaderBased) =>
        new EventRun { IsLeaderBased = isLeaderBased }.MustHold(
            8, "version conflict", "stream masked", "stream erased", "client: StreamParked", "client: CatchingUp");

    [Fact]
    public void Repeating_an_append_under_a_new_id_is_found() =>
        new EventRun { Mistake = EventMistake.RepeatsWithNewId }.MustBeFound(new EventRun(), 100, "is stored");

    [Fact]
    public void A_snapshot_that_outlives_a_masking_is_found() =>
        new EventRun { Mistake = EventMistake.SnapshotOutlivesMasking }.MustBeFound(new EventRun(), 20, "the snapshot of");

    [Fact]
    public void An_append_after_an_erasure_is_found() =>
        new EventRun { Mistake = EventMistake.ErasedStreamStaysOpen }.MustBeFound(new EventRun(), 20, "rows after its erasure");
}
