using System.Text;

namespace Coterie.Cql.Plans;

/// <summary>A LIKE pattern: <c>x%</c>, <c>%x</c>, <c>%x%</c>, or plain <c>x</c>.</summary>
internal sealed record TextPattern(string Text, bool IsPrefix, bool IsSuffix)
{
    /// <exception cref="CqlInvalidException">The pattern has nothing but percent signs.</exception>
    public static TextPattern Parse(ReadOnlySpan<byte> pattern, string column)
    {
        var text = Encoding.UTF8.GetString(pattern);
        var (endsOpen, beginsOpen) = (text.EndsWith('%'), text.StartsWith('%'));
        text = text[(beginsOpen && text.Length > 0 ? 1 : 0)..];
        text = endsOpen && text.Length > 0 ? text[..^1] : text;
        return text.Length > 0 ? new TextPattern(text, endsOpen, beginsOpen) : throw new CqlInvalidException($"LIKE value can't be empty ({column})");
    }

    public bool Matches(string text) => (IsPrefix, IsSuffix) switch
    {
        (true, true) => text.Contains(Text, StringComparison.Ordinal),
        (true, false) => text.StartsWith(Text, StringComparison.Ordinal),
        (false, true) => text.EndsWith(Text, StringComparison.Ordinal),
        _ => text == Text,
    };
}
