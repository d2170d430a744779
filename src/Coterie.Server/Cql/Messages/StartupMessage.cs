using Coterie.Protocol;

namespace Coterie.Server.Cql.Messages;

/// <summary>STARTUP (native protocol v4 §4.1.1), a [string map]. Unknown options only show in <c>system_views.clients</c>.</summary>
/// <param name="Options">The options that are short enough to keep for the connection's lifetime.</param>
internal sealed record StartupMessage(string? CqlVersion, string? Compression, IReadOnlyDictionary<string, string> Options)
{
    private const int OptionsKeptMax = 32;
    private const int OptionCharactersKeptMax = 1_024;

    /// <summary>Whether the requested CQL version is accepted: 3 or later, as in Cassandra.</summary>
    public bool IsCqlVersionKnown => Version.TryParse(CqlVersion?.Split('-')[0], out var version) && version.Major >= 3;

    /// <exception cref="MalformedDataException">The map is malformed.</exception>
    public static StartupMessage Read(ref BodyReader reader)
    {
        string? cqlVersion = null, compression = null;
        var options = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var count = reader.ReadCount(bytesEach: 4);
        for (var i = 0; i < count; i++)
        {
            var key = reader.ReadString();
            var value = reader.ReadString();
            cqlVersion = key == "CQL_VERSION" ? value : cqlVersion;
            compression = key == "COMPRESSION" ? value : compression;
            if (options.Count < OptionsKeptMax && key.Length + value.Length <= OptionCharactersKeptMax)
            {
                options[key] = value;
            }
        }

        return new StartupMessage(cqlVersion, compression, options);
    }
}
