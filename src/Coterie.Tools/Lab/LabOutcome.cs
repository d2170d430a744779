using Coterie.Protocol;

namespace Coterie.Tools.Lab;

/// <summary>The outcome of a write, as its client knows it.</summary>
public enum LabOutcome : byte
{
    /// <summary>No answer yet.</summary>
    Pending,

    /// <summary>The cluster reported the write as applied.</summary>
    Acknowledged,

    /// <summary>The cluster reported the write as not applied.</summary>
    Failed,

    /// <summary>The write may or may not have been applied, and may still be applied later.</summary>
    Unknown,
}

/// <summary>The outcome of a request, with its result or the reason why it was not acknowledged.</summary>
/// <param name="WasTriedWithoutAnswer">True if an attempt got no response, or Overloaded. It may still be applied later.</param>
public readonly record struct LabAnswer(LabOutcome Outcome, string? Reason, CqlResult? Result = null, bool WasTriedWithoutAnswer = false)
{
    /// <summary>The CQL address of the node whose error ended the request; null if it succeeded, or if no node was left to try.</summary>
    public string? FailedAt { get; init; }
}
