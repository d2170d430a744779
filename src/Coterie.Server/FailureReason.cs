namespace Coterie.Server;

/// <summary>Why the cluster could not execute a valid request.</summary>
public enum FailureReason
{
    /// <summary>Too few replicas were alive.</summary>
    Unavailable,

    /// <summary>A queue was full, or the request's role was over its limits.</summary>
    Overloaded,

    /// <summary>Replicas did not answer in time, or answered with an error.</summary>
    Failed,
}
