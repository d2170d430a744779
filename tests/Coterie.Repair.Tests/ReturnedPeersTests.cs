using Coterie.Model.Ids;
using Coterie.Repair.Schedule;

namespace Coterie.Repair.Tests;

public sealed class ReturnedPeersTests
{
    private static readonly TargetClass Far = new(new NodeId(new Guid(1, 0, 0, new byte[8])), null, false, null) { IsFar = true };

    private readonly ReturnedPeers _peers = new();

    [Fact]
    public void A_far_peer_is_compared_once_the_hints_have_stopped()
    {
        _peers.Returned(Far.Peer, TimeSpan.Zero);
        _peers.Observe(hints: 10, TimeSpan.FromSeconds(5));
        Assert.Equal((true, false), (_peers.Delays(Far), _peers.Delays(Far with { IsFar = false })));

        _peers.Observe(hints: 10, TimeSpan.FromSeconds(11));
        Assert.False(_peers.Delays(Far));
    }

    [Fact]
    public void The_first_hints_get_time_to_arrive()
    {
        _peers.Returned(Far.Peer, TimeSpan.FromSeconds(100));
        _peers.Observe(hints: 0, TimeSpan.FromSeconds(101));
        Assert.True(_peers.Delays(Far));
    }

    [Fact]
    public void Endless_hints_over_a_flapping_link_delay_repair_for_ten_minutes_at_most()
    {
        for (var minute = 0; minute <= 10; minute++)
        {
            _peers.Returned(Far.Peer, TimeSpan.FromMinutes(minute));
            _peers.Observe(hints: minute + 1, TimeSpan.FromMinutes(minute));
            Assert.Equal(minute < 10, _peers.Delays(Far));
        }
    }
}
