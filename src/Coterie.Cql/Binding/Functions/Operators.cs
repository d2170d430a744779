using Coterie.Cql.Plans.Functions;
using Coterie.Model.Types;

namespace Coterie.Cql.Binding.Functions;

/// <summary>The binary operators and unary minus, as function overloads.</summary>
internal static class Operators
{
    public const string Negation = "_negate";

    public static string NameOf(char symbol) => symbol switch { '+' => "_add", '-' => "_substract", '*' => "_multiply", '/' => "_divide", _ => "_modulo" };

    public static IEnumerable<Overload> All() =>
    [
        .. from symbol in "+-*/%" from left in Numbers.Operands from right in Numbers.Operands select OfNumbers(symbol, left, right),
        .. from type in Numbers.Operands select new Overload(Negation, type, [type], values => Numbers.Negate(type, values[0])),
        Joined(NativeType.Text, NativeType.Text),
        Joined(NativeType.Ascii, NativeType.Ascii),
        Joined(NativeType.Text, NativeType.Ascii),
        Joined(NativeType.Ascii, NativeType.Text),
        .. from symbol in "+-" from type in (CqlType[])[NativeType.Timestamp, NativeType.Date] select TimeFunctions.Moved(symbol, type),
    ];

    private static Overload OfNumbers(char symbol, CqlType left, CqlType right)
    {
        var type = Numbers.Common(left, right);
        return new Overload(NameOf(symbol), type, [left, right], values => Numbers.Compute(symbol, type, left, values[0], right, values[1]));
    }

    private static Overload Joined(CqlType left, CqlType right) =>
        new(NameOf('+'), left.Equals(right) ? left : NativeType.Text, [left, right], static values => [.. values[0]!, .. values[1]!]);
}
