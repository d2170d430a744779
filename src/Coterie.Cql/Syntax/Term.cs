using System.Collections.Immutable;

namespace Coterie.Cql.Syntax;

/// <summary>A syntax tree node for a value or expression.</summary>
internal abstract record Term
{
    /// <summary>The direct subterms.</summary>
    public IEnumerable<Term> Parts() => this switch
    {
        OperationTerm operation => [operation.Left, operation.Right],
        NegationTerm negation => [negation.Of],
        CastTerm cast => [cast.Of],
        ElementTerm element => [element.Of, element.Key],
        SliceTerm slice => new[] { slice.Of, slice.From, slice.To }.OfType<Term>(),
        FieldOfTerm field => [field.Of],
        TypeHintTerm hint => [hint.Term],
        FunctionTerm function => function.Arguments,
        ListTerm list => list.Items,
        SetTerm set => set.Items,
        TupleTerm tuple => tuple.Items,
        MapTerm map => map.Entries.SelectMany(static entry => (Term[])[entry.Key, entry.Value]),
        FieldsTerm fields => fields.Fields.Select(static field => field.Value),
        LiteralTerm or NullTerm or MarkerTerm or NameTerm or CountOfRowsTerm => [],
        _ => throw new Model.BrokenRequestException($"the parts of a {GetType().Name} are not listed"),
    };
}

internal enum LiteralKind : byte
{
    Integer,
    Float,
    String,
    Boolean,
    Uuid,
    Hex,
    Duration,
}

/// <summary>A constant, kept as text, because its encoding depends on the type that it is assigned to.</summary>
internal sealed record LiteralTerm(LiteralKind Kind, string Text) : Term;

internal sealed record NullTerm : Term
{
    public static NullTerm Instance { get; } = new();
}

/// <summary>A <c>?</c> (no name) or <c>:name</c>.</summary>
/// <param name="Index">The marker's zero-based index among all markers of the text.</param>
internal sealed record MarkerTerm(int Index, string? Name) : Term;

internal sealed record ListTerm(ImmutableArray<Term> Items) : Term;

/// <summary>A set literal. Without items, it also stands for the empty map.</summary>
internal sealed record SetTerm(ImmutableArray<Term> Items) : Term;

internal sealed record MapTerm(ImmutableArray<(Term Key, Term Value)> Entries) : Term;

internal sealed record TupleTerm(ImmutableArray<Term> Items) : Term;

internal sealed record FunctionTerm(string Name, ImmutableArray<Term> Arguments) : Term;

/// <summary><c>(type) term</c>.</summary>
internal sealed record TypeHintTerm(TypeSyntax Type, Term Term) : Term;

/// <summary><c>{name: term, ...}</c>: a value of a user-defined type.</summary>
internal sealed record FieldsTerm(ImmutableArray<(string Field, Term Value)> Fields) : Term;

/// <summary>A type name with its parameters. A parameter may be a number, as in a vector's dimension.</summary>
/// <param name="Keyspace">The keyspace of a user-defined type, if it was given.</param>
internal sealed record TypeSyntax(string? Keyspace, string Name, ImmutableArray<TypeSyntax> Parameters)
{
    /// <summary>True if the name is quoted, in which case it always refers to a user-defined type.</summary>
    public bool IsQuoted { get; init; }
}
