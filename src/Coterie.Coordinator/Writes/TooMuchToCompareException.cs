namespace Coterie.Coordinator.Writes;

/// <summary>A condition covers more rows than fit in one reply. Reported as <see cref="ConditionalOutcome.IsTooLarge"/>.</summary>
internal sealed class TooMuchToCompareException() : Exception("conditions on more rows than one answer holds");
