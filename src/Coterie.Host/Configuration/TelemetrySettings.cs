using System.Collections.Immutable;
using Coterie.Host.Telemetry;

namespace Coterie.Host.Configuration;

/// <summary>Reads the <c>Telemetry</c> keys, which default to the standard OpenTelemetry environment variables.</summary>
internal static class TelemetrySettings
{
    private const string Grpc = "grpc";
    private const string Http = "http/protobuf";
    private const int GrpcPort = 4317;

    /// <param name="headers">The OTLP headers from the environment. They may be secrets, so errors never quote them.</param>
    /// <returns>Null if no telemetry is exported.</returns>
    public static TelemetryOptions? Read(SettingReader settings, string? headers)
    {
        var endpoint = settings.Text("Telemetry:Endpoint", "");
        var protocol = settings.Text("Telemetry:Protocol", "");
        var headersFile = settings.Text("Telemetry:HeadersFile", "");
        var interval = settings.Length("Telemetry:Interval", TimeSpan.FromMinutes(1), TimeSpan.Zero, TimeSpan.FromHours(1));
        var traces = settings.Number("Telemetry:TracesPerSecond", 1, 0, 1_000);
        if (endpoint.Length == 0)
        {
            return null;
        }

        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var uri) || (uri.Scheme != Uri.UriSchemeHttp && uri.Scheme != Uri.UriSchemeHttps))
        {
            settings.Report("Telemetry:Endpoint", "is not an http or https URL, as in http://127.0.0.1:4317");
            return null;
        }

        if (protocol is not ("" or Grpc or Http))
        {
            settings.Report("Telemetry:Protocol", $"is neither {Grpc} nor {Http}");
        }

        return new TelemetryOptions
        {
            Endpoint = uri,
            IsGrpc = protocol.Length > 0 ? protocol == Grpc : uri.Port == GrpcPort,
            Headers = headersFile.Length > 0 ? ReadFile(settings, headersFile) : Parse(settings, "OTEL_EXPORTER_OTLP_HEADERS", headers ?? ""),
            Interval = interval,
            TracesPerSecond = traces,
        };
    }

    private static ImmutableArray<KeyValuePair<string, string>> ReadFile(SettingReader settings, string file)
    {
        try
        {
            return Parse(settings, "Telemetry:HeadersFile", File.ReadAllText(file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            settings.Report("Telemetry:HeadersFile", $"cannot be read: {e.Message}");
            return [];
        }
    }

    /// <param name="text">URL-encoded <c>name=value</c> pairs, separated by commas or newlines, as in OTEL_EXPORTER_OTLP_HEADERS.</param>
    private static ImmutableArray<KeyValuePair<string, string>> Parse(SettingReader settings, string key, string text)
    {
        using var request = new HttpRequestMessage();
        var pairs = text.Split([',', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        for (var i = 0; i < pairs.Length; i++)
        {
            var (name, value) = pairs[i].IndexOf('=', StringComparison.Ordinal) is > 0 and var at ? (pairs[i][..at].TrimEnd(), pairs[i][(at + 1)..].TrimStart()) : ("", "");
            try
            {
                request.Headers.Add(name, Uri.UnescapeDataString(value));
            }
            catch (Exception e) when (e is ArgumentException or FormatException or InvalidOperationException)
            {
                settings.Report(key, $"has an invalid header (expected name=value) at position {i + 1}");
            }
        }

        return [.. request.Headers.NonValidated.Select(header => KeyValuePair.Create(header.Key, header.Value.ToString()))];
    }
}
