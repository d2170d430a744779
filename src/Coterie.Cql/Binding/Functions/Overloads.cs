using System.Collections.Frozen;
using System.Collections.Immutable;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>The registry of overloaded functions, including operators and casts.</summary>
internal static class Overloads
{
    private static readonly ImmutableArray<Overload> All = [.. Operators.All(), .. NumberFunctions.All(), .. TimeFunctions.All(), .. Casts.All()];

    private static readonly FrozenDictionary<string, ImmutableArray<Overload>> ByName =
        All.GroupBy(static overload => overload.Function, StringComparer.Ordinal).ToFrozenDictionary(static group => group.Key, static group => group.ToImmutableArray(), StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, Overload> BySignature = All.ToFrozenDictionary(static overload => Signature(overload.Function, overload.Parameters), StringComparer.Ordinal);

    /// <summary>The function's overloads in the order in which they are tried; empty if it is not overloaded.</summary>
    public static ImmutableArray<Overload> Of(string function) => ByName.GetValueOrDefault(function, []);

    /// <summary>The overload with exactly these parameter types, or null.</summary>
    public static Overload? Of(string function, IEnumerable<CqlType> parameters) => BySignature.GetValueOrDefault(Signature(function, parameters));

    private static string Signature(string function, IEnumerable<CqlType> parameters) => $"{function}({string.Join(", ", parameters.Select(static type => type.CqlName))})";
}
