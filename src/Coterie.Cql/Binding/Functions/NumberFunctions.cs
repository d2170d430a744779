using System.Collections.Immutable;
using System.Numerics;
using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>Math functions of one number. The result has the argument's type.</summary>
internal static class NumberFunctions
{
    public static ImmutableArray<string> Names { get; } = ["abs", "round", "exp", "log", "log10"];

    public static IEnumerable<Overload> All() => Numbers.Operands.SelectMany(static type => (Overload[])
    [
        new("abs", type, [type], type.Equals(NativeType.Decimal) ? static values => BigDecimal.Read(values[0]) is var value && value.Unscaled.Sign < 0 ? (-value).ToBytes() : values[0]
            : Numbers.IsWhole(type) ? values => Numbers.FromInteger(type, BigInteger.Abs(Numbers.ToInteger(type, values[0])))
            : values => Numbers.FromDouble(type, Math.Abs(Numbers.ToDouble(type, values[0])))),
        new("round", type, [type], type.Equals(NativeType.Decimal) ? static values => new BigDecimal(BigDecimal.Read(values[0]).Round(0).At(0), 0).ToBytes()
            : Numbers.IsWhole(type) ? static values => values[0]
            : values => Numbers.FromDouble(type, Rounded(Numbers.ToDouble(type, values[0])))),
        Of("exp", type, Math.Exp, DecimalMath.Exp),
        Of("log", type, Math.Log, DecimalMath.Log),
        Of("log10", type, Math.Log10, DecimalMath.Log10),
    ]);

    /// <summary>Computes decimal and varint as decimals, and all other types as doubles.</summary>
    private static Overload Of(string name, CqlType type, Func<double, double> compute, Func<BigDecimal, BigDecimal> computeDecimal) => new(
        name,
        type,
        [type],
        type.Equals(NativeType.Decimal) || type.Equals(NativeType.Varint)
            ? values => Numbers.Convert(NativeType.Decimal, computeDecimal(Numbers.ToDecimal(type, values[0])).ToBytes(), type)
            : values => Numbers.Convert(NativeType.Double, Numbers.FromDouble(NativeType.Double, compute(Numbers.ToDouble(type, values[0]))), type));

    /// <summary>Rounds halves up, as Java does. Adding 0.5 first would also round up the double just below 0.5.</summary>
    private static double Rounded(double value) => Math.Floor(value) is var floor && value - floor >= 0.5 ? floor + 1 : floor;
}
