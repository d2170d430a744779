using System.Text;

namespace Coterie.Cli.Cql.Editing;

/// <summary>Translates the key events of a Windows console into the bytes that a terminal sends, for <see cref="Keyboard"/>.</summary>
internal sealed class WindowsKeys
{
    private const int KeyBytesMax = 32;

    /// <summary>
    /// The UTF-8 encoder. It keeps the first half of a surrogate pair between calls, because each half is a separate key event.
    /// </summary>
    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();

    /// <summary>Waits for a key, and also takes those that have arrived with it. Returns the number of bytes.</summary>
    public Task<int> ReadAsync(byte[] bytes) => Task.Run(() =>
    {
        var count = 0;
        while (count == 0 || (count + KeyBytesMax <= bytes.Length && Console.KeyAvailable))
        {
            var key = Console.ReadKey(intercept: true);
            count += _encoder.GetBytes(SequenceOf(key, isPasted: Console.KeyAvailable), bytes.AsSpan(count), flush: false);
        }

        return count;
    });

    private static string SequenceOf(ConsoleKeyInfo key, bool isPasted) => (key.Key, key.Modifiers) switch
    {
        (ConsoleKey.UpArrow, _) => "\e[A",
        (ConsoleKey.DownArrow, _) => "\e[B",
        (ConsoleKey.RightArrow, ConsoleModifiers.Control or ConsoleModifiers.Alt) => "\ef",
        (ConsoleKey.LeftArrow, ConsoleModifiers.Control or ConsoleModifiers.Alt) => "\eb",
        (ConsoleKey.RightArrow, _) => "\e[C",
        (ConsoleKey.LeftArrow, _) => "\e[D",
        (ConsoleKey.Home, _) => "\e[H",
        (ConsoleKey.End, _) => "\e[F",
        (ConsoleKey.Delete, _) => "\e[3~",
        (ConsoleKey.Backspace, ConsoleModifiers.Alt) => "\e\u007f",
        (ConsoleKey.Tab, _) when isPasted => "\e[200~\t\e[201~",

        // AltGr is reported as Control with Alt, and types a plain character.
        (_, ConsoleModifiers.Alt) => $"\e{key.KeyChar}",
        _ => $"{key.KeyChar}",
    };
}
