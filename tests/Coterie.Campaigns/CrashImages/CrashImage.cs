using System.Diagnostics;
using System.Runtime.InteropServices;
using Coterie.Model.Rows;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coterie.Campaigns.CrashImages;

/// <summary>How an image differs from what the killed process left.</summary>
internal enum ImageKind : byte
{
    /// <summary>The files are unchanged.</summary>
    Killed,

    /// <summary>The log is truncated after the synced end of an acknowledged batch, as if power failed just then.</summary>
    CutOff,

    /// <summary>Like CutOff, but zeros or random bytes take the place of the lost data.</summary>
    Torn,

    /// <summary>One bit of one file is flipped.</summary>
    Flipped,
}

/// <param name="Refusal">Why the store was rejected as corrupt, or null if it was opened and read.</param>
/// <param name="Wrong">A description of the violation, or null if there is none.</param>
internal sealed record ImageResult(ImageKind Kind, string Change, string? Refusal, string? Wrong);

/// <summary>A copy of a killed store that is modified, opened and checked. Its immutable table files are hard links.</summary>
/// <param name="original">The store to copy.</param>
/// <param name="directory">The directory of the copy.</param>
/// <param name="scrub">Rereads a whole open store and throws if it is damaged.</param>
internal sealed partial class CrashImage(KilledStore original, string directory, Action<RocksEngine> scrub)
{
    private readonly string _store = CrashWriter.Options(directory).Path;

    /// <summary>Checks that only a damaged store is refused, and that the message names the file that was changed.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public static string? CheckRefusal(ImageKind kind, string file, string message) =>
        kind is ImageKind.Killed or ImageKind.CutOff ? $"refused, though nothing is damaged: {message}"
        : message.Contains(file, StringComparison.Ordinal) ? null
        : $"the refusal does not name {file}: {message}";

    public async Task<ImageResult> CheckAsync(ImageKind kind, Random random)
    {
        CopyOriginal();
        var (change, file, acknowledged) = kind switch
        {
            ImageKind.Killed => ("nothing", "", original.Acknowledged[^1].Number),
            ImageKind.CutOff => Cut(random, tear: false),
            ImageKind.Torn => Cut(random, tear: true),
            ImageKind.Flipped => Flip(random),
            _ => throw new UnreachableException(),
        };
        try
        {
            await using var engine = RocksEngine.Open(CrashWriter.Options(directory), RowMerge.Merge, NullLogger<RocksEngine>.Instance);
            return new ImageResult(kind, change, null, CheckOpen(engine, acknowledged));
        }
        catch (StorageCorruptException refusal)
        {
            return new ImageResult(kind, change, refusal.Message, CheckRefusal(kind, file, refusal.Message));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return new ImageResult(kind, change, null, $"neither opened nor refused as damaged: {exception}");
        }
    }

    /// <summary>Checks the whole store against the model. If a read finds corruption, the scrub must find corruption too.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    /// <exception cref="StorageCorruptException">A read found corruption, and so did the scrub.</exception>
    private string? CheckOpen(RocksEngine engine, int acknowledged)
    {
        try
        {
            return original.Model.Check(engine, acknowledged);
        }
        catch (StorageCorruptException met)
        {
            scrub(engine);
            return $"the scrub says nothing of what a read has met: {met.Message}";
        }
    }

    private void CopyOriginal()
    {
        Directory.CreateDirectory(_store);
        foreach (var file in Directory.EnumerateFiles(original.Store))
        {
            var name = Path.GetFileName(file);
            if (name.EndsWith(".sst", StringComparison.Ordinal))
            {
                Link(file, Path.Combine(_store, name));
            }
            else if (name is not ("LOCK" or "LOG"))
            {
                File.Copy(file, Path.Combine(_store, name));
            }
        }
    }

    private (string Change, string File, int Acknowledged) Cut(Random random, bool tear)
    {
        var newest = Directory.EnumerateFiles(_store, "*.log").Max(StringComparer.Ordinal)!;
        var name = Path.GetFileName(newest);

        // Pick a random batch in this log as the last one acknowledged before the power loss. If the log has no such batch, all of it may be lost.
        // An ingested file is newer than a sync of the log, so the log is never cut before it.
        var inLog = original.Acknowledged.Where(one => one.Log == name && one.Number >= original.PageBefore).ToList();
        var last = inLog.Count == 0 ? null : inLog[random.Next(inLog.Count)];
        var acknowledged = last?.Number ?? original.Acknowledged[^1].Number;
        using var log = File.Open(newest, FileMode.Open);
        var synced = Math.Min(last?.LogBytes ?? 0, log.Length);
        var (end, lost) = (random.NextInt64(synced, log.Length + 1), log.Length);
        log.SetLength(end);
        if (tear)
        {
            // Write zeros (pages that were allocated but not written) or random bytes (old disk contents).
            var other = new byte[Math.Min(lost - end, random.Next(1, 8 * 1024))];
            if (random.Next(2) == 0)
            {
                random.NextBytes(other);
            }

            log.Position = end;
            log.Write(other);
        }

        return ($"{name} ends at byte {end} of {lost}{(tear ? ", then something else" : "")}", name, acknowledged);
    }

    private (string Change, string File, int Acknowledged) Flip(Random random)
    {
        // Pick the kind of file first, so that the many table files do not crowd out the others.
        var kinds = Directory.EnumerateFiles(_store).Where(static file => new FileInfo(file).Length > 0).GroupBy(KindOf).OrderBy(static kind => kind.Key, StringComparer.Ordinal).ToList();
        var files = kinds[random.Next(kinds.Count)].Order(StringComparer.Ordinal).ToList();
        var file = files[random.Next(files.Count)];
        var bytes = File.ReadAllBytes(file);
        var at = random.Next(bytes.Length);
        bytes[at] ^= (byte)(1 << random.Next(8));

        // Delete first: the file may be a hard link to the original, which must not change.
        File.Delete(file);
        File.WriteAllBytes(file, bytes);
        return ($"{Path.GetFileName(file)} has another byte at {at} of {bytes.Length}", Path.GetFileName(file), original.Acknowledged[^1].Number);
    }

    private static string KindOf(string file) => Path.GetExtension(file) is { Length: > 0 } extension ? extension : Path.GetFileName(file).Split('-')[0];

    private static void Link(string file, string name)
    {
        if (NativeLink(file, name) != 0)
        {
            throw new IOException($"{name} cannot be linked to {file}: error {Marshal.GetLastPInvokeError()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int NativeLink(string file, string name);
}
