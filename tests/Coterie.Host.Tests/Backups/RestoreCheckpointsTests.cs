using Coterie.Backups.Restores;
using Coterie.Model.Ids;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Host.Tests.Backups;

public sealed class RestoreCheckpointsTests
{
    [Fact]
    public void A_position_is_recorded_one_interval_late_and_before_the_unfinished_partition()
    {
        var time = new FakeTimeProvider();
        var checkpoints = new RestoreCheckpoints(time);
        List<long?> recorded = [];
        for (var token = 10; token <= 60; token += 10)
        {
            time.Advance(RestoreCheckpoints.Interval / 2);
            recorded.Add(checkpoints.Pass(new Token(token))?.Value);
        }

        Assert.Equal([null, null, null, 19, null, 39], recorded);
    }
}
