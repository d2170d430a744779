namespace Coterie.Storage.Rocks;

/// <summary>
/// Tells a torn write at the end of a log from later corruption. A torn write leaves fewer bytes than the record's length, or ends in
/// zeros. One flipped bit can look like either, so anything that one bit flip explains counts as corruption.
/// </summary>
/// <remarks>
/// Used for manifests, whose last record may locate acknowledged writes: skipping it is safe only if it was never synced. A record that is
/// neither short nor zero-filled counts as corruption.
/// </remarks>
internal static class TornRecord
{
    /// <summary>The longest tail examined. Manifest records have a few hundred bytes; testing each bit takes milliseconds.</summary>
    private const int BytesMax = 16 * 1024;

    /// <summary>The unit that a disk writes atomically.</summary>
    private const int SectorBytes = 512;

    /// <param name="log">The log, as a seekable stream.</param>
    /// <param name="offset">The first byte that is not part of an intact record.</param>
    internal static bool IsAtEnd(Stream log, long offset)
    {
        if (log.Length - offset > BytesMax)
        {
            return false;
        }

        var rest = new byte[log.Length - offset];
        log.Position = offset;
        log.ReadExactly(rest);
        var isShort = rest.Length < LogFormat.HeaderBytes + LogFormat.PayloadLength(rest);
        var lastSector = Math.Max(0, ((log.Length - 1) / SectorBytes * SectorBytes) - offset);
        return (isShort || !rest.AsSpan((int)lastSector).ContainsAnyExcept((byte)0)) && !IsSoundBeforeOneFlip(rest);
    }

    private static bool IsSoundBeforeOneFlip(Span<byte> rest)
    {
        for (var bit = 0; bit < rest.Length * 8; bit++)
        {
            var mask = (byte)(1 << (bit % 8));
            rest[bit / 8] ^= mask;
            var isSound = LogFormat.RecordLength(rest) != 0;
            rest[bit / 8] ^= mask;
            if (isSound)
            {
                return true;
            }
        }

        return false;
    }
}
