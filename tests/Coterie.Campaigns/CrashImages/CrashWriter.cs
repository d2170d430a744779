using System.Globalization;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Campaigns.CrashImages;

/// <summary>
/// The process that gets killed. It writes batches to a real store and, after each acknowledgement, prints the batch number and the log's
/// length. Log bytes beyond that length were not yet acknowledged.
/// </summary>
internal static class CrashWriter
{
    public const string Argument = "--crash-writer";

    /// <summary>Printed once the log has a record (the seal) that proves the last batch was synced. From then on, damage to any batch is detectable.</summary>
    public const string Sealed = "sealed";

    /// <summary>Uses small buffers, so that flushes and compactions happen every few dozen batches.</summary>
    public static RocksOptions Options(string directory) => new()
    {
        Path = Path.Combine(directory, "store"),
        BlockCacheBytes = 1024 * 1024,
        WriteBufferBytes = 128 * 1024,
        LogBytesMax = 512 * 1024,
        FreeBytesMin = 0,
        ReadThreads = 1,
    };

    /// <param name="directory">The directory in which to create the store.</param>
    /// <param name="seed">The seed from which the batches are generated.</param>
    /// <param name="count">The number of batches to write before waiting to be killed.</param>
    /// <param name="pageBefore">The batch before which the <see cref="CopiedPage"/> is ingested.</param>
    /// <param name="output">Receives one line per acknowledged batch.</param>
    public static async Task RunAsync(string directory, int seed, int count, int pageBefore, TextWriter output)
    {
        var options = Options(directory);
        await using var engine = RocksEngine.Open(options, RowMerge.Merge, NullLogger<RocksEngine>.Instance);
        var model = new CrashModel(seed);
        var batch = new StorageBatch();
        var page = CopiedPage.ToBatch();
        for (var number = 0; number < count; number++)
        {
            if (number == pageBefore)
            {
                await engine.CommitAsync(page);
                if (engine.Ingestion.Files != 1)
                {
                    throw new InvalidOperationException("The copied page was not ingested.");
                }
            }

            batch.Clear();
            model.Fill(batch, number);
            await engine.CommitAsync(batch);
            var (log, length) = NewestLog(options.Path);
            await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{number} {log} {length}"));
            await output.FlushAsync();
        }

        var before = NewestLog(options.Path).Length;
        while (NewestLog(options.Path).Length == before)
        {
            await Task.Delay(options.SealAfter / 4);
        }

        await output.WriteLineAsync(Sealed);
        await output.FlushAsync();
        await Task.Delay(Timeout.InfiniteTimeSpan);
    }

    private static (string Name, long Length) NewestLog(string store)
    {
        var newest = new DirectoryInfo(store).EnumerateFiles("*.log").MaxBy(static file => file.Name, StringComparer.Ordinal)!;
        return (newest.Name, newest.Length);
    }
}
