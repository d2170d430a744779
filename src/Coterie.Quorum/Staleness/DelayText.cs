using System.Globalization;
using Coterie.Model;

namespace Coterie.Quorum.Staleness;

/// <summary>
/// Parses delay distributions, in milliseconds: <c>2</c>, <c>uniform(1,5)</c>, <c>exp(10)</c> (the mean), <c>pareto(0.2,3)</c> (minimum and
/// shape), and <c>mix(0.9,0.2,10,1.7)</c>: Pareto(0.2, 10) with probability 0.9, otherwise exponential with rate 1.7 per millisecond.
/// </summary>
public static class DelayText
{
    public const string Forms = "2, uniform(1,5), exp(10), pareto(0.2,3), mix(0.9,0.2,10,1.7)";

    // Values outside these bounds are unrealistic for a database, and their sums would be meaningless.
    private const double LeastNumber = 1e-6;
    private const double MostNumber = 1e6;

    // The minimum Pareto shape. The largest Pareto delay is least · 2^(53 / shape), since the smallest random number is 2⁻⁵³. A shape of 0.01
    // would overflow a double and produce NaNs. With this minimum, delays are at most 10¹⁶⁶ and all sums are finite.
    private const double LeastShape = 0.1;

    /// <summary>Returns null if the text matches none of the forms, or a number is out of range.</summary>
    public static Delay? Parse(string text) => Parse(text, out _);

    /// <param name="problem">Why a well-formed delay was rejected; null if it was not, or there is no specific reason.</param>
    /// <inheritdoc cref="Parse(string)"/>
    public static Delay? Parse(string text, out string? problem)
    {
        problem = null;
        text = text.Trim();
        var open = text.IndexOf('(', StringComparison.Ordinal);
        var form = open < 0 ? "" : text[..open].Trim();
        if (open >= 0 && !text.EndsWith(')'))
        {
            return null;
        }

        if (Numbers(open < 0 ? text : text[(open + 1)..^1]) is not { } numbers)
        {
            return null;
        }

        problem = ShapeProblem(text, form, numbers);
        return (form, numbers) switch
        {
            ("", [var value]) when value is 0 || IsSize(value) => new ConstantDelay(value),
            ("uniform", [var least, var most]) when (least is 0 || IsSize(least)) && IsSize(most) && least <= most => new UniformDelay(least, most),
            ("exp", [var mean]) when IsSize(mean) => ParetoExponentialDelay.Exponential(mean),
            ("pareto", [var least, var shape]) when IsSize(least) && IsShape(shape) => ParetoExponentialDelay.Pareto(least, shape),
            ("mix", [var chance, var least, var shape, var rate]) when chance is >= 0 and <= 1 && IsSize(least) && IsShape(shape) && IsSize(rate) =>
                new ParetoExponentialDelay(chance, least, shape, rate),
            _ => null,
        };
    }

    private static bool IsSize(double value) => value is >= LeastNumber and <= MostNumber;

    private static bool IsShape(double value) => value is >= LeastShape and <= MostNumber;

    private static string? ShapeProblem(string text, string form, double[] numbers)
    {
        double? shape = (form, numbers) switch
        {
            ("pareto", [_, var its]) => its,
            ("mix", [_, _, var its, _]) => its,
            _ => null,
        };
        return shape is > 0 and < LeastShape
            ? string.Create(CultureInfo.InvariantCulture, $"the shape of a Pareto delay must be at least {LeastShape}: below that, its longest delays are not finite; not '{Quoted.Of(text)}'")
            : null;
    }

    private static double[]? Numbers(string text)
    {
        var parts = text.Split(',');
        var numbers = new double[parts.Length];
        for (var i = 0; i < parts.Length; i++)
        {
            if (!double.TryParse(parts[i], NumberStyles.Float, CultureInfo.InvariantCulture, out numbers[i]))
            {
                return null;
            }
        }

        return numbers;
    }
}
