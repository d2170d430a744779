using System.Buffers;
using Coterie.Model.Formats;

namespace Coterie.Storage.Rocks;

/// <summary>The rules for snapshot names, which are used as directory names and typed by operators.</summary>
public static class SnapshotName
{
    /// <summary>The prefix of snapshots that the node takes automatically.</summary>
    public const string OwnPrefix = "before-format-";

    public const string Rule = "a name has 1 to 64 letters (a to z), digits, '.', '-' and '_', and begins with a letter or a digit";

    private static readonly SearchValues<char> Allowed = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_");

    public static bool IsValid(string name) =>
        name.Length is > 0 and <= Limits.SnapshotNameMax && char.IsAsciiLetterOrDigit(name[0]) && !name.AsSpan().ContainsAnyExcept(Allowed);

    /// <summary>Whether the name is that of an automatic snapshot, which does not count towards the limit.</summary>
    public static bool IsOwn(string name) => name.StartsWith(OwnPrefix, StringComparison.OrdinalIgnoreCase);

    /// <summary>The name of the snapshot taken before the store is raised to this format level.</summary>
    public static string Before(FormatLevel level) => $"{OwnPrefix}{level}";
}
