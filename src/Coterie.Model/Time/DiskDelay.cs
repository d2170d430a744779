namespace Coterie.Model.Time;

/// <summary>
/// How long a disk's operations currently take. Both figures are at least as long as the running operation has taken so far.
/// </summary>
/// <param name="Sustained">The shorter of the last two operations, so one slow operation counts only while it lasts.</param>
/// <param name="Peak">The longer of them.</param>
public readonly record struct DiskDelay(TimeSpan Sustained, TimeSpan Peak)
{
    public static DiskDelay Max(DiskDelay left, DiskDelay right) =>
        new(left.Sustained > right.Sustained ? left.Sustained : right.Sustained, left.Peak > right.Peak ? left.Peak : right.Peak);
}
