using System.Collections.Immutable;
using Coterie.Cql.Plans.Functions;
using Coterie.Cql.Syntax;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>A term that calls a function by name, operators and casts included.</summary>
internal sealed record Call(Term Term, string Function, ImmutableArray<Term> Arguments);

/// <summary>
/// Overload resolution, close to Cassandra's (<c>FunctionResolver</c>). The result must fit the needed type. An exact match of the
/// arguments wins, or else the only possible match. Expressions of numeric literals are computed in the needed type.
/// </summary>
/// <remarks>Each nested call is visited a constant number of times, because a statement may have a hundred thousand.</remarks>
internal sealed class OverloadChoice(TermBinder terms)
{
    private readonly Dictionary<Term, bool> _areNumbers = new(ReferenceEqualityComparer.Instance);

    /// <param name="needed">The needed result type; null if the context does not give one.</param>
    /// <returns>Null if the choice depends on an unknown result type or on a bind marker's type.</returns>
    /// <exception cref="CqlInvalidException">No overload fits.</exception>
    public Overload? Choose(Call call, CqlType? needed)
    {
        if (needed is not null && Numbers.IsNumber(needed) && IsOfNumbers(call.Term) && Overloads.Of(call.Function, call.Arguments.Select(_ => needed)) is { } ofOneType)
        {
            return ofOneType;
        }

        var types = call.Arguments.Select(TypeOf).ToList();
        if (!types.Contains(null) && Overloads.Of(call.Function, types!) is { } exact && IsGoodFor(exact, needed))
        {
            return exact;
        }

        var possible = Overloads.Of(call.Function).Where(overload => IsGoodFor(overload, needed) && Takes(overload, call.Arguments, types)).ToList();
        return possible switch
        {
            [] => throw Unknown(call),
            [var only] => only,
            [var first, ..] when call.Arguments is [MarkerTerm] && TimeFunctions.ResultOf(call.Function) is not null => first,
            _ when call.Term is OperationTerm && !call.Arguments.Any(static argument => argument is MarkerTerm) =>
                possible.Find(overload => overload.Parameters.All(type => type.Equals(needed))) ?? (call.Arguments.Any(IsComputedOfNumbers) ? possible[0] : null),
            _ => null,
        };
    }

    private static bool IsGoodFor(Overload overload, CqlType? needed) => needed is null || Fits.Of(overload.Result, needed) != Fit.None;

    private bool Takes(Overload overload, ImmutableArray<Term> arguments, List<CqlType?> types)
    {
        var takes = arguments.Length == overload.Parameters.Length;
        for (var i = 0; takes && i < arguments.Length; i++)
        {
            var parameter = overload.Parameters[i];
            takes = WithoutParentheses(arguments[i]) is LiteralTerm literal ? Fits.Of(literal, parameter) != Fit.None
                : types[i] is not { } type || Fits.Of(type, parameter) != Fit.None
                    || (IsComputedOfNumbers(arguments[i]) && Numbers.IsNumber(parameter) && (Numbers.IsWhole(type) || !Numbers.IsWhole(parameter)));
        }

        return takes;
    }

    /// <summary>The term's inferred type; null if it could have several types.</summary>
    private CqlType? TypeOf(Term term) => WithoutParentheses(term) is LiteralTerm literal ? Fits.Preferred(literal) : terms.TryInfer(term)?.Type;

    private static Term WithoutParentheses(Term term) => term is TupleTerm { Items: [var only] } ? WithoutParentheses(only) : term;

    /// <summary>Whether the term is an expression of numeric literals, computed in the target type. False in a selection, which has no target type.</summary>
    private bool IsComputedOfNumbers(Term term) => terms.Selection is null && WithoutParentheses(term) is not LiteralTerm && IsOfNumbers(term);

    private bool IsOfNumbers(Term term)
    {
        if (!_areNumbers.TryGetValue(term, out var areNumbers))
        {
            _areNumbers[term] = areNumbers = term switch
            {
                LiteralTerm literal => literal.Kind is LiteralKind.Integer or LiteralKind.Float,
                TupleTerm { Items: [var only] } => IsOfNumbers(only),
                NegationTerm negation => IsOfNumbers(negation.Of),
                OperationTerm operation => IsOfNumbers(operation.Left) && IsOfNumbers(operation.Right),
                FunctionTerm { Arguments: [var argument] } function => NumberFunctions.Names.Contains(function.Name) && IsOfNumbers(argument),
                _ => false,
            };
        }

        return areNumbers;
    }

    private static CqlInvalidException Unknown(Call call) => new(call.Term switch
    {
        OperationTerm operation => $"the '{operation.Operator}' operation is not supported between {TermText.Of(operation.Left)} and {TermText.Of(operation.Right)}",
        CastTerm cast => $"{TermText.Of(cast.Of)} cannot be cast to {cast.Type.Name}",
        _ => $"Invalid call to function system.{call.Function}, none of its type signatures match (known type signatures: {Signatures(call.Function)})",
    });

    private static string Signatures(string function) =>
        string.Join(", ", Overloads.Of(function).Select(static one => $"system.{one.Function} : ({string.Join(", ", one.Parameters.Select(static type => type.CqlName))}) -> {one.Result.CqlName}"));
}
