namespace Coterie.Model.Time;

/// <summary>Arithmetic on <see cref="TimeProvider"/> timestamps, whose unit depends on the provider.</summary>
public static class Timestamps
{
    /// <summary>Converts a time span to the provider's timestamp units.</summary>
    public static long UnitsOf(this TimeProvider time, TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);
}
