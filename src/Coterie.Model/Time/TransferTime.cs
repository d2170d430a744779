namespace Coterie.Model.Time;

/// <summary>The extra time that a large write gets for the disk and the network, before anyone gives up on it or takes it over.</summary>
public static class TransferTime
{
    private static readonly TimeSpan PerMegabyte = TimeSpan.FromMilliseconds(500);

    /// <summary>Zero below a megabyte.</summary>
    public static TimeSpan Of(long bytes) => PerMegabyte * (bytes >> 20);
}
