namespace Coterie.Cql.Syntax;

/// <summary>Formats a term as Cassandra does for the name of a result column that has no alias.</summary>
internal static class TermText
{
    public static string Of(Term term) => term switch
    {
        NameTerm name => name.Name,
        CountOfRowsTerm => "count",
        NullTerm => "NULL",
        LiteralTerm { Kind: LiteralKind.String } literal => $"'{literal.Text.Replace("'", "''", StringComparison.Ordinal)}'",
        LiteralTerm { Kind: LiteralKind.Hex } literal => $"0x{literal.Text}",
        LiteralTerm literal => literal.Text,
        MarkerTerm marker => marker.Name is null ? "?" : $":{marker.Name}",
        OperationTerm operation => $"{Of(operation.Left)} {operation.Operator} {Of(operation.Right)}",
        NegationTerm negation => $"-{Of(negation.Of)}",
        CastTerm cast => $"cast({Of(cast.Of)} as {Of(cast.Type)})",
        ElementTerm element => $"{Of(element.Of)}[{Of(element.Key)}]",
        SliceTerm slice => $"{Of(slice.Of)}[{(slice.From is null ? "" : Of(slice.From))}..{(slice.To is null ? "" : Of(slice.To))}]",
        FieldOfTerm field => $"{Of(field.Of)}.{field.Field}",
        TypeHintTerm hint => $"({Of(hint.Type)}){Of(hint.Term)}",
        FunctionTerm { Name: "writetime" or "maxwritetime" or "ttl" } function => $"{function.Name}({Join(function.Arguments)})",
        FunctionTerm function => $"system.{(function.Name == "to_json" ? "tojson" : function.Name)}({Join(function.Arguments)})",
        ListTerm list => $"[{Join(list.Items)}]",
        SetTerm set => $"{{{Join(set.Items)}}}",
        TupleTerm tuple => $"({Join(tuple.Items)})",
        MapTerm map => $"{{{string.Join(", ", map.Entries.Select(static entry => $"{Of(entry.Key)}: {Of(entry.Value)}"))}}}",
        FieldsTerm fields => $"{{{string.Join(", ", fields.Fields.Select(static field => $"{field.Field}: {Of(field.Value)}"))}}}",
        _ => term.ToString(),
    };

    /// <summary>The names of the columns that the term refers to.</summary>
    public static IEnumerable<string> ColumnsOf(Term? term) => term switch
    {
        null => [],
        NameTerm name => [name.Name],
        ElementTerm element => ColumnsOf(element.Of),
        SliceTerm slice => ColumnsOf(slice.Of),
        _ => [.. term.Parts().SelectMany(ColumnsOf)],
    };

    private static string Join(IEnumerable<Term> terms) => string.Join(", ", terms.Select(Of));

    private static string Of(TypeSyntax type) => type.Parameters.IsEmpty ? type.Name : $"{type.Name}<{string.Join(", ", type.Parameters.Select(Of))}>";
}
