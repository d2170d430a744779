namespace Coterie.Model.Time;

/// <summary>A write must be later than a stored one, and the stored one has the largest timestamp.</summary>
public sealed class LastTimestampException() : Exception($"A row was written or deleted with the largest timestamp, {long.MaxValue}, so no write can be later. Without a condition, the request's other rows have been written");
