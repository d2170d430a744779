using System.Globalization;
using Coterie.Model.Formats;
using Coterie.Storage.Files;
using static Coterie.Storage.Rocks.RocksNative;

namespace Coterie.Storage.Rocks;

/// <summary>
/// Pads the write-ahead log to the end of its current block. RocksDB's next records overwrite the padding, so their syncs change no file
/// size and need no commit of the file system's journal. See docs/decisions/0039-fewer-steps.md.
/// </summary>
/// <remarks>Invariant: padding is only appended, on the commit thread between two writes, so it never overwrites a record.</remarks>
/// <param name="level">Returns the store's format level.</param>
internal sealed class LogPadding(nint db, string path, Func<FormatLevel> level)
{
    /// <summary>Neither 0x00 nor 0xFF, which failing disks return. As a record's length, it points beyond any block.</summary>
    internal const byte Filler = 0xC7;

    /// <summary>The length of a padded block. RocksDB takes only an incomplete block for the end of a log.</summary>
    private const int PaddedBytes = LogFormat.BlockBytes - 1;

    /// <summary>Larger batches fill a block with too few syncs to gain from padding.</summary>
    private const int BatchBytesMax = 4 * 1024;

    private static readonly byte[] Block = [.. Enumerable.Repeat(Filler, PaddedBytes)];

    /// <summary>An estimate of the bytes that are left in the log's current block.</summary>
    private long _room;

    /// <summary>Earlier versions do not remove the padding, and may refuse a store that has it after a crash.</summary>
    internal static FormatLevel Since { get; } = new(10);

    /// <summary>Removes padding and torn writes into it from a closed store, and describes those writes. Damage stays.</summary>
    /// <exception cref="IOException">A log could not be truncated.</exception>
    public static string Remove(string path)
    {
        var torn = "";
        foreach (var log in Directory.GetFiles(path, "*.log"))
        {
            var tail = UnreadableTailOf(log, out var offset);
            var isPadding = tail.Length > 0 && !tail.AsSpan().ContainsAnyExcept(Filler);
            if (isPadding || IsTorn(tail, offset))
            {
                DurableFile.Truncate(log, offset);
                torn += isPadding ? "" : string.Create(CultureInfo.InvariantCulture, $"{log} is not readable from byte {offset}. ");
            }
        }

        return torn;
    }

    /// <summary>Counts a batch that was written, and pads the log if it has reached a new block.</summary>
    public void Written(long batchBytes, bool isSynced)
    {
        _room -= LogFormat.HeaderBytes + batchBytes;
        if (_room >= 0 || !isSynced || batchBytes > BatchBytesMax || !OperatingSystem.IsLinux() || level() < Since)
        {
            return;
        }

        var (number, length) = CurrentLog();
        _room = PaddedBytes - (length % LogFormat.BlockBytes);

        // A flush can begin a log and write its first record on another thread, so the first block is never padded.
        if (length >= LogFormat.BlockBytes)
        {
            Pad(number, length);
        }
    }

    /// <summary>The bytes after the last intact record, if they lie in the last block and no intact record follows.</summary>
    private static byte[] UnreadableTailOf(string log, out long offset)
    {
        using var stream = new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, LogFormat.BlockBytes);

        // Every block begins with a record or a fragment, so the last one can be checked alone.
        var lastBlock = stream.Position = stream.Length / LogFormat.BlockBytes * LogFormat.BlockBytes;
        offset = stream.Position = LogDamage.Find(stream) is { WasSynced: false } damage ? lastBlock + damage.Offset : stream.Length;
        var tail = new byte[stream.Length - offset];
        stream.ReadExactly(tail);
        return tail;
    }

    /// <summary>Whether one of the first record's sectors still holds padding. The record was then never synced.</summary>
    private static bool IsTorn(ReadOnlySpan<byte> tail, long offset)
    {
        var recordBytes = Math.Min(tail.Length, LogFormat.HeaderBytes + LogFormat.PayloadLength(tail));
        for (var start = 0; start < recordBytes;)
        {
            var end = Math.Min(tail.Length, start + TornRecord.SectorBytes - (int)((offset + start) % TornRecord.SectorBytes));
            if (!tail[start..end].ContainsAnyExcept(Filler))
            {
                return true;
            }

            start = end;
        }

        return false;
    }

    private void Pad(ulong number, long length)
    {
        try
        {
            var name = Path.Combine(path, string.Create(CultureInfo.InvariantCulture, $"{number:D6}.log"));
            using var log = File.OpenHandle(name, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            RandomAccess.Write(log, Block.AsSpan(0, (int)_room), length);

            // RocksDB truncates a log when it closes it, which a flush may have done just before the padding was written.
            if (CurrentLog().Number != number)
            {
                RandomAccess.SetLength(log, length);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Padding only saves time. If the disk is full or failing, the next commit reports it.
        }
    }

    /// <summary>The current log's number and the length of its file; zeros on an error.</summary>
    private unsafe (ulong Number, long Length) CurrentLog()
    {
        byte* error = null;
        var log = rocksdb_get_current_wal_file(db, &error);
        if (TakeError(error) is not null)
        {
            return default;
        }

        var found = (rocksdb_wal_file_log_number(log), (long)rocksdb_wal_file_size_file_bytes(log));
        rocksdb_wal_file_destroy(log);
        return found;
    }
}
