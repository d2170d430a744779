using System.Net;

namespace Coterie.Clients.Nodes;

/// <summary>Reads and applies <see cref="CoterieClientOptions.AddressMap"/>.</summary>
internal static class AddressTranslation
{
    private const string Others = "*";

    /// <summary>Reads pairs of the form FROM=TO, separated by commas.</summary>
    public static Dictionary<string, string> Parse(string text) => Normalized(
        from pair in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        select pair.Split('=', StringSplitOptions.TrimEntries) is [var key, var value]
            ? KeyValuePair.Create(key, value)
            : throw new FormatException($"'{pair}' is not of the form FROM=TO."));

    /// <summary>Returns a copy whose keys are spelled as <see cref="Find"/> looks them up.</summary>
    /// <exception cref="ArgumentException">An entry is invalid, or two have the same key.</exception>
    public static Dictionary<string, string> Normalized(IEnumerable<KeyValuePair<string, string>> map) =>
        map.ToDictionary(static entry => Key(entry.Key), static entry => Target(entry.Value), StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the target of the most specific entry for a node, or null if there is none.</summary>
    public static string? Find(IDictionary<string, string> map, IPEndPoint advertised, string? host) =>
        new[] { advertised.ToString(), advertised.Address.ToString(), host, Others }.OfType<string>()
            .Where(map.ContainsKey).Select(key => map[key]).FirstOrDefault();

    private static string Key(string key) =>
        IPEndPoint.TryParse(key, out var address) ? (address.Port == 0 ? address.Address.ToString() : address.ToString())
        : key == Others || IsName(key) ? key
        : throw new ArgumentException($"'{key}' in the address map is not an IP address, a host name without a port, or {Others}.");

    /// <summary>
    /// Checks an entry's target, and returns it. A bare number is refused: it is meant as a port, but would parse as an IPv4 address.
    /// </summary>
    private static string Target(string? target) =>
        target is not null && !target.All(char.IsAsciiDigit)
        && (IPEndPoint.TryParse(target, out _) || IsName(ClientEnvironment.Split(target, 0).Host))
            ? target
            : throw new ArgumentException($"'{target}' in the address map is not of the form HOST or HOST:PORT.");

    private static bool IsName(string host) => Uri.CheckHostName(host) == UriHostNameType.Dns;
}
