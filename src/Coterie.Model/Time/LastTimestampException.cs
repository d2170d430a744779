namespace Coterie.Model.Time;

/// <summary>A write must be later than a stored one, and the stored one has the largest timestamp.</summary>
public sealed class LastTimestampException() : Exception($"The row was written or deleted with the largest timestamp, {long.MaxValue}, so no write can be later");
