using Coterie.Model;
using Coterie.Protocol;
using Coterie.Tools.Editing;

namespace Coterie.Cli.Cql.Editing;

/// <summary>Reads whole statements from a terminal, with completion and a history.</summary>
/// <param name="isComplete">Whether Enter ends this text. Otherwise it starts another line.</param>
/// <param name="suggest">Returns the completions for a text and a cursor position.</param>
internal sealed class LineEditor(
    Keyboard keyboard,
    EditorScreen screen,
    History history,
    Func<string, bool> isComplete,
    Func<string, int, Task<IReadOnlyList<Suggestion>>> suggest)
{
    public const int LengthMax = Limits.StatementBytesMax;

    private readonly EditBuffer _buffer = new();
    private string _prompt = "";

    /// <summary>
    /// The index of the recalled statement. One past the last is the new statement, which <see cref="_draft"/> keeps meanwhile.
    /// </summary>
    private int _recalled;
    private string _draft = "";

    /// <summary>Returns the text, "" after Ctrl-C, or null at the end of the input.</summary>
    public async Task<string?> ReadAsync(string prompt)
    {
        (_prompt, _recalled) = (prompt, history.Entries.Count);
        _buffer.Set("");
        screen.MarkPastes(true);
        try
        {
            while (true)
            {
                var key = await NextKeyAsync(prompt);
                key = key.Action == KeyAction.Search ? await SearchAsync() : key;
                switch (key.Action)
                {
                    case KeyAction.EndOfInput:
                    case KeyAction.DeleteOrExit when _buffer.Text.Length == 0:
                        screen.Finish(prompt, _buffer.Text);
                        return null;
                    case KeyAction.Interrupt:
                        screen.Finish(prompt, _buffer.Text, "^C");
                        return "";
                    case KeyAction.Enter when isComplete(_buffer.Text):
                        screen.Finish(prompt, _buffer.Text.TrimEnd());
                        history.Add(_buffer.Text.Trim());
                        return _buffer.Text;
                    default:
                        await EditAsync(key);
                        break;
                }
            }
        }
        finally
        {
            screen.MarkPastes(false);
        }
    }

    private Task<Key> NextKeyAsync(string prompt)
    {
        if (!keyboard.HasPending)
        {
            screen.Draw(prompt, _buffer.Text, _buffer.Cursor);
        }

        return keyboard.ReadAsync();
    }

    private async Task EditAsync(Key key)
    {
        if (key.Action == KeyAction.Enter)
        {
            _buffer.Set(_buffer.Text);
            key = new Key(KeyAction.Insert, "\n");
        }

        switch (key.Action)
        {
            case KeyAction.Up or KeyAction.Down:
                MoveOrRecall(key.Action == KeyAction.Up);
                break;
            case KeyAction.Complete:
                await CompleteAsync();
                break;
            case KeyAction.ClearScreen:
                screen.Clear();
                break;
            case KeyAction.Insert or KeyAction.Yank when _buffer.Text.Length + _buffer.TextOf(key).Length > LengthMax:
                screen.Finish(_prompt, _buffer.Text, $"\nNothing was inserted: the limit is {LengthMax} characters. Use SOURCE.");
                break;
            default:
                _buffer.Apply(key);
                break;
        }
    }

    /// <summary>Straight after a recall, the arrows step over whole statements. Otherwise they first move through the lines.</summary>
    private void MoveOrRecall(bool up)
    {
        var isUntouched = _recalled < history.Entries.Count && history.Entries[_recalled] == _buffer.Text
            && _buffer.Cursor == _buffer.Text.Length;
        var next = _recalled + (up ? -1 : 1);
        if ((isUntouched || !_buffer.TryMoveLine(up)) && next >= 0 && next <= history.Entries.Count)
        {
            Recall(next);
        }
    }

    private void Recall(int index, int? cursor = null)
    {
        _draft = _recalled == history.Entries.Count ? _buffer.Text : _draft;
        _recalled = index;
        _buffer.Set(index == history.Entries.Count ? _draft : history.Entries[index], cursor);
    }

    /// <summary>
    /// Searches the history backwards as the user types. Returns the key that ended the search, which still has to be applied.
    /// </summary>
    private async Task<Key> SearchAsync()
    {
        var (text, origin, sought, isFound) = (_buffer.Text, _recalled, new EditBuffer(), true);
        while (true)
        {
            var key = await NextKeyAsync($"({(isFound ? "" : "failed ")}search) '{ValueText.Escape(sought.Text)}': ");
            switch (key.Action)
            {
                case KeyAction.Insert or KeyAction.Backspace when sought.Text.Length + key.Text.Length <= LengthMax:
                    sought.Apply(key);
                    isFound = Find(sought.Text, from: key.Action == KeyAction.Insert ? _recalled : origin, except: null);
                    break;
                case KeyAction.Search:
                    isFound = Find(sought.Text, from: _recalled - 1, except: _buffer.Text);
                    break;
                case KeyAction.AbortSearch:
                    _recalled = origin;
                    _buffer.Set(text);
                    return key;
                default:
                    return key;
            }
        }
    }

    private bool Find(string sought, int from, string? except)
    {
        for (var index = Math.Min(from, history.Entries.Count - 1); index >= 0; index--)
        {
            var entry = history.Entries[index];
            if (entry != except && entry.IndexOf(sought, StringComparison.OrdinalIgnoreCase) is >= 0 and var at)
            {
                Recall(index, at);
                return true;
            }
        }

        return false;
    }

    /// <summary>Inserts what all completions have in common. If that adds nothing, it lists them.</summary>
    private async Task CompleteAsync()
    {
        List<string> words = [.. (await suggest(_buffer.Text, _buffer.Cursor)).Select(static one => one.Text)];
        var start = Completion.WordStart(_buffer.Text, _buffer.Cursor);
        var common = words.Select(word => word.AsSpan().CommonPrefixLength(words[0])).DefaultIfEmpty().Min();
        if (words is [var only])
        {
            _buffer.Replace(start, only.EndsWith('.') || _buffer.Text.AsSpan(_buffer.Cursor) is [not '\n', ..] ? only : only + " ");
        }
        else if (common > _buffer.Cursor - start)
        {
            _buffer.Replace(start, words[0][..common]);
        }
        else if (words.Count > 0)
        {
            screen.Finish(_prompt, _buffer.Text);
            screen.List(words);
        }
    }
}
