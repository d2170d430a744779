using System.Globalization;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Cql.Editing;

/// <summary>The text being edited, which may have several lines, and its cursor. The cursor moves by whole graphemes.</summary>
internal sealed class EditBuffer
{
    private string _cut = "";

    public string Text { get; private set; } = "";

    public int Cursor { get; private set; }

    private int Left => Cursor == 0 ? 0 : GraphemeStart(Cursor - 1);

    private int Right => Cursor + StringInfo.GetNextTextElementLength(Text, Cursor);

    private int WordLeft => Back(Back(Cursor, static c => !IsWordPart(c)), IsWordPart);

    private int WordRight => Forward(Forward(Cursor, static c => !IsWordPart(c)), IsWordPart);

    public void Set(string text, int? cursor = null) => (Text, Cursor) = (text, cursor ?? text.Length);

    /// <summary>Replaces the text between <paramref name="start"/> and the cursor.</summary>
    public void Replace(int start, string text) =>
        Set(string.Concat(Text.AsSpan(0, start), text, Text.AsSpan(Cursor)), start + text.Length);

    /// <summary>Moves the cursor to the same column of the previous or next line. Returns false if there is no such line.</summary>
    public bool TryMoveLine(bool up)
    {
        var other = up ? LineStart(Cursor) - 1 : LineEnd(Cursor) + 1;
        if (other < 0 || other > Text.Length)
        {
            return false;
        }

        Cursor = GraphemeStart(Math.Min(LineStart(other) + Cursor - LineStart(Cursor), LineEnd(other)));
        return true;
    }

    /// <summary>Returns the text that a key inserts.</summary>
    public string TextOf(Key key) => key.Action == KeyAction.Yank ? _cut : key.Text;

    /// <summary>Applies a key that inserts, moves or deletes. Other keys do nothing.</summary>
    public void Apply(Key key)
    {
        var target = key.Action switch
        {
            KeyAction.Left or KeyAction.Backspace => Left,
            KeyAction.Right or KeyAction.Delete or KeyAction.DeleteOrExit => Right,
            KeyAction.WordLeft or KeyAction.CutWordLeft => WordLeft,
            KeyAction.WordRight or KeyAction.CutWordRight => WordRight,
            KeyAction.Home or KeyAction.CutToHome => LineStart(Cursor),
            KeyAction.End or KeyAction.CutToEnd => LineEnd(Cursor),
            KeyAction.CutToSpace => Back(Back(Cursor, char.IsWhiteSpace), static c => !char.IsWhiteSpace(c)),
            _ => Cursor,
        };
        var (start, length) = (Math.Min(Cursor, target), Math.Abs(Cursor - target));
        switch (key.Action)
        {
            case KeyAction.Insert or KeyAction.Yank:
                Replace(Cursor, TextOf(key));
                break;
            case KeyAction.Backspace or KeyAction.Delete or KeyAction.DeleteOrExit:
                Set(Text.Remove(start, length), start);
                break;
            case KeyAction.CutToHome or KeyAction.CutToEnd or KeyAction.CutToSpace or KeyAction.CutWordLeft or KeyAction.CutWordRight:
                _cut = length > 0 ? Text.Substring(start, length) : _cut;
                Set(Text.Remove(start, length), start);
                break;
            default:
                Cursor = target;
                break;
        }
    }

    private static bool IsWordPart(char c) => CqlTokens.IsWordPart(c) || !char.IsAscii(c);

    private int LineStart(int at) => Back(at, static c => c != '\n');

    private int LineEnd(int at) => Forward(at, static c => c != '\n');

    private int GraphemeStart(int at)
    {
        var start = LineStart(at);
        while (start < at && start + StringInfo.GetNextTextElementLength(Text, start) is var end && end <= at)
        {
            start = end;
        }

        return start;
    }

    private int Back(int at, Func<char, bool> skips)
    {
        while (at > 0 && skips(Text[at - 1]))
        {
            at--;
        }

        return at;
    }

    private int Forward(int at, Func<char, bool> skips)
    {
        while (at < Text.Length && skips(Text[at]))
        {
            at++;
        }

        return at;
    }
}
