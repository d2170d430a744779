using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Storage.Tests;

/// <summary>A RocksDB store in a directory of its own, deleted at the end.</summary>
internal sealed class TemporaryStore : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("coterie-storage-").FullName;

    public string Path => System.IO.Path.Combine(_root, "store");

    public RocksOptions Options => new() { Path = Path, BlockCacheBytes = 8 * 1024 * 1024, WriteBufferBytes = 4 * 1024 * 1024 };

    public static RocksEngine Open(RocksOptions options, RowMergeFunction merge) => RocksEngine.Open(options, merge, NullLogger<RocksEngine>.Instance);

    /// <summary>Copies the files, even if an engine has them open. The copy is what a restart after a kill would find.</summary>
    public TemporaryStore Copy()
    {
        var copy = new TemporaryStore();
        Directory.CreateDirectory(copy.Path);
        foreach (var file in Directory.GetFiles(Path).Where(file => System.IO.Path.GetFileName(file) != "LOCK"))
        {
            File.Copy(file, System.IO.Path.Combine(copy.Path, System.IO.Path.GetFileName(file)));
        }

        return copy;
    }

    /// <summary>Opens the store, and fails if that hangs.</summary>
    public Task<RocksEngine> OpenAsync() => Task.Factory.StartNew(
        () => Open(Options, static (_, right, destination) => destination.Write(right)),
        TestContext.Current.CancellationToken,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default).WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);

    /// <summary>Asserts that opening does not hang and reports this file as corrupt.</summary>
    public async Task RefusedAsync(string file)
    {
        var refusal = await Assert.ThrowsAsync<StorageCorruptException>(OpenAsync);
        Assert.Contains(System.IO.Path.GetFileName(file), refusal.Message, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_root, recursive: true);
        return ValueTask.CompletedTask;
    }
}
