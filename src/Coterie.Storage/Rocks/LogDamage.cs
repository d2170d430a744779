namespace Coterie.Storage.Rocks;

/// <summary>The position at which a log becomes unreadable, and whether the unreadable bytes had been synced.</summary>
/// <remarks>
/// RocksDB treats a record whose length points past the end of the file as a torn write, and drops it and everything after it. A flipped
/// bit in a length in the last 32 KiB looks the same, and would silently lose acknowledged writes (measured: 123 of 1,000). The single
/// writer starts a batch only after the previous one is synced, so an intact record start after the damage proves that the damaged bytes
/// had been synced.
/// </remarks>
/// <param name="Offset">The first byte that is not part of an intact record.</param>
/// <param name="WasSynced">True if an intact record follows. If not, it is the tail, which may be unacknowledged.</param>
internal readonly record struct LogDamage(long Offset, bool WasSynced)
{
    /// <summary>Reads a log from its beginning. Null if every byte belongs to an intact record.</summary>
    internal static LogDamage? Find(Stream log)
    {
        var buffer = new byte[LogFormat.BlockBytes];
        long? damage = null;
        for (long start = 0; ; start += LogFormat.BlockBytes)
        {
            var block = buffer.AsSpan(0, log.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
            var from = 0;
            if (damage is null && FirstDamage(block) is { } offset)
            {
                damage = start + offset;
                from = offset + 1;
            }

            if (damage is not null && HasStart(block[from..]))
            {
                return new LogDamage(damage.Value, WasSynced: true);
            }

            if (block.Length < LogFormat.BlockBytes)
            {
                return damage is null ? null : new LogDamage(damage.Value, WasSynced: false);
            }
        }
    }

    private static int? FirstDamage(ReadOnlySpan<byte> block)
    {
        var position = 0;

        // At the end of a full block, a remainder shorter than a header is padding.
        while (position < block.Length && (block.Length < LogFormat.BlockBytes || position <= LogFormat.BlockBytes - LogFormat.HeaderBytes))
        {
            var length = LogFormat.RecordLength(block[position..]);
            if (length == 0)
            {
                return position;
            }

            position += length;
        }

        return null;
    }

    private static bool HasStart(ReadOnlySpan<byte> rest)
    {
        while (rest.Length >= LogFormat.HeaderBytes)
        {
            if (LogFormat.IsStart(rest))
            {
                return true;
            }

            rest = rest[1..];
        }

        return false;
    }
}
