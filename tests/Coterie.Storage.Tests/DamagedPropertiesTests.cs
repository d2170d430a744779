using Coterie.Contracts;

namespace Coterie.Storage.Tests;

/// <summary>Tests that errors name the table file whose properties are out of order. RocksDB's own error blames the manifest.</summary>
public sealed class DamagedPropertiesTests
{
    [Fact]
    public async Task The_scrub_and_the_next_start_name_the_table_file()
    {
        await using var store = new TemporaryStore();
        await using (var engine = TemporaryStore.Open(store.Options, ByteSetJoin.Merge))
        {
            var batch = new StorageBatch();
            batch.Put(StorageArea.Data, "k"u8, "v"u8);
            batch.Put(StorageArea.Trees, "k"u8, "v"u8);
            await engine.CommitAsync(batch);
        }

        var file = Directory.GetFiles(store.Path, "*.sst").Single(static one => File.ReadAllBytes(one).IndexOf("nametrees"u8) >= 0);
        await using (var engine = TemporaryStore.Open(store.Options, ByteSetJoin.Merge))
        {
            var bytes = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);

            // Damage the length of the property that holds the column family's name. It is stored just before the last
            // part of the property's key.
            bytes[bytes.AsSpan().IndexOf("nametrees"u8) - 1] ^= 2;
            await File.WriteAllBytesAsync(file, bytes, TestContext.Current.CancellationToken);

            var damage = Assert.Throws<StorageCorruptException>(() => engine.Scrub(long.MaxValue, TestContext.Current.CancellationToken));
            Assert.Equal($"Corruption: properties unsorted in {file}", damage.Message);
        }

        await store.RefusedAsync(file);
    }
}
