namespace Coterie.Cql.Syntax;

/// <summary>A column name in the selection of a SELECT.</summary>
internal sealed record NameTerm(string Name) : Term;

/// <summary><c>count(*)</c> and <c>count(1)</c>.</summary>
internal sealed record CountOfRowsTerm : Term;

/// <param name="Operator">One of <c>+ - * / %</c>.</param>
internal sealed record OperationTerm(char Operator, Term Left, Term Right) : Term;

/// <summary><c>-(term)</c>. A minus sign before a number is part of the literal instead.</summary>
internal sealed record NegationTerm(Term Of) : Term;

/// <summary><c>cast(term as type)</c>.</summary>
internal sealed record CastTerm(Term Of, TypeSyntax Type) : Term;

/// <summary><c>m['k']</c>, <c>s['e']</c>.</summary>
internal sealed record ElementTerm(Term Of, Term Key) : Term;

/// <summary><c>m['a'..'k']</c>, with both bounds inclusive.</summary>
/// <param name="From">Null if there is no lower bound.</param>
/// <param name="To">Null if there is no upper bound.</param>
internal sealed record SliceTerm(Term Of, Term? From, Term? To) : Term;

/// <summary><c>address.city</c>.</summary>
internal sealed record FieldOfTerm(Term Of, string Field) : Term;
