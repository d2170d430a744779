namespace Coterie.Model.Time;

/// <summary>Thrown when a write must be newer than stored data that already has the maximum timestamp.</summary>
public sealed class LastTimestampException() : Exception(
    $"A row was written or deleted with the largest timestamp, {long.MaxValue}, so no write can be later. "
    + "Without a condition, the request's other rows have been written");
