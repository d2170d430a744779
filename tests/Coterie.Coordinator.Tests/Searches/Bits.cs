using System.Collections;
using System.Numerics;

namespace Coterie.Coordinator.Tests.Searches;

/// <summary>An immutable set of the numbers 0 to 15, with value equality.</summary>
internal readonly record struct Bits(ushort Mask) : IEnumerable<int>
{
    public bool IsEmpty => Mask == 0;

    public int Lowest => BitOperations.TrailingZeroCount(Mask);

    public static Bits Of(params IEnumerable<int> numbers) => numbers.Aggregate(default(Bits), static (all, number) => all.With(number));

    public bool Has(int number) => (Mask >> number & 1) != 0;

    public Bits With(int number) => new((ushort)(Mask | (1 << number)));

    public Bits Without(int number) => new((ushort)(Mask & ~(1 << number)));

    public IEnumerator<int> GetEnumerator()
    {
        for (var rest = this; !rest.IsEmpty; rest = rest.Without(rest.Lowest))
        {
            yield return rest.Lowest;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
