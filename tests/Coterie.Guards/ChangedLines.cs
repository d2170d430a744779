using System.Globalization;
using System.Text.RegularExpressions;

namespace Coterie.Guards;

/// <summary>The lines that a diff adds or changes, by their numbers in the new files.</summary>
internal sealed partial class ChangedLines
{
    private const string NewFile = "+++ b/";

    private readonly HashSet<(string File, int Line)> _lines = [];

    /// <param name="diff">A unified diff without lines of context.</param>
    public ChangedLines(string diff)
    {
        var file = "";
        foreach (var line in diff.Split('\n'))
        {
            if (line.StartsWith(NewFile, StringComparison.Ordinal))
            {
                file = line[NewFile.Length..];
            }
            else if (Hunk().Match(line) is { Success: true, Groups: [_, var first, var count] })
            {
                _lines.UnionWith(Enumerable.Range(Number(first), count.Success ? Number(count) : 1).Select(number => (file, number)));
            }
        }

        static int Number(Group digits) => int.Parse(digits.Value, CultureInfo.InvariantCulture);
    }

    /// <summary>Whether the branch's condition begins on one of these lines.</summary>
    public bool Contain(Branch branch) => _lines.Contains((branch.File, branch.Line));

    [GeneratedRegex(@"^@@ \S+ \+(\d+)(?:,(\d+))? @@")]
    private static partial Regex Hunk();
}
