using System.Collections;

namespace Coterie.Host.Configuration;

/// <summary>A setting's value and its source, so that an error can name the file or variable to fix.</summary>
internal readonly record struct Setting(string Value, string Source);

/// <summary>
/// The usual .NET sources, flattened to <c>Section:Key</c>: a JSON file, then environment variables (<c>COTERIE__Section__Key</c>), then the
/// command line (<c>--Section:Key=Value</c>); later ones win.
/// </summary>
internal sealed class SettingSources
{
    private const string Product = "COTERIE";
    private const string EnvironmentPrefix = Product + "__";

    /// <summary>Standard OpenTelemetry variables and their equivalent configuration keys.</summary>
    private static readonly (string Variable, string Key)[] TelemetryVariables =
        [("OTEL_EXPORTER_OTLP_ENDPOINT", "Telemetry:Endpoint"), ("OTEL_EXPORTER_OTLP_PROTOCOL", "Telemetry:Protocol")];

    private readonly List<string> _problems;

    /// <summary>The variables that begin with the product's name, but not with the prefix of settings.</summary>
    private readonly SortedDictionary<string, string> _otherVariables = new(StringComparer.Ordinal);

    public SettingSources(List<string> problems) => _problems = problems;

    public SortedDictionary<string, Setting> All { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The OTLP headers. They may be secrets, so they are kept out of <see cref="All"/>, whose values are displayed.</summary>
    public string? TelemetryHeaders { get; private set; }

    /// <summary>Adds the OpenTelemetry variables. Call this first, so that the node's own settings override these machine-wide variables.</summary>
    public void AddTelemetryEnvironment(IDictionary variables)
    {
        foreach (var (variable, key) in TelemetryVariables)
        {
            if (variables[variable] is string { Length: > 0 } value)
            {
                All[key] = new Setting(value, $"environment variable {variable}");
            }
        }

        TelemetryHeaders = variables["OTEL_EXPORTER_OTLP_HEADERS"] as string;
    }

    public void AddJsonFile(string path)
    {
        try
        {
            foreach (var (key, value) in SettingFile.Read(path))
            {
                if (value is not null)
                {
                    All[key] = new Setting(value, path);
                }
            }
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            _problems.Add($"{path}: there is no such file");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            _problems.Add($"{path}: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    public void AddEnvironment(IDictionary variables)
    {
        foreach (DictionaryEntry entry in variables)
        {
            if (entry is not { Key: string name, Value: string value })
            {
                continue;
            }

            if (name.StartsWith(EnvironmentPrefix, StringComparison.OrdinalIgnoreCase))
            {
                var key = name[EnvironmentPrefix.Length..].Replace("__", ":", StringComparison.Ordinal);
                All[key] = new Setting(value, $"environment variable {name}");
            }
            else if (name.StartsWith(Product, StringComparison.OrdinalIgnoreCase))
            {
                _otherVariables[name] = value;
            }
        }
    }

    /// <summary>Describes variables that were meant as settings. Others are allowed, since Kubernetes sets some for services.</summary>
    public IEnumerable<string> MisspeltVariables(IEnumerable<string> keys) =>
        from variable in _otherVariables
        join key in keys on LettersOf(variable.Key[Product.Length..]) equals LettersOf(key)
        where All.GetValueOrDefault(key).Value != variable.Value
        select $"environment variable {variable.Key}: it is not read; "
            + $"did you mean {EnvironmentPrefix}{key.Replace(":", "__", StringComparison.Ordinal)}, with two underscores?";

    public void AddCommandLine(IEnumerable<string> arguments)
    {
        foreach (var argument in arguments)
        {
            var equals = argument.IndexOf('=', StringComparison.Ordinal);
            if (!argument.StartsWith("--", StringComparison.Ordinal) || equals < 3)
            {
                _problems.Add($"command line: '{argument}' is not of the form --Key=Value");
                continue;
            }

            All[argument[2..equals]] = new Setting(argument[(equals + 1)..], "command line");
        }
    }

    private static string LettersOf(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();
}
