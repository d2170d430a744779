using Coterie.Cluster.Ring;
using Coterie.Model;
using Coterie.Model.Wire;
using Coterie.Replica.Deletes;
using Coterie.Replica.Local;
using static Coterie.Replica.Tests.ReplicaFixture;

namespace Coterie.Replica.Tests.Deletes;

public sealed class GroupStateTests
{
    private static readonly ReplicaGroup AtRest = new([Self, Second, Third], []);
    private static readonly GroupState Fresh = GroupState.Fresh(AtRest.Nodes);

    [Fact]
    public void Exchanges_are_listed_once_and_only_while_they_are_needed()
    {
        Assert.Empty(Fresh.WithExchanged(AtRest, Self, Second).Exchanged);

        var refilling = Fresh.WithLoss(Self, 1).WithExchanged(AtRest, Self, Second).WithExchanged(AtRest, Self, Second);
        Assert.Equal([Second], refilling.Exchanged);
        Assert.Empty(refilling.WithExchanged(AtRest, Self, Third).Exchanged);
    }

    [Fact]
    public void A_remaining_replica_that_lost_writes_is_not_ready_before_it_has_them_all()
    {
        var shrinking = AtRest with { Leaving = [Third] };
        Assert.True(Fresh.WithExchanged(shrinking, Self, Third).IsReady(shrinking, Self));
        Assert.False(Fresh.WithLoss(Self, 1).WithExchanged(shrinking, Self, Third).IsReady(shrinking, Self));
        Assert.True(Fresh.IsReady(shrinking, Third));
    }

    [Theory]
    [InlineData(0, "03")]
    [InlineData(1, "02")]
    [InlineData(18, "FFFFFFFF0F")]
    public void An_unknown_format_or_flag_or_an_absurd_count_is_malformed(int at, string bytes)
    {
        var good = Fresh.ToBytes();
        Assert.Throws<MalformedDataException>(() => GroupState.Read([.. good[..at], .. Convert.FromHexString(bytes), .. good[(at + 1)..]]));
    }

    [Fact]
    public async Task A_damaged_record_of_a_loss_is_malformed_and_a_damaged_key_has_no_table()
    {
        var replica = new ReplicaFixture();
        await new LocalArea(replica.Engine, replica, "losses/").PutAsync("last", new byte[13]);
        Assert.Throws<MalformedDataException>(replica.Restarted);
        Assert.Null(HorizonStore.TableOf("07"));
    }
}
