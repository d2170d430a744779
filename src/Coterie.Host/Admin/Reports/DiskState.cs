using Coterie.Storage;

namespace Coterie.Host.Admin;

/// <summary>The values of <see cref="StatusReport.Disk"/>, from the earliest warning to the outage.</summary>
internal static class DiskState
{
    /// <summary>Less than a tenth of the disk is free. Nothing is discarded or refused yet.</summary>
    public const string Low = "running low";

    /// <summary>The disk is so nearly full that dropped tables are discarded at once.</summary>
    public const string NearlyFull = "nearly full";

    /// <summary>Writes are refused.</summary>
    public const string Full = "full";

    /// <summary>The free space above which a disk never counts as running low, however large it is.</summary>
    private const long AmpleBytes = 100L << 30;

    /// <summary>Returns null if the disk has room.</summary>
    public static string? Of(IStorageEngine engine) =>
        engine.IsFull ? Full : engine.IsRunningFull ? NearlyFull : IsLow(engine.FreeBytes, engine.DiskBytes) ? Low : null;

    public static bool IsLow(long? freeBytes, long? diskBytes) => freeBytes < diskBytes / 10 && freeBytes < AmpleBytes;
}
