namespace Coterie.Model.Time;

/// <summary>The extra time that a large write gets for the disk and the network, before anyone gives up on it or takes it over.</summary>
public static class TransferTime
{
    private const int NarrowLinkBytesPerSecond = 50_000;

    private static readonly TimeSpan PerMegabyte = TimeSpan.FromMilliseconds(500);

    /// <summary>Zero below a megabyte.</summary>
    public static TimeSpan Of(long bytes) => PerMegabyte * (bytes >> 20);

    /// <summary>
    /// The extra time, in whole seconds, for a message that is sent again until it arrives. The receiver drops one that arrives after its
    /// timeout, so with too little time it would occupy the link for ever.
    /// </summary>
    public static TimeSpan OnNarrowLink(long bytes) => TimeSpan.FromSeconds(bytes / NarrowLinkBytesPerSecond);
}
