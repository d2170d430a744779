using System.IO.Enumeration;

namespace Coterie.Cli.Cql.Copy;

/// <summary>Finds the files of a COPY FROM: paths with commas between them, which may have the wildcards <c>*</c> and <c>?</c>.</summary>
internal static class FilePatterns
{
    /// <summary>Returns the files in the order of the list, and a pattern's matches in the order of their names.</summary>
    /// <exception cref="IOException">A path or a pattern matches no file.</exception>
    public static List<string> Find(string list)
    {
        var patterns = File.Exists(FilePath.Expand(list)) ? [list] : list.Split(',', StringSplitOptions.TrimEntries);
        return [.. patterns.Select(FilePath.Expand).SelectMany(FilesOf)];
    }

    private static List<string> FilesOf(string pattern) =>
        Matches(pattern).Where(File.Exists).Order(StringComparer.Ordinal).ToList() is { Count: > 0 } files
            ? files
            : throw new FileNotFoundException($"Could not find file '{Path.Combine(Environment.CurrentDirectory, pattern)}'.");

    private static IEnumerable<string> Matches(string pattern)
    {
        if (!pattern.AsSpan().ContainsAny('*', '?') || Path.Exists(pattern))
        {
            return [pattern];
        }

        var name = Path.GetFileName(pattern);
        return Matches(Path.GetDirectoryName(pattern) ?? "")
            .SelectMany(parent => NamesIn(parent.Length == 0 ? "." : parent, name).Select(found => Path.Combine(parent, found)));
    }

    private static IEnumerable<string> NamesIn(string directory, string pattern) => Directory.Exists(directory)
        ? new DirectoryInfo(directory).EnumerateFileSystemInfos().Select(static entry => entry.Name).Where(name => IsMatch(pattern, name))
        : [];

    /// <summary>
    /// Whether a file name matches a pattern. Hidden files, and the files with the refused rows of an earlier import, match only a pattern
    /// that asks for them explicitly.
    /// </summary>
    private static bool IsMatch(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: OperatingSystem.IsWindows())
        && (!name.StartsWith('.') || pattern.StartsWith('.'))
        && (!FileSystemName.MatchesSimpleExpression("*.refused*.csv", name) || pattern.Contains("refused", StringComparison.Ordinal));
}
