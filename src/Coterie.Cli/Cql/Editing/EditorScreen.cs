using System.Globalization;
using System.Text;
using Coterie.Protocol;
using Spectre.Console;

namespace Coterie.Cli.Cql.Editing;

/// <summary>
/// Draws the prompt and the text being edited. Of a text that is taller than the window, it shows the part around the cursor.
/// </summary>
/// <param name="isDumb">True if the terminal has no escape sequences. The cursor then stays at the end.</param>
internal sealed class EditorScreen(TextWriter output, Func<(int Width, int Height)> size, bool isDumb)
{
    private const string Continuation = "   ... ";
    private const int ListedMax = 100;

    /// <summary>The text on the screen before the cursor, and the character under it. It gives the cursor's row at any width.</summary>
    private string _upToCursor = "";
    private string _drawn = "";

    /// <summary>Asks the terminal to mark pasted text, so that its tabs and line ends are not taken for keys.</summary>
    public void MarkPastes(bool isOn) => output.Write(isDumb ? "" : isOn ? "\e[?2004h" : "\e[?2004l");

    public void Draw(string prompt, string text, int cursor)
    {
        if (isDumb)
        {
            Echo(prompt + Visible(text));
            return;
        }

        // Each line ends with a space, so that the cursor is always on a character, even at the right edge.
        var (width, height) = size();
        var before = prompt + Visible(text[..cursor]);
        var all = before + Visible(text[cursor..]) + " ";
        var upToCursor = all[..(before.Length + StringInfo.GetNextTextElementLength(all, before.Length))];
        var (rows, cursorRows) = (RowStarts(all, width), RowStarts(upToCursor, width));
        var first = Math.Clamp(cursorRows.Count - 1 - (height / 2), 0, Math.Max(0, rows.Count - height));
        var end = Math.Min(rows.Count, first + height);
        var shown = all[rows[first]..(end < rows.Count ? rows[end] : all.Length)].TrimEnd('\n');
        output.Write($"{Erase()}{shown}\r{Move(end - cursorRows.Count, 'A')}{Move(Width(before.AsSpan(cursorRows[^1])), 'C')}");
        _upToCursor = upToCursor[rows[first]..];
    }

    /// <summary>Draws all of the text for the last time, and starts a new line.</summary>
    public void Finish(string prompt, string text, string mark = "")
    {
        if (isDumb)
        {
            Echo(prompt + Visible(text));
        }

        output.Write($"{(isDumb ? "" : Erase() + prompt + Visible(text))}{mark}\n");
        (_upToCursor, _drawn) = ("", "");
    }

    /// <summary>Prints words in columns. Call <see cref="Finish"/> first.</summary>
    public void List(IReadOnlyList<string> words)
    {
        List<string> shown = [.. words.Take(ListedMax).Select(ValueText.Escape)];
        var column = shown.Max(static word => Width(word)) + 2;
        foreach (var row in shown.Chunk(Math.Max(1, size().Width / column)))
        {
            output.Write(string.Concat(row.Select(word => word + new string(' ', column - Width(word)))).TrimEnd() + "\n");
        }

        output.Write(words.Count > shown.Count ? $"and {words.Count - shown.Count} more\n" : "");
    }

    public void Clear()
    {
        output.Write(isDumb ? "\n" : "\e[H\e[2J");
        (_upToCursor, _drawn) = ("", "");
    }

    private static string Visible(string text) =>
        string.Join($" \n{Continuation}", text.Split('\n')
            .Select(static line => ValueText.Escape(line.Replace("\t", "    ", StringComparison.Ordinal))));

    private static string Move(int count, char direction) => count > 0 ? $"\e[{count}{direction}" : "";

    private static int Width(ReadOnlySpan<char> text) => Ascii.IsValid(text) ? text.Length : text.ToString().GetCellWidth();

    /// <summary>
    /// Returns the index at which each row of the screen starts. A wide character that does not fit moves to the next row.
    /// </summary>
    private static List<int> RowStarts(string text, int width)
    {
        List<int> starts = [0];
        for (int at = 0, column = 0, length; at < text.Length; at += length)
        {
            length = StringInfo.GetNextTextElementLength(text, at);
            var cells = Width(text.AsSpan(at, length));
            if (text[at] == '\n')
            {
                starts.Add(at + 1);
                column = 0;
            }
            else if ((column += cells) > width)
            {
                starts.Add(at);
                column = cells;
            }
        }

        return starts;
    }

    /// <summary>Counts the rows at the current width, because terminals wrap their lines again when the window is resized.</summary>
    private string Erase() => $"\r{Move(RowStarts(_upToCursor, size().Width).Count - 1, 'A')}\e[J";

    /// <summary>Replaces the drawn text using only backspaces. If an earlier row has changed, the text is printed again.</summary>
    private void Echo(string text)
    {
        var same = text.AsSpan().CommonPrefixLength(_drawn);
        var removed = _drawn.AsSpan(same);
        output.Write(removed.Contains('\n') ? $"\n{text}" : string.Concat(Enumerable.Repeat("\b \b", Width(removed))) + text[same..]);
        _drawn = text;
    }
}
