using Coterie.Cql.Binding;
using Coterie.Cql.Syntax;

namespace Coterie.Cql;

/// <summary>Parses a table option that is stored as its original text (<see cref="Model.Schema.TableOptions.Extra"/>).</summary>
internal static class KeptOptionText
{
    /// <summary>Null if the option is not a constant.</summary>
    public static string? Constant(string text) => Read(text)?.Value?.Text;

    /// <summary>Null if the option is not a map.</summary>
    public static IReadOnlyDictionary<string, string>? Map(string text) => Read(text) is { IsMap: true } option ? OptionValues.Map(option) : null;

    /// <summary>Null if the text cannot be parsed, which is possible if an earlier version stored it.</summary>
    private static OptionSyntax? Read(string text)
    {
        var cursor = new Cursor(text);
        try
        {
            return new SchemaParser(cursor, new TermParser(cursor)).ParseOptionValue("");
        }
        catch (Exception error) when (error is CqlSyntaxException or CqlInvalidException)
        {
            return null;
        }
    }
}
