using System.Collections.ObjectModel;

namespace Coterie.Clients.Schema;

/// <summary>The scripts of a directory, and the files that were passed over. The migrator names those, since it has the log.</summary>
internal sealed class ScriptFolder(IList<SchemaScript> scripts) : ReadOnlyCollection<SchemaScript>(scripts)
{
    private const int NamedMax = 20;

    public required IReadOnlyList<string> UndoScripts { get; init; }

    /// <summary>The files that look like scripts, but are in a subfolder or end in <c>.sql</c>.</summary>
    public required IReadOnlyList<string> Unread { get; init; }

    public static List<string> FindUnread(string path) =>
    [
        .. from file in Directory.EnumerateFiles(path, "*", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 3 })
           let name = Path.GetRelativePath(path, file).Replace(Path.DirectorySeparatorChar, '/')
           let ending = Path.GetExtension(name).ToUpperInvariant()
           where ending == ".SQL" || (ending == ".CQL" && name.Contains('/', StringComparison.Ordinal))
           select name,
    ];

    /// <summary>Joins names for a message. A long list ends with a count.</summary>
    public static string List(IReadOnlyList<string> names) => string.Join(", ", names.Order(StringComparer.Ordinal).Take(NamedMax))
        + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");
}
