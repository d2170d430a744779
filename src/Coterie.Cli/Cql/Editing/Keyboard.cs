using System.Text;

namespace Coterie.Cli.Cql.Editing;

/// <summary>Decodes the UTF-8 and the escape sequences that a terminal sends, with the bindings of readline's Emacs mode.</summary>
/// <remarks><see cref="Console.ReadKey()"/> does not report bracketed paste, and cannot be cancelled.</remarks>
/// <param name="read">Reads into the buffer, and returns the number of bytes.</param>
internal sealed class Keyboard(Func<byte[], Task<int>> read)
{
    private const int SequenceLengthMax = 16;
    private const char Escape = '\e';

    private readonly byte[] _bytes = new byte[4096];
    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly Queue<char> _pending = new();

    /// <summary>A read of a terminal cannot be cancelled, so the next caller takes it over.</summary>
    private Task<int>? _reading;
    private char _previous;

    public Keyboard(Stream input)
        : this(bytes => input.ReadAsync(bytes).AsTask())
    {
    }

    /// <summary>Whether more input has arrived already.</summary>
    public bool HasPending => _pending.Count > 0;

    public async Task<Key> ReadAsync(CancellationToken cancellationToken = default) => await NextAsync(cancellationToken) switch
    {
        null => new Key(KeyAction.EndOfInput),
        Escape when HasPending => await ReadSequenceAsync(),
        { } typed when char.IsControl(typed) => new Key(ActionOf(typed)),
        { } typed => new Key(KeyAction.Insert, char.IsHighSurrogate(typed) ? $"{typed}{await NextAsync(cancellationToken)}" : $"{typed}"),
    };

    private static KeyAction ActionOf(char control) => (char)(control ^ 0x40) switch
    {
        'A' => KeyAction.Home,
        'B' => KeyAction.Left,
        'C' => KeyAction.Interrupt,
        'D' => KeyAction.DeleteOrExit,
        'E' => KeyAction.End,
        'F' => KeyAction.Right,
        'G' => KeyAction.AbortSearch,
        'H' or '?' => KeyAction.Backspace,
        'I' => KeyAction.Complete,
        'J' => KeyAction.Enter,
        'K' => KeyAction.CutToEnd,
        'L' => KeyAction.ClearScreen,
        'N' => KeyAction.Down,
        'P' => KeyAction.Up,
        'R' => KeyAction.Search,
        'U' => KeyAction.CutToHome,
        'W' => KeyAction.CutToSpace,
        'Y' => KeyAction.Yank,
        _ => KeyAction.None,
    };

    private async Task<Key> ReadSequenceAsync() => await SequenceAsync() switch
    {
        "[200~" => new Key(KeyAction.Insert, await ReadPasteAsync()),
        "\n" => new Key(KeyAction.Insert, "\n"),
        var sequence => new Key(sequence switch
        {
            "[A" or "OA" => KeyAction.Up,
            "[B" or "OB" => KeyAction.Down,
            "[C" or "OC" => KeyAction.Right,
            "[D" or "OD" => KeyAction.Left,
            "[H" or "OH" or "[1~" or "[7~" => KeyAction.Home,
            "[F" or "OF" or "[4~" or "[8~" => KeyAction.End,
            "OM" => KeyAction.Enter,
            "[3~" => KeyAction.Delete,
            "b" or "[1;5D" or "[1;3D" => KeyAction.WordLeft,
            "f" or "[1;5C" or "[1;3C" => KeyAction.WordRight,
            "\u007f" => KeyAction.CutWordLeft,
            "d" => KeyAction.CutWordRight,
            _ => KeyAction.None,
        }),
    };

    /// <summary>Reads what follows an escape character: a control sequence, or the key that was pressed with Alt.</summary>
    private async Task<string> SequenceAsync()
    {
        var sequence = $"{await NextAsync()}";
        while (sequence is "[" or "O" or ['[', .., < '@'] && sequence.Length < SequenceLengthMax && await NextAsync() is { } next)
        {
            sequence += next;
        }

        return sequence;
    }

    /// <summary>
    /// Reads to the end of a bracketed paste. It keeps one character more than the editor accepts, so that too much is refused.
    /// </summary>
    private async Task<string> ReadPasteAsync()
    {
        var pasted = new StringBuilder();
        while (await NextAsync() is { } next)
        {
            var text = next == Escape ? Escape + await SequenceAsync() : $"{next}";
            if (text == "\e[201~")
            {
                break;
            }

            pasted.Append(pasted.Length <= LineEditor.LengthMax ? text : "");
        }

        return pasted.ToString();
    }

    /// <summary>Returns the next character, or null at the end of the input. CR and CR LF become LF.</summary>
    private async ValueTask<char?> NextAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            while (_pending.TryDequeue(out var next))
            {
                (var previous, _previous) = (_previous, next);
                if ((previous, next) != ('\r', '\n'))
                {
                    return next == '\r' ? '\n' : next;
                }
            }

            var count = await (_reading ??= ReadBytesAsync()).WaitAsync(cancellationToken);
            _reading = null;
            if (count == 0)
            {
                return null;
            }

            var chars = new char[Encoding.UTF8.GetMaxCharCount(count)];
            Array.ForEach(chars[.._decoder.GetChars(_bytes, 0, count, chars, 0)], _pending.Enqueue);
        }
    }

    private async Task<int> ReadBytesAsync()
    {
        try
        {
            return await read(_bytes);
        }
        catch (IOException)
        {
            // The terminal was closed.
            return 0;
        }
    }
}
