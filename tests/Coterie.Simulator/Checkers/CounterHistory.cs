using System.Globalization;

namespace Coterie.Simulator.Checkers;

/// <summary>
/// Checks counter reads. A value must include every increment acknowledged before the read began. Beyond those, it may include only
/// increments that began before the read ended, including ones whose outcome is unknown.
/// </summary>
public sealed class CounterHistory
{
    private readonly List<Increment> _increments = [];
    private string? _wrong;

    /// <param name="counter">The index of the counter.</param>
    public Increment Begin(int counter, long amount, long now)
    {
        var increment = new Increment(counter, amount, now);
        _increments.Add(increment);
        return increment;
    }

    /// <summary>Forgets an increment that was refused before it could be applied.</summary>
    public void NotApplied(Increment increment) => _increments.Remove(increment);

    public void Observe(int counter, long value, long invoked, long returned)
    {
        var (certain, least, most) = (0L, 0L, 0L);
        foreach (var one in _increments.Where(one => one.Counter == counter && one.Invoked <= returned))
        {
            if (one.Acknowledged <= invoked)
            {
                certain += one.Amount;
            }
            else
            {
                least += Math.Min(one.Amount, 0);
                most += Math.Max(one.Amount, 0);
            }
        }

        if (value < certain + least || value > certain + most)
        {
            _wrong ??= string.Create(
                CultureInfo.InvariantCulture,
                $"counter {counter} is {value}, which is too {(value < certain + least ? "little" : "much")}: acknowledged {certain}, at least {certain + least}, at most {certain + most}");
        }
    }

    /// <returns>A description of the violation, or null if there is none.</returns>
    public string? Check() => _wrong;

    public sealed class Increment(int counter, long amount, long invoked)
    {
        public int Counter => counter;

        public long Amount => amount;

        public long Invoked => invoked;

        /// <summary>When the increment was acknowledged, or <c>long.MaxValue</c> if it has not been.</summary>
        public long Acknowledged { get; set; } = long.MaxValue;
    }
}
