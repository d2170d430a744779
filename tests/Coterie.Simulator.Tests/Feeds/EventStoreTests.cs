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
        new EventRun { IsLeaderBased = isLeaderBased }.MustHold(8, "version conflict", "client: StreamParked");

    [Fact]
    public void Repeating_an_append_under_a_new_id_is_found() =>
        new EventRun { Mistake = EventMistake.RepeatsWithNewId }.MustBeFound(new EventRun(), 20, "is stored");
}
