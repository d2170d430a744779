using Coterie.Model.Ids;
using Coterie.Replica.Local;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Tests;

public sealed class LocalStateTests
{
    private readonly ReplicaFixture _replica = new();

    [Fact]
    public async Task Node_id_and_clock_ceiling_round_trip()
    {
        var state = new LocalState(_replica.Engine, _replica);
        Assert.Null(state.NodeId());
        Assert.Equal(0, state.ClockCeiling());
        var id = new NodeId(new Guid(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11]));
        await state.SetNodeIdAsync(id);
        await state.SetClockCeilingAsync(1_790_000_000_000_000);
        await state.SetClockCeilingAsync(1_790_000_000_000_001);
        Assert.Equal(id, state.NodeId());
        Assert.Equal(1_790_000_000_000_001, state.ClockCeiling());
    }

    [Fact]
    public async Task The_counting_identity_of_a_store_survives_a_restart()
    {
        var (first, ids) = (Identity(), new CountedIds());
        await first.LoadAsync(ids);
        var restarted = Identity();
        await restarted.LoadAsync(ids);
        Assert.Equal(first.Of(ReplicaFixture.Table, default), restarted.Of(ReplicaFixture.Table, default));

        CountingIdentity Identity() => new(new LocalState(_replica.Engine, _replica), _replica.Horizons.Index);
    }

    [Fact]
    public async Task Metadata_is_stored_by_name_separately_from_local_state()
    {
        var store = new EngineMetadataStore(_replica.Engine, _replica, static (_, _) => Task.CompletedTask);
        await store.PutAsync("log/1", new byte[] { 1, 2 });
        Assert.Equal([1, 2], store.Get("log/1"));
        Assert.Null(store.Get("log/2"));
        Assert.Null(new LocalState(_replica.Engine, _replica).NodeId());
    }

    [Theory]
    [InlineData(WriteResult.Full)]
    [InlineData(WriteResult.Failed)]
    public async Task A_write_that_is_not_durable_throws_an_io_error(WriteResult result)
    {
        _replica.WriterEndsWith = result;
        var store = new EngineMetadataStore(_replica.Engine, _replica, static (_, _) => Task.CompletedTask);
        await Assert.ThrowsAsync<IOException>(() => store.PutAsync("log/1", new byte[] { 1 }));
        _replica.WriterIsFull = true;
        await Assert.ThrowsAsync<IOException>(() => store.PutAsync("log/1", new byte[] { 1 }));
    }

    private sealed class CountedIds : IdSource
    {
        private int _count;

        public override Guid NextGuid() => new(++_count, 0, 0, new byte[8]);
    }
}
