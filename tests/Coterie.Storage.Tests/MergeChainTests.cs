using System.Buffers;
using System.Text;
using Coterie.Contracts;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

public sealed class MergeChainTests
{
    [Fact]
    public void A_merge_chain_is_reported_every_HeightMax_merges()
    {
        var chains = new MergeChains();
        for (var round = 0; round < 3; round++)
        {
            for (var i = 1; i < MergeChains.HeightMax; i++)
            {
                Assert.False(chains.Add("row"u8, 10, out _));
            }

            Assert.True(chains.Add("row"u8, 10, out _));
        }
    }

    [Fact]
    public void A_merge_chain_counts_bytes_since_its_last_fold()
    {
        var chains = new MergeChains();
        uint bytes = 0;
        for (var i = 0; i < 2 * MergeChains.HeightMax; i++)
        {
            chains.Add("row"u8, 10, out bytes);
        }

        Assert.Equal(20u * MergeChains.HeightMax, bytes);
        chains.Folded("row"u8, least: 0);
        chains.Add("row"u8, 10, out bytes);
        Assert.Equal(10u, bytes);
    }

    [Fact]
    public void A_large_row_is_not_rechecked_until_enough_bytes_are_merged()
    {
        var chains = new MergeChains();
        chains.Add("row"u8, 10, out _);
        chains.Postponed("row"u8, least: 1_000);
        Assert.Equal(99, Enumerable.Range(2, 1_000).First(count => chains.Add("row"u8, 10, out _)) - 5);
    }

    [Fact]
    public void Rows_written_once_form_no_merge_chain()
    {
        var chains = new MergeChains();
        var high = 0;
        for (var i = 0; i < 200_000; i++)
        {
            high += chains.Add(BitConverter.GetBytes(i), 100, out _) ? 1 : 0;
        }

        Assert.Equal(0, high);
    }

    [Fact]
    public async Task A_hot_row_is_folded_and_loses_nothing_also_when_one_batch_merges_to_it_more_than_once()
    {
        await using var home = new TemporaryStore();
        var expected = new SortedSet<byte>();
        await using (var engine = TemporaryStore.Open(home.Options, ByteSetJoin.Merge))
        {
            var batch = new StorageBatch();
            for (var i = 0; i < 120; i++)
            {
                batch.Clear();
                for (var more = 0; more <= i % 3; more++)
                {
                    var member = (byte)((i * 7) + more);
                    expected.Add(member);
                    batch.Merge(StorageArea.Data, "hot"u8, [member]);
                }

                await engine.CommitAsync(batch);
                Assert.Equal(expected, Get(engine, "hot"));
            }

            Assert.True(engine.Writer.Folds >= 20, $"{engine.Writer.Folds} folds");
        }

        await using var again = TemporaryStore.Open(home.Options, ByteSetJoin.Merge);
        Assert.Equal(expected, Get(again, "hot"));
    }

    [Fact]
    public async Task Folding_does_not_resurrect_a_row_deleted_after_a_long_merge_chain()
    {
        await using var home = new TemporaryStore();
        await using var engine = TemporaryStore.Open(home.Options, ByteSetJoin.Merge);
        var batch = new StorageBatch();
        for (var i = 0; i < MergeChains.HeightMax; i++)
        {
            batch.Merge(StorageArea.Data, "hot"u8, [(byte)i]);
        }

        batch.Delete(StorageArea.Data, "hot"u8);
        await engine.CommitAsync(batch);
        batch.Clear();
        batch.Put(StorageArea.Data, "other"u8, []);
        await engine.CommitAsync(batch);
        Assert.Equal(GetResult.Absent, engine.Get(StorageArea.Data, "hot"u8, new ArrayBufferWriter<byte>(), cachedOnly: false));
    }

    [Fact]
    public async Task A_large_row_is_not_written_again_for_a_few_small_merges()
    {
        await using var home = new TemporaryStore();
        await using var engine = TemporaryStore.Open(home.Options, Append);
        var batch = new StorageBatch();
        batch.Merge(StorageArea.Data, "large"u8, new byte[100_000]);
        await engine.CommitAsync(batch);
        var before = engine.Writer.Folds;
        for (var i = 0; i < 1_000; i++)
        {
            batch.Clear();
            batch.Merge(StorageArea.Data, "large"u8, "0123456789"u8);
            await engine.CommitAsync(batch);
        }

        Assert.InRange(engine.Writer.Folds - before, 0, 1);
        var value = new ArrayBufferWriter<byte>();
        engine.Get(StorageArea.Data, "large"u8, value, cachedOnly: false);
        Assert.Equal(110_000, value.WrittenCount);
        Assert.EndsWith("0123456789", Encoding.ASCII.GetString(value.WrittenSpan[^100..]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Small_operands_are_merged_together_before_the_large_row()
    {
        var joined = 0L;
        await using var home = new TemporaryStore();
        await using var engine = TemporaryStore.Open(home.Options, (left, right, destination) =>
        {
            joined += left.Length + right.Length;
            Append(left, right, destination);
        });
        var batch = new StorageBatch();
        batch.Merge(StorageArea.Data, "large"u8, new byte[100_000]);
        for (var i = 0; i < 400; i++)
        {
            batch.Merge(StorageArea.Data, "large"u8, "0123456789"u8);
        }

        await engine.CommitAsync(batch);
        joined = 0;
        engine.Get(StorageArea.Data, "large"u8, new ArrayBufferWriter<byte>(), cachedOnly: false);
        Assert.InRange(joined, 104_000, 250_000);
    }

    private static void Append(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, IBufferWriter<byte> destination)
    {
        destination.Write(left);
        destination.Write(right);
    }

    private static SortedSet<byte> Get(RocksEngine engine, string key)
    {
        var value = new ArrayBufferWriter<byte>();
        engine.Get(StorageArea.Data, Encoding.ASCII.GetBytes(key), value, cachedOnly: false);
        return [.. value.WrittenSpan.ToArray()];
    }
}
