namespace Coterie.Coordinator.Writes;

/// <summary>A condition is on more rows than one answer of a replica holds. Becomes <see cref="ConditionalOutcome.IsTooLarge"/>.</summary>
internal sealed class TooMuchToCompareException() : Exception("conditions on more rows than one answer holds");
