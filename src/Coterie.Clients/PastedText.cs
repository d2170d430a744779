using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text;

namespace Coterie.Clients;

/// <summary>An ordinary interpolated string. It has its own type so that the compiler can warn when it becomes a statement.</summary>
[InterpolatedStringHandler]
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct PastedText
{
    private readonly StringBuilder _text;
    private readonly StringBuilder.AppendInterpolatedStringHandler _handler;

    /// <summary>Called by the compiler.</summary>
    public PastedText(int literalLength, int formattedCount) => _handler = new(literalLength, formattedCount, _text = new());

    /// <summary>Called by the compiler.</summary>
    public void AppendLiteral(string text) => _handler.AppendLiteral(text);

    /// <summary>Called by the compiler.</summary>
    public void AppendFormatted<T>(T value, int alignment = 0, string? format = null) => _handler.AppendFormatted(value, alignment, format);

    /// <summary>Called by the compiler.</summary>
    public void AppendFormatted(string? value, int alignment = 0, string? format = null) =>
        _handler.AppendFormatted(value, alignment, format);

    /// <summary>Called by the compiler.</summary>
    public void AppendFormatted(object? value, int alignment = 0, string? format = null) =>
        _handler.AppendFormatted(value, alignment, format);

    /// <summary>Called by the compiler.</summary>
    public void AppendFormatted(ReadOnlySpan<char> value, int alignment = 0, string? format = null) =>
        _handler.AppendFormatted(value, alignment, format);

    /// <summary>Returns the text with its values.</summary>
    public override string ToString() => _text.ToString();
}
