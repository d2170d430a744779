using System.Runtime.CompilerServices;

namespace Coterie.Cli.Tests.Manual;

internal static class RepositoryFiles
{
    public static string PathOf(string file) => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(Here())!, "../../..", file));

    /// <summary>Returns the cells of each row in a page's tables, without the heads.</summary>
    public static List<string[]> TableRows(string page)
    {
        var lines = File.ReadAllLines(PathOf(page));
        return
        [
            .. lines.Where((line, i) => line.StartsWith("| ", StringComparison.Ordinal) && !IsRule(lines.ElementAtOrDefault(i + 1)))
                .Select(static line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)),
        ];
    }

    /// <summary>Returns the fields of each line in a file that separates them by <c>|</c>, without empty lines and comments.</summary>
    public static List<string[]> Records(string file) =>
    [
        .. File.ReadLines(PathOf(file))
            .Where(static line => line is [not '#', ..])
            .Select(static line => line.Split('|', StringSplitOptions.TrimEntries)),
    ];

    private static bool IsRule(string? line) => line?.StartsWith("|-", StringComparison.Ordinal) == true;

    private static string Here([CallerFilePath] string here = "") => here;
}
