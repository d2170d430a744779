using Coterie.Cluster.Health;
using Coterie.Cluster.Transport;

namespace Coterie.Cluster.Tests.Health;

public sealed class RoundTripsTests
{
    /// <summary>Heartbeats are sent 500 ms apart, and take the given milliseconds.</summary>
    [Theory]
    [InlineData("loss", new[] { 1, 205, 1, 410, 1, 205 }, 100, true)]
    [InlineData("slow from the start", new[] { 900, 900, 900, 900, 900 }, 100, true)]
    [InlineData("overload", new[] { 1, 205, 1, 410, 1, 205 }, 10_000, false)]
    [InlineData("one pause", new[] { 1, 1_900, 1_400, 900, 400, 1 }, 100, false)]
    [InlineData("heavy loss", new[] { 1, 1_400, 900, 600 }, 100, true)]
    [InlineData("a heartbeat at the end of a long stall", new[] { 1, 1_050, 550, 50 }, 100, true)]
    [InlineData("two stalls without a prompt reply", new[] { 1, 400, 400 }, 100, true)]
    [InlineData("one short stall", new[] { 1, 400 }, 100, false)]
    [InlineData("heavy overload", new[] { 1, 1_400, 900, 600 }, 10_000, false)]
    [InlineData("distance", new[] { 300, 320, 310, 330, 300 }, 100, false)]
    [InlineData("recovery", new[] { 1, 205, 205, 205, 1, 1, 1, 1, 1, 1, 1, 1, 1 }, 100, false)]
    public void Only_repeated_or_long_stalls_without_much_traffic_make_a_link_bad(string situation, int[] trips, int framesPerBeat, bool isBad)
    {
        var (link, counters, now) = (new RoundTrips(TimeSpan.FromMilliseconds(200)), new TransportCounters(), TimeSpan.Zero);
        var traffic = new TrafficMeter(counters);
        foreach (var (beat, trip) in trips.Index())
        {
            counters.FramesReceived.Add(framesPerBeat);
            traffic.Update(TimeSpan.FromMilliseconds(500 * beat), members: 3, hasPromptPeer: true);
            now = TimeSpan.FromMilliseconds((500 * beat) + trip);
            link.Record(now, TimeSpan.FromMilliseconds(trip), traffic.IsBusy, peerSeesStalls: false);
        }

        Assert.True(isBad == link.IsStalling(now), situation);
    }
}
