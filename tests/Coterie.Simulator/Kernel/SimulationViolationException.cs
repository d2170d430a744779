namespace Coterie.Simulator.Kernel;

/// <summary>A simulation failed: work escaped its thread, an invariant was violated, or an awaited event never happened.</summary>
public sealed class SimulationViolationException(string message) : Exception(message);
