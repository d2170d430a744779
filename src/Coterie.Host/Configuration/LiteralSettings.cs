using System.Text.RegularExpressions;

namespace Coterie.Host.Configuration;

/// <summary>
/// Checks the names and paths that a node takes literally. If one was written for a shell or a template, the node would start without
/// an error, in the wrong place or under a name that cannot be changed later.
/// </summary>
/// <remarks>A mistake is refused only where nothing can depend on it yet. Otherwise it gets a remark.</remarks>
internal static partial class LiteralSettings
{
    private const string DirectoryKey = "DataDirectory";
    private const string BackupKey = "Backup:To";

    /// <summary>Call it before <see cref="MachineSettings"/> rewrites the settings, so that a machine's nodes are judged alike.</summary>
    public static void Check(SettingReader settings, IReadOnlyDictionary<string, Setting> all)
    {
        if (Text(DirectoryKey) is not { } directory)
        {
            return;
        }

        var hasRun = Enumerable.Range(1, MachineSettings.NodesMax)
            .Any(number => Directory.Exists(Path.Combine(MachineSettings.DirectoryOf(directory, number), NodeFiles.Store)));

        // A node that joins must repeat its cluster's values, however they came about.
        var mayRepeat = (Text(HostOptionsReader.JoinKey) ?? Text($"{HostOptionsReader.JoinKey}:0")) is not null;
        foreach (var key in new[] { "ClusterName", "Datacenter", "Rack", BackupKey })
        {
            if (Text(key) is { } value && (key == BackupKey ? BackupMistake(value) : Mistake(value)) is { } mistake)
            {
                var isRefused = !hasRun && !mayRepeat;
                Tell(key, isRefused ? $"{mistake}. If a cluster already has this value, give this node Join" : mistake, isRefused);
            }
        }

        if (Text("Audit:File") is { } audit && PathMistake(audit) is { } ofAudit)
        {
            Tell("Audit:File", ofAudit, isRefused: !hasRun);
        }

        if (PathMistake(directory) is { } ofDirectory)
        {
            var kept = $"{ofDirectory}. The data is in {Path.GetFullPath(directory)}";
            Tell(DirectoryKey, hasRun ? kept : ofDirectory, isRefused: !hasRun);
        }
        else if (!Path.IsPathFullyQualified(directory))
        {
            // Started from another folder, the node would be empty, and could form a new cluster.
            var effect = hasRun ? "a start from another folder would be refused" : "there is no data, so give the full path";
            var problem = $"is relative to the working directory. Here it means {Path.GetFullPath(directory)}; {effect}";
            Tell(DirectoryKey, problem, isRefused: !hasRun);
        }

        // Missing and malformed values are reported where they are read.
        string? Text(string key) =>
            all.TryGetValue(key, out var one) && one.Value.Trim() is { Length: > 0 } text && !text.Any(char.IsControl) ? text : null;

        void Tell(string key, string problem, bool isRefused)
        {
            if (isRefused)
            {
                settings.Report(key, problem);
            }
            else
            {
                settings.Remark(key, problem);
            }
        }
    }

    /// <summary>Only a directory is checked. A bucket's address has its own checks, which do not quote a secret in it.</summary>
    private static string? BackupMistake(string to) => Path.IsPathFullyQualified(to) ? PathMistake(to) : null;

    private static string? PathMistake(string path)
    {
        // Leave out the folders that exist, whose names are as they are.
        var existing = Path.IsPathFullyQualified(path) ? path : null;
        while (existing is not null && !Directory.Exists(existing))
        {
            existing = Path.GetDirectoryName(existing);
        }

        return path.StartsWith('~') ? "begins with ~, which is not replaced by a home directory: give the full path"
            : Url().IsMatch(path) ? "is a URL: give the path of a local directory"
            : !OperatingSystem.IsWindows() && WindowsPath().IsMatch(path) ? "is a path for Windows"
            : Mistake(path[(existing?.Length ?? 0)..]);
    }

    private static string? Mistake(string value) =>
        value is ['"', .., '"'] or ['\'', .., '\''] ? "is in quotes, which would be part of it"
        : Variable().Match(value) is { Success: true } variable ? $"has the variable {variable.Value}, which nothing has replaced"
        : value.AsSpan().ContainsAny('\u200B', '\uFEFF', '\u2060') ? "has an invisible character"
        : null;

    /// <summary>Matches the variables of shells, Kubernetes, templates and Windows.</summary>
    [GeneratedRegex(@"\$\{[^}]+\}|\$\(\w+\)|\{\{.*?\}\}|(?<!\w)\$[A-Za-z_]\w*|(?<!\w)%[A-Za-z_]{3,}%")]
    private static partial Regex Variable();

    [GeneratedRegex("^[A-Za-z][A-Za-z0-9]+://")]
    private static partial Regex Url();

    [GeneratedRegex(@"^[A-Za-z]:[\\/]")]
    private static partial Regex WindowsPath();
}
