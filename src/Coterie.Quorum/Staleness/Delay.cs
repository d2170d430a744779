using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Coterie.Quorum.Staleness;

/// <summary>The delay distribution of one kind of message, in milliseconds, sampled by inverse transform.</summary>
public abstract class Delay
{
    /// <summary>The distribution in the syntax that <see cref="DelayText"/> parses.</summary>
    public abstract string Text { get; }

    /// <summary>Converts uniform random numbers in (0, 1] into delays, in place.</summary>
    public abstract void Draw(Span<double> uniform);

    protected static string Number(double value) => value.ToString("0.######", CultureInfo.InvariantCulture);
}

/// <summary>A fixed delay.</summary>
public sealed class ConstantDelay(double milliseconds) : Delay
{
    public override string Text => Number(milliseconds);

    public override void Draw(Span<double> uniform) => uniform.Fill(milliseconds);
}

/// <summary>A delay uniformly distributed between two bounds.</summary>
public sealed class UniformDelay(double least, double most) : Delay
{
    public override string Text => $"uniform({Number(least)},{Number(most)})";

    public override void Draw(Span<double> uniform)
    {
        foreach (ref var value in uniform)
        {
            value = least + ((most - least) * value);
        }
    }
}

/// <summary>
/// A mixture of a Pareto body and an exponential tail, as fitted to production measurements by Bailis and others (VLDB 2012, table 3). A
/// body probability of 0 gives a pure exponential distribution, and 1 a pure Pareto one.
/// </summary>
/// <param name="bodyChance">The probability of the Pareto component.</param>
/// <param name="least">The Pareto minimum, xₘ.</param>
/// <param name="shape">The Pareto shape, α.</param>
/// <param name="rate">The exponential rate λ, per millisecond; the mean is 1/λ.</param>
public sealed class ParetoExponentialDelay(double bodyChance, double least, double shape, double rate) : Delay
{
    public override string Text =>
        bodyChance == 0 ? $"exp({Number(1 / rate)})"
        : bodyChance == 1 ? $"pareto({Number(least)},{Number(shape)})"
        : $"mix({Number(bodyChance)},{Number(least)},{Number(shape)},{Number(rate)})";

    public static ParetoExponentialDelay Exponential(double mean) => new(0, 1, 1, 1 / mean);

    public static ParetoExponentialDelay Pareto(double least, double shape) => new(1, least, shape, 1);

    /// <summary>Converts uniform random numbers into delays, four at a time. Each number first selects the component: Pareto if the number is at most that
    /// component's probability, otherwise exponential. It is then rescaled to v in (0, 1]. −ln v is exponential with mean 1, and xₘ·exp(−ln v / α) is
    /// Pareto.</summary>
    // Skip tiered compilation, or the console's first request would run unoptimized code.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Draw(Span<double> uniform)
    {
        var vectors = MemoryMarshal.Cast<double, Vector256<double>>(uniform);
        for (var i = 0; i < vectors.Length; i++)
        {
            vectors[i] = Draw(vectors[i]);
        }

        for (var i = vectors.Length * Vector256<double>.Count; i < uniform.Length; i++)
        {
            uniform[i] = Draw(Vector256.Create(uniform[i])).ToScalar();
        }
    }

    private Vector256<double> Draw(Vector256<double> u)
    {
        var isBody = Vector256.LessThanOrEqual(u, Vector256.Create(bodyChance));

        // Guard both divisors: if the mixture has only one component, the other component's branch would divide by zero.
        var body = u / Vector256.Create(Math.Max(bodyChance, double.Epsilon));
        var tail = (u - Vector256.Create(bodyChance)) / Vector256.Create(bodyChance < 1 ? 1 - bodyChance : 1);
        var exponential = -Vector256.Log(Vector256.ConditionalSelect(isBody, body, tail));
        return Vector256.ConditionalSelect(
            isBody,
            Vector256.Create(least) * Vector256.Exp(exponential / Vector256.Create(shape)),
            exponential / Vector256.Create(rate));
    }
}

/// <summary>An empirical distribution that draws uniformly from measured samples.</summary>
public sealed class SampledDelay : Delay
{
    private readonly double[] _samples;

    /// <exception cref="ArgumentException">There are no samples, or one is negative or not finite.</exception>
    public SampledDelay(IReadOnlyList<double> samples)
    {
        if (samples.Count == 0 || samples.Any(static sample => !double.IsFinite(sample) || sample < 0))
        {
            throw new ArgumentException("there must be samples, none of them negative", nameof(samples));
        }

        _samples = [.. samples];
    }

    public override string Text => $"{_samples.Length} samples";

    public override void Draw(Span<double> uniform)
    {
        foreach (ref var value in uniform)
        {
            value = _samples[Math.Min(_samples.Length - 1, (int)(value * _samples.Length))];
        }
    }
}
