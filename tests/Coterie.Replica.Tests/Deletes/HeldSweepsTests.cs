using Coterie.Model.Ids;
using Coterie.Model.Schema;
using Coterie.Model.Time;
using Coterie.Replica.Deletes;
using static Coterie.Replica.Tests.ReplicaFixture;
using static Coterie.Replica.Tests.TestData;
using static Coterie.Replica.Tests.TestRing;

namespace Coterie.Replica.Tests.Deletes;

/// <summary>Tests which members a table's sweeps wait for. The third and the fourth are down, and the fourth is no replica.</summary>
public sealed class HeldSweepsTests : SweepFixture
{
    [Theory]
    [InlineData("ordinary", 2, 0)]
    [InlineData("ordinary", 30, 1)]
    [InlineData("early", 2, 2)]
    [InlineData("timed", 2, 2)]
    public async Task An_overdue_sweep_waits_for_the_members_that_its_kind_needs(string kind, int days, int awaited)
    {
        _replica.SetOptions(options => options with
        {
            SweepExpired = kind == "early" ? ExpirySweep.Early : ExpirySweep.Unset,
            MaxTimeToLiveSeconds = kind == "timed" ? 3_600 : 0,
        });
        await PutAsync("a", (RowKey(1), Tombstone(5, Now)));
        await HashAsync();
        _replica.Time.Advance(TimeSpan.FromDays(days));

        Assert.Equal(new[] { Third, Fourth }[..awaited], Awaited());
    }

    [Fact]
    public async Task No_sweep_is_held_without_old_data_or_once_the_horizon_has_passed_it()
    {
        await PutAsync("a", (RowKey(1), Value(1, "x")));
        await HashAsync();
        _replica.Time.Advance(TimeSpan.FromDays(30));
        Assert.Empty(Awaited());

        await PutAsync("a", (RowKey(2), Tombstone(5, Now)));
        Assert.Equal([Third], Awaited());

        await _replica.RaiseHorizonAsync(new CreationTime(_replica.Time.GetUtcNow().ToUnixTimeMilliseconds()));
        Assert.Empty(Awaited());
    }

    private List<NodeId> Awaited()
    {
        _replica.Place(0, 1_000, 2_000, null);
        var cluster = _replica.ClusterWith(down: [Third, Fourth]);
        var held = new HeldSweeps(cluster, _replica.Horizons.Index, _leaves.Survey, TimeSpan.FromMinutes(10));
        return [.. held.Find().SelectMany(static sweep => sweep.Awaited)];
    }
}
