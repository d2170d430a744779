using Coterie.Contracts;
using Coterie.Storage.Rocks;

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

    /// <summary>After a compaction has met the damage, RocksDB refuses the scrub's checkpoint with the same error.</summary>
    [Fact]
    public async Task The_scrub_names_the_table_file_although_it_can_make_no_checkpoint()
    {
        await using var store = new TemporaryStore();
        var file = await DamageOldestFileAsync(store);
        await using var engine = await FailCompactionAsync(store);

        var damage = Assert.Throws<StorageCorruptException>(() => engine.Scrub(long.MaxValue, TestContext.Current.CancellationToken));
        Assert.Equal($"Corruption: properties unsorted in {file}", damage.Message);
    }

    /// <summary>The host restarts a node only for this cause. The first write to fail can be a seal, which has no caller.</summary>
    [Fact]
    public async Task Every_commit_after_a_failed_compaction_gives_the_damage_as_its_cause()
    {
        await using var store = new TemporaryStore();
        await DamageOldestFileAsync(store);
        await using var engine = await FailCompactionAsync(store);

        for (byte key = 0; key < 3; key++)
        {
            var failure = await Assert.ThrowsAsync<StorageFailedException>(async () => await PutAsync(engine, key));
            Assert.IsType<StorageCorruptException>(failure.InnerException);
        }
    }

    private static async Task<string> DamageOldestFileAsync(TemporaryStore store)
    {
        for (byte key = 0; key < 8; key++)
        {
            await using var engine = TemporaryStore.Open(store.Options, ByteSetJoin.Merge);
            await PutAsync(engine, key);
        }

        var file = Directory.GetFiles(store.Path, "*.sst").Order().First(static one => File.ReadAllBytes(one).IndexOf("nametrees"u8) >= 0);
        var bytes = await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken);
        bytes[bytes.AsSpan().IndexOf("nametrees"u8) - 1] ^= 2;
        await File.WriteAllBytesAsync(file, bytes, TestContext.Current.CancellationToken);
        return file;
    }

    private static async Task<RocksEngine> FailCompactionAsync(TemporaryStore store)
    {
        // A start with so few open files leaves the oldest table file unread.
        var engine = TemporaryStore.Open(store.Options with { OpenFilesMax = 20 }, ByteSetJoin.Merge);
        await PutAsync(engine, 0);
        _ = await Record.ExceptionAsync(() => engine.CompactAsync(TimeSpan.Zero));
        return engine;
    }

    private static ValueTask PutAsync(RocksEngine engine, byte key)
    {
        var batch = new StorageBatch();
        batch.Put(StorageArea.Trees, [key], "v"u8);
        return engine.CommitAsync(batch);
    }
}
