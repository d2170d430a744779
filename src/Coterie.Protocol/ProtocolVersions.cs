using System.Globalization;

namespace Coterie.Protocol;

/// <summary>
/// Which versions of the native protocol are spoken. Drivers begin with a version that does not exist here (most with 66, DSE's second)
/// and step down by what the refusal says, so its text is Cassandra's own and its header carries the highest version spoken.
/// </summary>
public static class ProtocolVersions
{
    public const byte ResponseBit = 0x80;

    public const byte V4 = 4;

    /// <summary>Messages in segments with checksums; clients are told when the columns of a prepared statement have changed.</summary>
    public const byte V5 = 5;

    public const byte Maximum = V5;

    public static bool IsSpoken(byte version) => version is >= V4 and <= Maximum;

    /// <summary>As SUPPORTED lists them.</summary>
    public static string[] Names() => ["4/v4", "5/v5"];

    public static string Refusal(byte version) => string.Create(
        CultureInfo.InvariantCulture,
        $"Invalid or unsupported protocol version ({version & ~ResponseBit}); supported versions are ({string.Join(", ", Names())})");

    /// <summary>The version of a connection is chosen once.</summary>
    public static string Change(byte version, byte chosen) => string.Create(
        CultureInfo.InvariantCulture,
        $"Invalid message version. Got {version}/v{version} but previous messages on this connection had version {chosen}/v{chosen}");
}
