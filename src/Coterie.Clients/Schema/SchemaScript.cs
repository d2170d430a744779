using System.Text;
using System.Text.RegularExpressions;

namespace Coterie.Clients.Schema;

/// <summary>One step in the history of a schema.</summary>
/// <param name="Name">Identifies the script. It must not change once the script has been applied.</param>
/// <param name="Text">CQL statements, separated by semicolons.</param>
public sealed partial record SchemaScript(string Name, string Text)
{
    /// <summary>Reads a directory's <c>.cql</c> files in the order of their names, in which 1 comes before 1.1, and 2 before 10.</summary>
    /// <remarks>
    /// It leaves out files such as <c>1_NAME_down.cql</c> and Flyway's <c>U1__NAME.cql</c> if the script that they undo is
    /// there. <see cref="SchemaMigrator"/> logs their names.
    /// </remarks>
    /// <exception cref="IOException">There is no such file, one is not Unicode text, or another file looks like a script.</exception>
    public static IReadOnlyList<SchemaScript> FromDirectory(string path)
    {
        var files = Directory.GetFiles(path, "*.cql", new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive });
        var names = new ScriptNames(Array.ConvertAll(files, static file => Path.GetFileName(file)));
        var byUndo = files.ToLookup(file => names.IsUndo(Path.GetFileName(file)));
        if (ScriptFolder.FindUnread(path, files) is [_, ..] unread)
        {
            throw new IOException($"Only the .cql files of {path} itself are read, so these would be passed over: "
                + $"{ScriptFolder.List(unread)}. Rename or move them. To leave out such a file or a subfolder, begin its name with _");
        }

        if (files.Length == 0)
        {
            throw new FileNotFoundException($"The directory {path} has no .cql files");
        }

        return new ScriptFolder([.. byUndo[false].Order(StringComparer.Ordinal).OrderBy(SortKey, StringComparer.Ordinal).Select(Read)])
        {
            UndoScripts = [.. byUndo[true].Select(static file => Path.GetFileName(file))],
        };

        // Pads numbers with zeros, and replaces the separators within a version by a tilde, which sorts after any other sign that may
        // follow a number.
        static string SortKey(string file) =>
            Number().Replace(VersionSeparator().Replace(file, "~"), static number => number.Value.PadLeft(32, '0'));
    }

    private static SchemaScript Read(string file)
    {
        try
        {
            var strict = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
            return new SchemaScript(Path.GetFileName(file), File.ReadAllText(file, strict));
        }
        catch (DecoderFallbackException e)
        {
            throw new IOException($"{file} is not valid UTF-8", e);
        }
    }

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();

    [GeneratedRegex("(?<=[0-9])[._-](?=[0-9])")]
    private static partial Regex VersionSeparator();
}
