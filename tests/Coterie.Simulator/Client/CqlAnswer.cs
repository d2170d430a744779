namespace Coterie.Simulator.Client;

/// <summary>How a statement ended, as its client saw it.</summary>
public enum CqlOutcome : byte
{
    Ok,

    /// <summary>The statement was refused before any of it was applied.</summary>
    Unavailable,

    /// <summary>The node reported a timeout, failure or overload, so the statement may or may not have been applied.</summary>
    Unknown,

    /// <summary>The statement was rejected as invalid. In a simulation, that is a bug in the workload or the server.</summary>
    Refused,

    /// <summary>The connection broke or could not be made, or no answer came in time.</summary>
    Broken,
}

/// <param name="Rows">The column values as bytes, or null for a missing value. Empty unless the statement returns rows.</param>
public sealed record CqlAnswer(CqlOutcome Outcome, string Text, IReadOnlyList<byte[]?[]> Rows)
{
    /// <summary>Where the next page begins; null if this was the last.</summary>
    public byte[]? PagingState { get; init; }

    /// <summary>The write type of a write timeout error; otherwise null.</summary>
    public string? WriteType { get; init; }

    /// <summary>The warnings that came with a result.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public static CqlAnswer Broken(string why) => new(CqlOutcome.Broken, why, []);
}
