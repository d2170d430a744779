namespace Coterie.Model.Time;

/// <summary>Arithmetic on the timestamps of a <see cref="TimeProvider"/>, which have a unit of their own.</summary>
public static class Timestamps
{
    /// <summary>What to add to a timestamp to move it on by the span.</summary>
    public static long UnitsOf(this TimeProvider time, TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);
}
