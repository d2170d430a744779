using System.Text.RegularExpressions;

namespace Coterie.Clients.Schema;

/// <summary>Recognizes the conventions of other migration tools in the names of a history's scripts.</summary>
internal sealed partial class ScriptNames(IReadOnlyList<string> names)
{
    private readonly HashSet<string> _steps = new(
        names.Where(static name => StepUndoneBy(name) is null).SelectMany(StepsOf), StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Whether the name is that of an undo script for one of the history's scripts. The undo script need not be in the history itself.
    /// </summary>
    public bool IsUndo(string name) => StepUndoneBy(name) is { } step && _steps.Contains(step);

    /// <summary>
    /// Returns a warning if a file's name suggests that it runs at another point than its author expects; otherwise null.
    /// </summary>
    /// <param name="previous">The name of the script that runs before it, if any.</param>
    public static string? Surprise(string name, string? previous)
    {
        if (!IsFile(name))
        {
            return null;
        }

        if (StepUndoneBy(name) is not null || UndoWord().IsMatch(name))
        {
            return "its name suggests that it undoes another, but it is not paired with one, so it runs like any other";
        }

        if (previous is null || !IsFile(previous))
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
    /// Returns the step that an undo script reverses, or null for any other script. A <i>step</i> is what a script and its undo script have
    /// in common: <c>NAME</c>, or Flyway's version.
    /// </summary>
    private static string? StepUndoneBy(string name) =>
        name.EndsWith(".down.cql", StringComparison.OrdinalIgnoreCase) ? name[..^".down.cql".Length] : FlywayStepOf(name, kind: "U");

    private static IEnumerable<string> StepsOf(string name) =>
        new[] { ForwardEnding().Replace(name, ""), FlywayStepOf(name, kind: "V") }.OfType<string>();

    private static string? FlywayStepOf(string name, string kind) =>
        Flyway().Match(name) is { Success: true } match && match.Groups["kind"].Value.Equals(kind, StringComparison.OrdinalIgnoreCase)
            ? $"{match.Groups["folder"].Value}/{VersionOf(match)}"
            : null;

    private static string VersionOf(Match match) =>
        string.Join('.', match.Groups["version"].Value.Split('.', '_', '-').Select(static part => part.TrimStart('0')));

    [GeneratedRegex(@"(\.up)?\.cql$", RegexOptions.IgnoreCase)]
    private static partial Regex ForwardEnding();

    /// <summary>
    /// Matches Flyway's names, such as <c>V1__NAME.cql</c>. It allows a folder before them, as in the name of an embedded resource.
    /// </summary>
    [GeneratedRegex(@"^(?<folder>.*?[./\\])??(?<kind>[UV])(?<version>[0-9]+([._-][0-9]+)*)(__|\.cql$)", RegexOptions.IgnoreCase)]
    private static partial Regex Flyway();

    [GeneratedRegex("^(?<prefix>[^0-9]*)(?<version>[0-9]+([._-][0-9]+)*)")]
    private static partial Regex Numbered();

    [GeneratedRegex("(^|[._-])(down|undo|rollback|revert)[._-]", RegexOptions.IgnoreCase)]
    private static partial Regex UndoWord();
}
