namespace Coterie.Model;

/// <summary>Makes untrusted text fit on one line of an error message: truncates it and replaces control characters.</summary>
public static class Quoted
{
    private const int Shown = 64;

    public static string Of(ReadOnlySpan<char> text)
    {
        Span<char> line = stackalloc char[Shown + 1];
        var length = Math.Min(text.Length, Shown);
        for (var i = 0; i < length; i++)
        {
            line[i] = char.IsControl(text[i]) ? '?' : text[i];
        }

        if (text.Length > Shown)
        {
            line[length++] = '…';
        }

        return line[..length].ToString();
    }
}
