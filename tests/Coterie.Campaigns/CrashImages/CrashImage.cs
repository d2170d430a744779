using System.Buffers.Binary;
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

    /// <summary>The log ends with the batch that was being synced. Zeros or random bytes take the place of some or all of it.</summary>
    Torn,

    /// <summary>The manifest has grown, but the new data has not reached the disk.</summary>
    TornManifest,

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
    private const int SectorBytes = 512;

    /// <summary>The most that a file grows by a write of which nothing arrives. That is several blocks of a log.</summary>
    private const int UnwrittenBytesMax = 100_000;

    private readonly string _store = CrashWriter.Options(directory).Path;

    /// <summary>Checks that only a damaged store is refused, and that the message names the file that was changed.</summary>
    /// <returns>A description of the violation, or null if there is none.</returns>
    public static string? CheckRefusal(ImageKind kind, string file, string message) =>
        kind is not ImageKind.Flipped ? $"refused, though nothing is damaged: {message}"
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
            ImageKind.TornManifest => TearManifest(random),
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
        if (!tear)
        {
            var (end, lost) = (random.NextInt64(synced, log.Length + 1), log.Length);
            log.SetLength(end);
            return ($"{name} ends at byte {end} of {lost}", name, acknowledged);
        }

        // A commit begins only when the one before it is synced, so only one record can be torn.
        log.SetLength(EndOfRecord(log, synced));
        if (log.Length == synced || random.Next(4) == 0)
        {
            log.SetLength(synced);
            return ($"{name} has other bytes from {synced} to {Grow(log, random)}", name, acknowledged);
        }

        return ($"{name} is synced to byte {synced} of {log.Length}, and lacks {LoseSectors(log, synced, random)}", name, acknowledged);
    }

    private (string Change, string File, int Acknowledged) TearManifest(Random random)
    {
        var name = File.ReadAllText(Path.Combine(_store, "CURRENT")).TrimEnd('\n');
        using var manifest = File.Open(Path.Combine(_store, name), FileMode.Open);
        var synced = manifest.Length;

        // The rest of the last sector has been written before, as zeros.
        manifest.SetLength((synced + SectorBytes - 1) / SectorBytes * SectorBytes);
        return ($"{name} has other bytes from {synced} to {Grow(manifest, random)}", name, original.Acknowledged[^1].Number);
    }

    /// <summary>The end of the log's record that begins at the offset, with all its fragments.</summary>
    private static long EndOfRecord(FileStream log, long offset)
    {
        const int BlockBytes = 32 * 1024;
        const byte First = 2, Middle = 3;
        var header = new byte[7];
        do
        {
            offset += BlockBytes - (offset % BlockBytes) is var left && left < header.Length ? left : 0;
            log.Position = offset;
            if (log.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length)
            {
                return log.Length;
            }

            offset += header.Length + BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(4));
        }
        while (header[6] is First or Middle);
        return Math.Min(offset, log.Length);
    }

    /// <returns>The file's new length.</returns>
    private static long Grow(FileStream file, Random random)
    {
        Unwrite(file, file.Length, file.Length + random.Next(1, UnwrittenBytesMax), random);
        return file.Length;
    }

    /// <returns>The ranges of bytes that are lost.</returns>
    private static string LoseSectors(FileStream log, long synced, Random random)
    {
        var holes = new List<string>();
        for (var left = random.Next(1, 4); left > 0; left--)
        {
            var sector = random.NextInt64(synced, log.Length) / SectorBytes * SectorBytes;
            var (from, to) = (Math.Max(synced, sector), Math.Min(log.Length, sector + (SectorBytes << random.Next(8))));
            Unwrite(log, from, to, random);
            holes.Add($"{from} to {to}");
        }

        return string.Join(", ", holes);
    }

    /// <summary>Writes zeros (pages that were allocated but not written) or random bytes (old disk contents).</summary>
    private static void Unwrite(FileStream file, long from, long to, Random random)
    {
        var other = new byte[to - from];
        if (random.Next(2) == 0)
        {
            random.NextBytes(other);
        }

        file.Position = from;
        file.Write(other);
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
