using Coterie.Model.Rows;
using Coterie.Replica.Deletes;
using Coterie.Replica.Local;
using Coterie.Storage.Memory;
using Coterie.Storage.Writer;
using Microsoft.Extensions.Time.Testing;

namespace Coterie.Replica.Tests;

public sealed class WriteOrderTests
{
    [Fact]
    public async Task The_clock_ceiling_goes_before_queued_rows_and_a_barrier_does_not()
    {
        await using var engine = new MemoryEngine(new MemoryDisk(), new FakeTimeProvider(), static () => TimeSpan.Zero, RowMerge.Merge);
        var writer = new RecordingWriter();

        await new LocalState(engine, writer).SetClockCeilingAsync(ceiling: 1, storeCount: 1);
        await new HorizonStore(engine, writer).BarrierAsync();

        Assert.Equal([true, false], writer.Writes.Select(static write => write.IsUrgent));
    }

    private sealed class RecordingWriter : IStorageWriter
    {
        public List<IPendingWrite> Writes { get; } = [];

        public bool TryEnqueue(IPendingWrite write)
        {
            Writes.Add(write);
            write.Completed(WriteResult.Durable);
            return true;
        }
    }
}
