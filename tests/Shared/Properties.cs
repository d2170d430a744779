using CsCheck;

namespace Coterie;

/// <summary>
/// Checks properties with CsCheck. The quick and integration tiers try a tenth of the inputs, and the same ones in every run. The long tier tries all, with fresh seeds.
/// </summary>
internal static class Properties
{
    /// <summary>CsCheck's default.</summary>
    private const int Few = 100;

    /// <param name="inputs">The generator.</param>
    /// <param name="assert">Throws if the property does not hold.</param>
    /// <param name="iterations">How many inputs the long tier tries.</param>
    /// <param name="inEveryTier">Makes every tier try that many inputs, for tests that count outcomes across them.</param>
    public static void ForAll<T>(this Gen<T> inputs, Action<T> assert, int iterations = Few, bool inEveryTier = false)
    {
        var count = inEveryTier || Tier.IsLong ? iterations : Math.Max(iterations / 10, Math.Min(iterations, Few));
#pragma warning disable RS0030 // The one use: tests call this method instead.
        Check.Sample(Tier.IsLong ? inputs : new Seeded<T>(inputs), assert, iter: count, threads: 1);
#pragma warning restore RS0030
    }

    public static void ForAll<T>(this Gen<T> inputs, Func<T, bool> holds, int iterations = Few) =>
        inputs.ForAll(input => Assert.True(holds(input)), iterations);

    public static void ForAll<T1, T2>(this Gen<(T1, T2)> inputs, Action<T1, T2> assert, int iterations = Few, bool inEveryTier = false) =>
        inputs.ForAll(input => assert(input.Item1, input.Item2), iterations, inEveryTier);

    public static void ForAll<T1, T2>(this Gen<(T1, T2)> inputs, Func<T1, T2, bool> holds, int iterations = Few) =>
        inputs.ForAll(input => holds(input.Item1, input.Item2), iterations);

    public static void ForAll<T1, T2, T3>(this Gen<(T1, T2, T3)> inputs, Action<T1, T2, T3> assert, int iterations = Few, bool inEveryTier = false) =>
        inputs.ForAll(input => assert(input.Item1, input.Item2, input.Item3), iterations, inEveryTier);

    public static void ForAll<T1, T2, T3>(this Gen<(T1, T2, T3)> inputs, Func<T1, T2, T3, bool> holds, int iterations = Few) =>
        inputs.ForAll(input => holds(input.Item1, input.Item2, input.Item3), iterations);

    public static void ForAll<T1, T2, T3, T4>(this Gen<(T1, T2, T3, T4)> inputs, Action<T1, T2, T3, T4> assert, int iterations = Few) =>
        inputs.ForAll(input => assert(input.Item1, input.Item2, input.Item3, input.Item4), iterations);

    /// <summary>Makes all inputs deterministic, so a failure repeats without its seed. CsCheck's seed fixes only the first.</summary>
    private sealed class Seeded<T>(Gen<T> inputs) : Gen<T>
    {
        private readonly PCG _random = new(stream: 1, seed: 1);

        public override T Generate(PCG pcg, Size? min, out Size size) => inputs.Generate(_random, min, out size);
    }
}
