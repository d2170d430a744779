using System.Collections.Immutable;

namespace Coterie.Cql.Syntax;

/// <summary>Something that stands for a value.</summary>
internal abstract record Term
{
    /// <summary>The terms directly below this one.</summary>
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

/// <summary>A constant, as text: what bytes it becomes depends on the type that it is assigned to.</summary>
internal sealed record LiteralTerm(LiteralKind Kind, string Text) : Term;

internal sealed record NullTerm : Term
{
    public static NullTerm Instance { get; } = new();
}

/// <summary>A <c>?</c> (no name) or <c>:name</c>.</summary>
/// <param name="Index">Its place among all markers of the text, from 0.</param>
internal sealed record MarkerTerm(int Index, string? Name) : Term;

internal sealed record ListTerm(ImmutableArray<Term> Items) : Term;

/// <summary>Items in braces. Without items it is the empty map as well.</summary>
internal sealed record SetTerm(ImmutableArray<Term> Items) : Term;

internal sealed record MapTerm(ImmutableArray<(Term Key, Term Value)> Entries) : Term;

internal sealed record TupleTerm(ImmutableArray<Term> Items) : Term;

internal sealed record FunctionTerm(string Name, ImmutableArray<Term> Arguments) : Term;

/// <summary><c>(type) term</c>.</summary>
internal sealed record TypeHintTerm(TypeSyntax Type, Term Term) : Term;

/// <summary><c>{name: term, ...}</c>: a value of a user-defined type.</summary>
internal sealed record FieldsTerm(ImmutableArray<(string Field, Term Value)> Fields) : Term;

/// <summary>A type by name, with its parameters, of which one may be a number.</summary>
/// <param name="Keyspace">Of a user-defined type, if it was given.</param>
internal sealed record TypeSyntax(string? Keyspace, string Name, ImmutableArray<TypeSyntax> Parameters)
{
    /// <summary>In quotes, and so the name of a user-defined type, whatever it is.</summary>
    public bool IsQuoted { get; init; }
}
