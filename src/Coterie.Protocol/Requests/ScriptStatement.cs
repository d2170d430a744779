namespace Coterie.Protocol;

/// <summary>A statement of a script and the line on which it starts. The server's line numbers are relative to that line.</summary>
public readonly record struct ScriptStatement(string Text, int Line)
{
    private const int ShownMax = 70;

    /// <summary>The start of the statement on a single line, for display.</summary>
    public string Shown
    {
        get
        {
            var line = string.Join(' ', Text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
            return line.Length <= ShownMax ? line : line[..ShownMax] + " ...";
        }
    }
}
