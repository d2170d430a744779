using Coterie.Cluster.Ring.Moves;
using Coterie.Model.Ids;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Cluster.Tests.Ring;

public sealed class AbsencesTests
{
    private static readonly NodeId Node = new(new Guid(1, 0, 0, new byte[8]));

    private readonly FakeTimeProvider _time = new();
    private readonly Absences _absences;

    public AbsencesTests() => _absences = new Absences(_time, TimeSpan.FromSeconds(30));

    [Fact]
    public void A_dead_node_is_absent_from_the_time_it_went_down()
    {
        Look(isAlive: false, 0);
        Look(isAlive: false, 20);
        Assert.Equal([Node], _absences.For(TimeSpan.FromSeconds(20)));
        Assert.Empty(_absences.For(TimeSpan.FromSeconds(21)));
        Look(isAlive: true, 1);
        Assert.Empty(_absences.For(TimeSpan.Zero));
    }

    /// <summary>Otherwise a node that crashes repeatedly would block range moves forever.</summary>
    [Fact]
    public void A_flapping_node_counts_as_continuously_absent()
    {
        for (var i = 0; i < 4; i++)
        {
            Look(isAlive: false, 4);
            Look(isAlive: true, 6);
        }

        Look(isAlive: false, 6);
        Assert.Equal([Node], _absences.For(TimeSpan.FromSeconds(40)));
    }

    [Fact]
    public void A_long_uptime_resets_the_absence_of_a_node()
    {
        Look(isAlive: false, 0);
        Look(isAlive: true, 40);
        Look(isAlive: true, 30);
        Look(isAlive: false, 5);
        Assert.Equal([Node], _absences.For(TimeSpan.Zero));
        Assert.Empty(_absences.For(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void A_node_that_is_no_member_any_more_is_not_absent()
    {
        Look(isAlive: false, 0);
        _absences.Update([], static _ => false);
        Assert.Empty(_absences.For(TimeSpan.Zero));
    }

    private void Look(bool isAlive, int secondsLater)
    {
        _time.Advance(TimeSpan.FromSeconds(secondsLater));
        _absences.Update([Node], _ => isAlive);
    }
}
