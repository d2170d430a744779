using System.Text.RegularExpressions;

namespace Coterie.Answers;

/// <summary>One statement of an answer file, with its options and Apache Cassandra's answer.</summary>
/// <param name="Options">The options from the lines that start with <c>@</c>: see README.md.</param>
internal sealed partial record Exchange(string Statement, IReadOnlyDictionary<string, string> Options, IReadOnlyList<string> Answer)
{
    /// <summary>The option that marks a statement for which Coterie's answer still differs from Cassandra's.</summary>
    public const string Missing = "missing";

    /// <summary>Splits a file into blocks at blank lines. A block without a statement is a comment.</summary>
    public static string[] Blocks(string file) => EmptyLines().Split(File.ReadAllText(file).Trim('\n'));

    public static Exchange Parse(string block)
    {
        var lines = block.Split('\n');
        var end = Array.IndexOf(lines, "--");
        var asked = end < 0 ? lines : lines[..end];
        var options = asked.Where(static line => line.StartsWith('@'))
            .Select(static line => line[1..].Trim().Split(' ', 2))
            .ToDictionary(static parts => parts[0], static parts => parts.ElementAtOrDefault(1) ?? "", StringComparer.Ordinal);
        var statement = string.Join('\n', asked.Where(static line => !line.StartsWith('#') && !line.StartsWith('@'))).Trim();
        return new Exchange(statement, options, end < 0 ? [] : lines[(end + 1)..]);
    }

    public bool IsAnsweredAlike(IReadOnlyList<string> answer) => Compared(answer).SequenceEqual(Compared(Answer), StringComparer.Ordinal);

    /// <summary>Normalizes an answer for comparison. An empty page after a full last page is ignored.</summary>
    private List<string> Compared(IReadOnlyList<string> answer)
    {
        var lines = answer.ToList();
        while (lines.Count > 0 && lines[^1] == AnswerClient.NextPage)
        {
            lines.RemoveAt(lines.Count - 1);
        }

        if (Options.ContainsKey("shape"))
        {
            return [lines.Count == 0 ? "" : lines[0], $"{lines.Count} lines"];
        }

        return Options.ContainsKey("unordered") ? [.. lines.Take(1), .. lines.Skip(1).Order(StringComparer.Ordinal)] : lines;
    }

    [GeneratedRegex(@"\n[ \t]*\n")]
    private static partial Regex EmptyLines();
}
