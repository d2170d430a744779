namespace Coterie.Simulator.Checkers;

public enum OperationKind : byte
{
    Write,
    Read,
}

/// <summary>One operation on one last-write-wins cell, as its client saw it.</summary>
/// <param name="Order">A write's unique rank in timestamp order. For a read, the rank of the value read, or 0 if absent.</param>
/// <param name="Invoked">The virtual time at which the operation began, in ticks.</param>
/// <param name="Ended">When the operation was acknowledged or returned. Null for a write that failed or whose outcome is unknown.</param>
public readonly record struct RegisterOperation(OperationKind Kind, long Order, long Invoked, long? Ended);

/// <summary>The consistency guarantee that a history is checked against; see docs/consistency.md.</summary>
public enum RegisterRule : byte
{
    /// <summary>Linearizable register: R + W &gt; N, 2R &gt; N, blocking read repair, timestamps in real-time order.</summary>
    Full,

    /// <summary>Like Full, but with clock skew: reads are monotonic and see every write that took effect before they began.</summary>
    Begin,

    /// <summary>R + W &gt; N without blocking repair, or 2R ≤ N: every write acknowledged before the read began is seen or superseded.</summary>
    Recency,

    /// <summary>R + W ≤ N: a read may be stale, but returns only values that have been written.</summary>
    Real,
}

/// <summary>A read that violates the rule, and the reason.</summary>
public sealed record RegisterViolation(RegisterOperation Read, string Why);
