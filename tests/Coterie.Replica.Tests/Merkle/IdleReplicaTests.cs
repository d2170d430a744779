using Coterie.Replica.Merkle;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.Merkle;

public sealed class IdleReplicaTests
{
    [Fact]
    public void A_replica_is_idle_from_a_second_after_its_last_request_until_the_next()
    {
        var (time, served) = (new FakeTimeProvider(), 0);
        var clients = new ClientsFirst(time, () => served);

        Assert.Equal([true, false, false, true, false], new[] { After(5, 0), After(5, 1), After(0.5, 0), After(0.5, 0), After(0, 1) });

        bool After(double seconds, int requests)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            served += requests;
            return clients.IsIdle();
        }
    }
}
