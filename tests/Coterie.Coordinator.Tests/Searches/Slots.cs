namespace Coterie.Coordinator.Tests.Searches;

/// <summary>An immutable array of up to four values, with value equality.</summary>
internal readonly record struct Slots<T>(T First, T Second, T Third, T Fourth)
{
    public Slots(T each)
        : this(each, each, each, each)
    {
    }

    public T this[int index] => index switch
    {
        0 => First,
        1 => Second,
        2 => Third,
        _ => Fourth,
    };

    public Slots<T> With(int index, T value) => index switch
    {
        0 => this with { First = value },
        1 => this with { Second = value },
        2 => this with { Third = value },
        _ => this with { Fourth = value },
    };
}
