using System.Buffers;
using System.Text;
using Coterie.Storage.Rocks;

namespace Coterie.Storage.Tests;

/// <summary>A manifest truncated by power loss lacks only records that had no effect yet, so the store opens. Other corruption is reported.</summary>
public sealed class CutManifestTests
{
    private static readonly byte[] Key = [1];

    /// <summary>The first manifest that RocksDB writes: the database id and an empty state.</summary>
    private static readonly byte[] FirstManifest =
        Convert.FromHexString("DBD78BD82D000181402433333166326131622D396364382D343964372D393139322D363134643336626362353631020003020400");

    [Theory]
    [InlineData(1, 0)]
    [InlineData(6, 0)]
    [InlineData(7, 0)]
    [InlineData(14, 0)]
    [InlineData(3, 60)]
    [InlineData(12, 600)]
    [InlineData(0, 4096)]
    public async Task A_truncated_record_is_skipped(int bytes, int zeros)
    {
        await using var image = await WrittenStore();
        var (manifest, content, last) = Manifest(image);
        await File.WriteAllBytesAsync(manifest, [.. content, .. content.AsSpan(last, bytes), .. new byte[zeros]], TestContext.Current.CancellationToken);

        await using var engine = TemporaryStore.Open(image.Options, static (_, right, destination) => destination.Write(right));

        Assert.Equal(GetResult.Found, engine.Get(StorageArea.Data, Key, new ArrayBufferWriter<byte>(), cachedOnly: false));
    }

    /// <summary>Flips every bit of the last record, which had already taken effect.</summary>
    [Fact]
    public async Task A_flipped_bit_in_the_last_record_is_damage()
    {
        await using var image = await WrittenStore();
        var (manifest, content, last) = Manifest(image);
        for (var bit = last * 8; bit < content.Length * 8; bit++)
        {
            content[bit / 8] ^= (byte)(1 << (bit % 8));
            await File.WriteAllBytesAsync(manifest, content, TestContext.Current.CancellationToken);
            content[bit / 8] ^= (byte)(1 << (bit % 8));

            Assert.Empty(ManifestCut.Apply(image.Path));
            var refusal = Assert.Throws<StorageCorruptException>(() => StoreCheck.Exists(image.Path));
            Assert.Contains(Path.GetFileName(manifest), refusal.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>RocksDB's reader loops forever on a record type that is meant for recycled logs, and one flipped bit can produce such a type.
    /// Even listing the column families, the first step in opening a store, reads the manifest.</summary>
    [Theory]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(11)]
    [InlineData(131)]
    public async Task A_recycled_log_record_is_refused_with_the_file_name_without_hanging(byte type)
    {
        await using var image = await WrittenStore();
        var (manifest, content, last) = Manifest(image);
        foreach (var record in (int[])[0, LogFormat.RecordLength(content), last])
        {
            var damaged = content.ToArray();
            damaged[record + 6] = type;
            await File.WriteAllBytesAsync(manifest, damaged, TestContext.Current.CancellationToken);

            await image.RefusedAsync(manifest);
        }
    }

    /// <summary>A kill while RocksDB creates a store leaves a manifest, and perhaps an empty log. 0.12.0 then removed CURRENT.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task A_half_created_store_is_recreated(bool hasCurrent, bool hasLog)
    {
        await using var home = new TemporaryStore();
        Directory.CreateDirectory(home.Path);
        await File.WriteAllBytesAsync(Path.Combine(home.Path, "MANIFEST-000001"), FirstManifest, TestContext.Current.CancellationToken);
        if (hasCurrent)
        {
            await File.WriteAllTextAsync(Path.Combine(home.Path, "CURRENT"), "MANIFEST-000001\n", TestContext.Current.CancellationToken);
        }

        if (hasLog)
        {
            await File.WriteAllBytesAsync(Path.Combine(home.Path, "000004.log"), [], TestContext.Current.CancellationToken);
        }

        await WriteAsync(home);

        await using var engine = TemporaryStore.Open(home.Options, static (_, right, destination) => destination.Write(right));
        Assert.Equal(GetResult.Found, engine.Get(StorageArea.Data, Key, new ArrayBufferWriter<byte>(), cachedOnly: false));
    }

    /// <summary>A store without rows can still hold its format level.</summary>
    [Theory]
    [InlineData("MANIFEST-000001", true, 1)]
    [InlineData(null, true, 1)]
    [InlineData("MANIFEST-000005", true, 0)]
    [InlineData("MANIFEST-000005", false, 0)]
    [InlineData(null, false, 0)]
    public async Task No_file_is_deleted_unless_the_store_is_half_created(string? current, bool hasFirstManifest, int logBytes)
    {
        await using var home = new TemporaryStore();
        Directory.CreateDirectory(home.Path);
        Write("000004.log", new byte[logBytes]);
        if (hasFirstManifest)
        {
            Write("MANIFEST-000001", FirstManifest);
        }

        if (current is not null)
        {
            Write(current, FirstManifest);
            Write("CURRENT", Encoding.ASCII.GetBytes(current + "\n"));
        }

        var before = Directory.GetFiles(home.Path).Order(StringComparer.Ordinal).ToList();
        Assert.Empty(ManifestCut.Apply(home.Path));
        Assert.Equal(before, Directory.GetFiles(home.Path).Order(StringComparer.Ordinal));

        void Write(string name, byte[] content) => File.WriteAllBytes(Path.Combine(home.Path, name), content);
    }

    [Fact]
    public async Task Leftover_scrub_directories_are_removed()
    {
        await using var home = new TemporaryStore();
        foreach (var left in (string[])[home.Path + ".scrub", home.Path + ".scrub.tmp"])
        {
            Directory.CreateDirectory(left);
            await File.WriteAllTextAsync(Path.Combine(left, "000009.sst"), "", TestContext.Current.CancellationToken);
        }

        await WriteAsync(home);

        Assert.Equal([home.Path], Directory.GetDirectories(Path.GetDirectoryName(home.Path)!));
    }

    private static async Task<TemporaryStore> WrittenStore()
    {
        await using var home = new TemporaryStore();
        await WriteAsync(home);
        return home.Copy();
    }

    private static async Task WriteAsync(TemporaryStore home)
    {
        await using var engine = TemporaryStore.Open(home.Options, static (_, right, destination) => destination.Write(right));
        var batch = new StorageBatch();
        batch.Put(StorageArea.Data, Key, [2]);
        await engine.CommitAsync(batch);
    }

    /// <returns>The file, its content and the offset of its last record.</returns>
    private static (string File, byte[] Content, int Last) Manifest(TemporaryStore image)
    {
        var file = Directory.GetFiles(image.Path, "MANIFEST-*").Single();
        var content = File.ReadAllBytes(file);
        var last = 0;
        for (var next = 0; next < content.Length; next += LogFormat.RecordLength(content.AsSpan(next)))
        {
            last = next;
        }

        return (file, content, last);
    }
}
