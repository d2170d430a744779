using System.Text;
using Coterie.Protocol;

namespace Coterie.Cli.Terminals;

/// <summary>Writes control characters as escapes, except for tabs and line ends.</summary>
internal sealed class EscapingWriter(TextWriter output) : TextWriter
{
    public override Encoding Encoding => output.Encoding;

    public static string Escape(ReadOnlySpan<char> text)
    {
        var escaped = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            _ = text[i..] switch
            {
                ['\n' or '\t', ..] or ['\r', '\n', ..] => escaped.Append(text[i]),
                [< ' ', ..] => escaped.Append(ValueText.Escape($"{text[i]}")),

                // Write DEL and the C1 controls as \u00XX. JSON may contain them unescaped, and stays valid with this form of escape.
                [>= '\u007f' and <= '\u009f', ..] => escaped.Append(@"\u00").Append(Convert.ToHexStringLower([(byte)text[i]])),
                _ => escaped.Append(text[i]),
            };
        }

        return escaped.ToString();
    }

    public override void Write(char value) => output.Write(Escape([value]));

    public override void Write(char[] buffer, int index, int count) => output.Write(Escape(buffer.AsSpan(index, count)));

    public override void WriteLine(string? value) => output.WriteLine(Escape(value));

    public override void Flush() => output.Flush();
}
