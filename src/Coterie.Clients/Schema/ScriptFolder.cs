using System.Collections.ObjectModel;
using System.Text.RegularExpressions;

namespace Coterie.Clients.Schema;

/// <summary>The scripts of a directory, and the undo scripts that were left out. The migrator names those, since it has the log.</summary>
internal sealed partial class ScriptFolder(IList<SchemaScript> scripts) : ReadOnlyCollection<SchemaScript>(scripts)
{
    private const int NamedMax = 20;

    public required IReadOnlyList<string> UndoScripts { get; init; }

    /// <summary>Returns the files that look like scripts, but are in a subfolder or have another ending.</summary>
    /// <param name="scripts">The files that are read. A numbered file that begins with one's name is a note on it, or a copy.</param>
    public static List<string> FindUnread(string path, string[] scripts)
    {
        var stems = scripts.Select(static file => Path.GetFileNameWithoutExtension(file)).ToHashSet();
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 3 };
        return
        [
            .. from file in Directory.EnumerateFiles(path, "*", options).Except(scripts)
               let name = Path.GetRelativePath(path, file).Replace(Path.DirectorySeparatorChar, '/')
               let stem = Path.GetFileNameWithoutExtension(name)
               let isMisnamed = Numbered().IsMatch(name) && !stems.Contains(stem) && !stems.Contains(Path.GetFileNameWithoutExtension(stem))
               where !name.StartsWith('_') && (isMisnamed || Path.GetExtension(name).ToUpperInvariant() is ".SQL" or ".CQL")
               select name,
        ];
    }

    /// <summary>Joins names for a message. A long list ends with a count.</summary>
    public static string List(IReadOnlyList<string> names) => string.Join(", ", names.Order(StringComparer.Ordinal).Take(NamedMax))
        + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");

    [GeneratedRegex("^[Vv]?[0-9][^/]*$")]
    private static partial Regex Numbered();
}
