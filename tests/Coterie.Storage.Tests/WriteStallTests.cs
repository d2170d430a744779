namespace Coterie.Storage.Tests;

public sealed class WriteStallTests
{
    [Fact]
    public async Task Writes_that_wait_for_a_flush_are_counted()
    {
        // A flush merges the two operands of each row, so it cannot end until the merge may.
        using var mayFlush = new ManualResetEventSlim();
        await using var store = new TemporaryStore();
        var options = store.Options with { WriteBufferBytes = 64 << 10, StallMax = TimeSpan.FromMinutes(2) };
        await using var engine = TemporaryStore.Open(options, (_, right, destination) =>
        {
            mayFlush.Wait();
            destination.Write(right);
        });
        Assert.Equal(default, engine.WriteStalls);

        var writing = WriteAsync();
        while (!writing.IsCompleted && engine.WriteStalls.Time == TimeSpan.Zero)
        {
            await Task.WhenAny(writing, Task.Delay(10, TestContext.Current.CancellationToken));
        }

        var stalls = engine.WriteStalls.Count;
        mayFlush.Set();
        await writing;
        Assert.Equal(1, stalls);

        async Task WriteAsync()
        {
            for (byte key = 0; key < 32; key++)
            {
                var batch = new StorageBatch();
                batch.Merge(StorageArea.Data, [1, key], new byte[16 << 10]);
                batch.Merge(StorageArea.Data, [1, key], new byte[16 << 10]);
                await engine.CommitAsync(batch);
            }
        }
    }
}
