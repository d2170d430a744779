using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using Coterie.Host.Network;

namespace Coterie.Host.Configuration;

/// <summary>
/// Reads typed settings by key and collects their errors, one line each. A key that is never read is also an error, so call
/// <see cref="ReportUnknown"/> last.
/// </summary>
/// <param name="lookUp">Resolves a host name to its addresses.</param>
internal sealed class SettingReader(IReadOnlyDictionary<string, Setting> settings, List<string> problems, Func<string, IEnumerable<IPAddress>> lookUp)
{
    private readonly SortedSet<string> _known = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Warnings about settings that are probably unintended but do not prevent startup.</summary>
    public List<string> Doubts { get; } = [];

    /// <summary>Warnings about settings that a working node may have to keep.</summary>
    public List<string> Remarks { get; } = [];

    /// <summary>Those problems that may end once a name resolves.</summary>
    public List<string> Unresolved { get; } = [];

    /// <summary>The keys that have been asked for.</summary>
    public IEnumerable<string> Known => _known;

    public string? RequiredText(string key)
    {
        var text = Text(key, "");
        if (text.Length == 0 && !settings.ContainsKey(key))
        {
            problems.Add($"{key} is missing");
        }

        return text.Length == 0 ? null : text;
    }

    public string Text(string key, string otherwise)
    {
        if (!Find(key, out var setting))
        {
            return otherwise;
        }

        if (string.IsNullOrWhiteSpace(setting.Value))
        {
            Report(key, setting, "is empty");
            return otherwise;
        }

        if (setting.Value.Any(char.IsControl) || setting.Value.Length > 4096)
        {
            Report(key, setting, "contains control characters or is too long");
            return otherwise;
        }

        return setting.Value.Trim();
    }

    public bool Boolean(string key, bool otherwise)
    {
        if (!Find(key, out var setting))
        {
            return otherwise;
        }

        if (bool.TryParse(setting.Value, out var value))
        {
            return value;
        }

        Report(key, setting, "is not true or false");
        return otherwise;
    }

    public TEnum Choice<TEnum>(string key, TEnum otherwise)
        where TEnum : struct, Enum
    {
        if (!Find(key, out var setting))
        {
            return otherwise;
        }

        if (Enum.TryParse<TEnum>(setting.Value, ignoreCase: true, out var value) && !int.TryParse(setting.Value, out _))
        {
            return value;
        }

        Report(key, setting, $"is not one of {string.Join(", ", Enum.GetNames<TEnum>())}");
        return otherwise;
    }

    public int Number(string key, int otherwise, int least, int most)
    {
        if (!Find(key, out var setting))
        {
            return otherwise;
        }

        if (!int.TryParse(setting.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
        {
            Report(key, setting, string.Create(CultureInfo.InvariantCulture, $"is not a whole number, as in {otherwise}"));
            return otherwise;
        }

        if (value < least || value > most)
        {
            Report(key, setting, string.Create(CultureInfo.InvariantCulture, $"is not between {least} and {most}"));
            return otherwise;
        }

        return value;
    }

    public TimeSpan Length(string key, TimeSpan otherwise, TimeSpan least, TimeSpan most)
    {
        if (!Find(key, out var setting))
        {
            return otherwise;
        }

        if (!Duration.TryParse(setting.Value, out var value))
        {
            Report(key, setting, $"is not a number with a unit of time ({Duration.UnitsText}), as in {Duration.Format(otherwise)}");
            return otherwise;
        }

        if (value < least || value > most)
        {
            Report(key, setting, $"is not between {Duration.Format(least)} and {Duration.Format(most)}");
            return otherwise;
        }

        return value;
    }

    public long Bytes(string key, long otherwise, long least, long most)
    {
        if (!Find(key, out var setting))
        {
            return otherwise;
        }

        if (!ByteSize.TryParse(setting.Value, out var value))
        {
            Report(key, setting, $"is not a number with a unit of size ({ByteSize.UnitsText}), as in {ByteSize.Format(otherwise)}");
            return otherwise;
        }

        if (value < least || value > most)
        {
            Report(key, setting, $"is not between {ByteSize.Format(least)} and {ByteSize.Format(most)}");
            return otherwise;
        }

        return value;
    }

    public IPEndPoint? RequiredAddress(string key)
    {
        if (!Find(key, out var setting))
        {
            problems.Add($"{key} is missing");
            return null;
        }

        return Address(key, setting);
    }

    /// <summary>Reads an optional address. Returns null if it is absent or invalid.</summary>
    public IPEndPoint? Address(string key) => Find(key, out var setting) ? Address(key, setting) : null;

    public ImmutableArray<AddressName> Addresses(string key, bool isRequired)
    {
        var found = Items(key);
        if (found.Count == 0 && isRequired)
        {
            problems.Add($"{key} is missing");
        }
        else if (found.Count > Limits.NodesMax)
        {
            problems.Add($"{key} names {found.Count} nodes; at most {Limits.NodesMax} are allowed");
        }

        return [.. found.Select(item => Name(item.Key, item.Setting)).OfType<AddressName>()];
    }

    /// <param name="parse">Returns an item in its normal form, or null if it is invalid.</param>
    /// <param name="problem">Describes an invalid item.</param>
    public IReadOnlyList<string> Texts(string key, Func<string, string?> parse, string problem)
    {
        return Items(key).Select(Parsed).OfType<string>().ToArray();

        string? Parsed((string Key, Setting Setting) item)
        {
            var text = parse(item.Setting.Value);
            if (text is null)
            {
                Report(item.Key, item.Setting, problem);
            }

            return text;
        }
    }

    public void Report(string key, string problem) => problems.Add(Line(key, problem));

    /// <summary>Adds the last problem to <see cref="Unresolved"/>.</summary>
    public void BlameLastOnLookUp() => Unresolved.Add(problems[^1]);

    /// <summary>Reports a problem without quoting the value, which may contain a secret.</summary>
    public void ReportUnquoted(string key, string problem) => problems.Add($"{settings[key].Source}: {key} {problem}");

    /// <summary>Records a warning about a setting that may be valid in some setups, or may become valid while the node runs.</summary>
    public void Doubt(string key, string problem) => Doubts.Add(Line(key, problem));

    public void Remark(string key, string problem) => Remarks.Add(Line(key, problem));

    public bool IsGiven(string key) => settings.ContainsKey(key);

    public void ReportUnknown()
    {
        foreach (var (key, setting) in settings)
        {
            if (_known.Contains(key) || (setting.Value.Length == 0 && _known.Any(known => known.StartsWith(key + ":", StringComparison.OrdinalIgnoreCase))))
            {
                continue;
            }

            var near = Spelling.Nearest(key, _known);
            problems.Add($"{setting.Source}: {key} is not a known key{(near is null ? "" : $"; did you mean {near}?")}");
        }
    }

    /// <summary>Reads a JSON list or a comma-separated string, the form used in the environment and on the command line.</summary>
    private List<(string Key, Setting Setting)> Items(string key)
    {
        var found = new List<(string Key, Setting Setting)>();
        if (Find(key, out var whole) && whole.Value.Length > 0)
        {
            found.AddRange(whole.Value.Split(',', StringSplitOptions.TrimEntries).Select(part => (key, whole with { Value = part })));
            KnowList(key, _ => { });
        }
        else
        {
            KnowList(key, item => found.Add(item));
        }

        return found;
    }

    private void KnowList(string key, Action<(string Key, Setting Setting)> visit)
    {
        for (var i = 0; ; i++)
        {
            var item = string.Create(CultureInfo.InvariantCulture, $"{key}:{i}");
            if (!settings.TryGetValue(item, out var setting))
            {
                return;
            }

            _known.Add(item);
            visit((item, setting));
        }
    }

    private IPEndPoint? Address(string key, Setting setting)
    {
        if (Name(key, setting) is not { } name)
        {
            return null;
        }

        var address = name.Resolve(lookUp)?.Supported();
        if (address is null)
        {
            Report(key, setting, "does not resolve: no address is known for that name");
            BlameLastOnLookUp();
        }

        return address;
    }

    private AddressName? Name(string key, Setting setting)
    {
        var name = AddressName.Parse(setting.Value);
        if (name is null)
        {
            Report(key, setting, "is not an IP address or a host name with a port, as in 127.0.0.1:9042");
        }

        return name;
    }

    private bool Find(string key, out Setting setting)
    {
        _known.Add(key);
        return settings.TryGetValue(key, out setting);
    }

    private void Report(string key, Setting setting, string problem) => problems.Add(Line(key, setting, problem));

    private string Line(string key, string problem) => settings.TryGetValue(key, out var setting) ? Line(key, setting, problem) : $"{key} {problem}";

    private static string Line(string key, Setting setting, string problem) => $"{setting.Source}: {key} '{setting.Value}' {problem}";
}
