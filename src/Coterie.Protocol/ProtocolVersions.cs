using System.Globalization;

namespace Coterie.Protocol;

/// <summary>
/// The supported native protocol versions. Drivers start with an unsupported version (most with 66, DSE v2) and downgrade based on the
/// error, so the error has Cassandra's exact text and its header carries the highest supported version.
/// </summary>
public static class ProtocolVersions
{
    public const byte ResponseBit = 0x80;

    public const byte V4 = 4;

    /// <summary>Adds checksummed segments, and notifies clients when a prepared statement's result columns change.</summary>
    public const byte V5 = 5;

    public const byte Maximum = V5;

    public static bool IsSupported(byte version) => version is >= V4 and <= Maximum;

    /// <summary>The version names, as listed in the SUPPORTED message.</summary>
    public static string[] Names() => ["4/v4", "5/v5"];

    public static string Refusal(byte version) => string.Create(
        CultureInfo.InvariantCulture,
        $"Invalid or unsupported protocol version ({version & ~ResponseBit}); supported versions are ({string.Join(", ", Names())})");

    /// <summary>The error text for a frame whose version differs from the one that its connection already uses.</summary>
    public static string MismatchMessage(byte version, byte chosen) => string.Create(
        CultureInfo.InvariantCulture,
        $"Invalid message version. Got {version}/v{version} but previous messages on this connection had version {chosen}/v{chosen}");
}
