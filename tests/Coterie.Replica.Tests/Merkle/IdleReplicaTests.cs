using Coterie.Replica.Merkle;
using Coterie.Storage;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests.Merkle;

public sealed class IdleReplicaTests
{
    [Theory]
    [InlineData(StorageArea.Raft, 1)]
    [InlineData(StorageArea.Agreements, 1)]
    [InlineData(StorageArea.Trees, 0)]
    public void Raft_and_Paxos_writes_are_counted_and_copied_rows_are_not(StorageArea area, int expected)
    {
        var (counters, batch) = (new ReplicaCounters(), new StorageBatch());
        batch.MergeSettled(StorageArea.Data, [1], [1]);
        batch.Put(area, [1], [1]);

        new ConsensusWrites(counters).BeginWrite(batch);

        Assert.Equal(expected, counters.ConsensusBatches.Value);
    }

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
