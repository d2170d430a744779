using System.Runtime.CompilerServices;

namespace Coterie.Model.Tests.Golden;

/// <summary>
/// Golden files pin formats, usually as lines of a name and hex bytes. A missing file is written and the test fails, so that the author
/// reviews it. A difference means that the format has changed.
/// </summary>
internal static class GoldenFile
{
    public static void Check(string name, IEnumerable<string> lines)
    {
        var actual = string.Concat(lines.Select(line => line + "\n"));
        var path = PathOf(name);
        if (!File.Exists(path))
        {
            File.WriteAllText(path, actual);
            Assert.Fail($"{path} was not there; it has been written: look at it and run again.");
        }

        Assert.Equal(File.ReadAllText(path), actual);
    }

    /// <summary>Reads the lines that are not comments, split into words.</summary>
    public static IReadOnlyList<string[]> Read(string name) =>
        [.. File.ReadLines(PathOf(name)).Where(line => !line.StartsWith('#')).Select(line => line.Split(' '))];

    private static string PathOf(string name, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here) ?? "", name);
}
