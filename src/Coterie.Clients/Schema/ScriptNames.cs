using System.Text.RegularExpressions;

namespace Coterie.Clients.Schema;

/// <summary>Recognizes the conventions of other migration tools in the names of a history's scripts.</summary>
internal sealed partial class ScriptNames(IReadOnlyList<string> names)
{
    private static readonly string[] ForwardWords = ["UP", "DO"];
    private static readonly string[] UndoWords = ["DOWN", "UNDO", "ROLLBACK", "REVERT"];

    private readonly HashSet<string> _steps = new(names.SelectMany(StepsOf), StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Whether the name is that of an undo script for one of the history's scripts. The undo script need not be in the history itself.
    /// </summary>
    public bool IsUndo(string name) => StepsUndoneBy(name).Any(_steps.Contains);

    /// <summary>Whether a name may be that of an undo script, with or without the script that it undoes.</summary>
    public static bool LooksLikeUndo(string name)
    {
        var words = WordsOf(CamelHump().Replace(name, "_"));
        return FlywayStepOf(name, kind: "U") is not null
            || (words.Intersect([.. UndoWords, "DOWNGRADE", "REVERSE"]).Any() && !words.Intersect(ForwardWords).Any()
                && FlywayStepOf(name, kind: "V") is null);
    }

    /// <summary>
    /// Returns a warning if a file's name suggests that it runs at another point than its author expects; otherwise null.
    /// </summary>
    /// <param name="previous">The name of the script that runs before it, if any.</param>
    public static string? Surprise(string name, string? previous)
    {
        if (previous is null || !IsFile(previous) || !IsFile(name))
        {
            return null;
        }

        var (own, other) = (Numbered().Match(name), Numbered().Match(previous));
        return !own.Success || !other.Success || own.Groups["prefix"].Value != other.Groups["prefix"].Value
            ? $"it follows {previous} by the alphabet, not by a number"
            : VersionOf(own) == VersionOf(other) ? $"it has the same number as {previous}, and follows it by the alphabet"
            : null;
    }

    private static bool IsFile(string name) => name.EndsWith(".cql", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the steps that the name may reverse; none if it does not look like an undo script's. A <i>step</i> is what a script and its
    /// undo script have in common: the words of the name without the direction, or the version for Flyway and golang-migrate.
    /// </summary>
    private static IEnumerable<string> StepsUndoneBy(string name) =>
        WithoutOneOf(UndoWords, name).Append(FlywayStepOf(name, kind: "U")).Append(VersionStepOf(name, "down")).OfType<string>();

    private static IEnumerable<string> StepsOf(string name) => WithoutOneOf(ForwardWords, name)
        .Append(string.Join(' ', WordsOf(name))).Append(FlywayStepOf(name, kind: "V")).Append(VersionStepOf(name, "up"))
        .OfType<string>();

    /// <summary>For each of these words in a file's name, returns the name's other words.</summary>
    private static IEnumerable<string> WithoutOneOf(string[] directions, string name)
    {
        var words = WordsOf(name);
        return from word in words.Index()
               where IsFile(name) && directions.Contains(word.Item)
               select string.Join(' ', words.Where((_, at) => at != word.Index));
    }

    private static string[] WordsOf(string name) =>
        (IsFile(name) ? name[..^".cql".Length] : name).ToUpperInvariant().Split(['.', '_', '-', ' ', '/', '\\']);

    private static string? VersionStepOf(string name, string direction) =>
        IsFile(name) && WordsOf(name)[^1].Equals(direction, StringComparison.OrdinalIgnoreCase)
        && Numbered().Match(name) is { Success: true } match && match.Groups["prefix"].Length == 0
            ? $"#{VersionOf(match)}"
            : null;

    private static string? FlywayStepOf(string name, string kind) =>
        Flyway().Match(name) is { Success: true } match && match.Groups["kind"].Value.Equals(kind, StringComparison.OrdinalIgnoreCase)
            ? $"{match.Groups["folder"].Value}/{VersionOf(match)}"
            : null;

    private static string VersionOf(Match match) =>
        string.Join('.', match.Groups["version"].Value.Split('.', '_', '-').Select(static part => part.TrimStart('0')));

    /// <summary>
    /// Matches Flyway's names, such as <c>V1__NAME.cql</c>. It allows a folder before them, as in the name of an embedded resource.
    /// </summary>
    [GeneratedRegex(@"^(?<folder>.*?[./\\])??(?<kind>[UV])(?<version>[0-9]+([._-][0-9]+)*)(__|\.cql$)", RegexOptions.IgnoreCase)]
    private static partial Regex Flyway();

    [GeneratedRegex("^(?<prefix>[^0-9]*)(?<version>[0-9]+([._-][0-9]+)*)")]
    private static partial Regex Numbered();

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])")]
    private static partial Regex CamelHump();
}
