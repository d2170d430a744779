using System.Globalization;
using System.Numerics;

namespace Coterie.Cql.Plans.Functions;

/// <summary>Exponentials and logarithms of decimals to 32 digits, computed in fixed-point integer arithmetic.</summary>
internal static class DecimalMath
{
    private const int Digits = 32;

    /// <summary>Extra digits computed beyond the requested precision.</summary>
    private const int GuardDigits = 30;

    /// <summary>The largest argument that exp accepts. Even much smaller arguments give results that are too large to be useful.</summary>
    private const int ExponentMax = 1_000_000_000;

    /// <exception cref="OverflowException"/>
    public static BigDecimal Exp(BigDecimal value)
    {
        if (value.Unscaled.IsZero)
        {
            return new BigDecimal(1, 0);
        }

        if (BigInteger.Abs(value.ToInteger()) > ExponentMax)
        {
            throw new OverflowException("Overflow");
        }

        var (result, exponent) = Exp(value, Digits + GuardDigits);
        return new BigDecimal(result, Digits + GuardDigits - exponent).RoundDigits(Digits);
    }

    /// <exception cref="ArithmeticException">The number is not above zero.</exception>
    public static BigDecimal Log(BigDecimal value) => Log(value, Digits);

    /// <exception cref="ArithmeticException">The number is not above zero.</exception>
    public static BigDecimal Log10(BigDecimal value)
    {
        // Matches Cassandra's library: log10(100) is 2, and log10(1000) is 3.0000000000000000000000000000000.
        var precision = Digits + 2;
        return Log(value, precision).Divide(Log(new BigDecimal(10, 0), precision), precision).RoundDigits(Digits);
    }

    private static BigDecimal Log(BigDecimal value, int digits)
    {
        if (value.Unscaled.Sign <= 0)
        {
            throw new ArithmeticException("Logarithm of number zero or less");
        }

        if (value.WithoutTrailingZeros() == new BigDecimal(1, 0))
        {
            return new BigDecimal(0, 0);
        }

        // A value near one has a logarithm near zero, which needs correspondingly more decimal places.
        var exponent = value.Exponent;
        var places = digits + GuardDigits + (exponent is 0 or -1 ? Math.Max(0, -(value + new BigDecimal(-1, 0)).Exponent) : 0);
        var one = BigInteger.Pow(10, places);
        var mantissa = new BigDecimal(value.Unscaled, value.Precision - 1).Round(places);

        // log(m) = y + log(m / e^y), where the second term is tiny if y is a good estimate.
        var near = BigDecimal.Parse(Math.Log(double.Parse(mantissa.Round(17).ToString(), CultureInfo.InvariantCulture)).ToString("F17", CultureInfo.InvariantCulture));
        var (power, tens) = Exp(-near, places);
        var rest = mantissa.At(places) * power / one;
        rest = tens < 0 ? rest / BigInteger.Pow(10, -tens) : rest * BigInteger.Pow(10, tens);
        var result = near.At(places) + LogNearOne(rest, one) + (exponent * LogOfTen(one));
        return new BigDecimal(result, places).RoundDigits(digits);
    }

    /// <summary>e^value = result × 10^exponent, where result is a fixed-point number below ten.</summary>
    private static (BigInteger Result, int Exponent) Exp(BigDecimal value, int places)
    {
        const int Halvings = 8;
        var one = BigInteger.Pow(10, places + GuardDigits);
        var scaled = value.Round(places + GuardDigits).At(places + GuardDigits);
        var logOfTen = LogOfTen(one);
        var exponent = BigInteger.Divide(scaled - (scaled.Sign < 0 ? logOfTen - 1 : 0), logOfTen);
        var rest = (scaled - (exponent * logOfTen)) >> Halvings;
        var (sum, term) = (one, one);
        for (var i = 1; !term.IsZero; i++)
        {
            term = term * rest / (one * i);
            sum += term;
        }

        for (var i = 0; i < Halvings; i++)
        {
            sum = sum * sum / one;
        }

        return (sum / BigInteger.Pow(10, GuardDigits), (int)exponent);
    }

    /// <summary>Returns ln(10) in fixed point, computed as 3 ln(2) + ln(5/4).</summary>
    private static BigInteger LogOfTen(BigInteger one) => (3 * LogNearOne(2 * one, one)) + LogNearOne(5 * one / 4, one);

    /// <summary>log(x) = 2 artanh((x - 1) / (x + 1)). The series converges faster as x approaches one.</summary>
    private static BigInteger LogNearOne(BigInteger value, BigInteger one)
    {
        var ratio = (value - one) * one / (value + one);
        var square = ratio * ratio / one;
        var (sum, power) = (BigInteger.Zero, ratio);
        for (var i = 1; !power.IsZero; i += 2)
        {
            sum += power / i;
            power = power * square / one;
        }

        return 2 * sum;
    }
}
