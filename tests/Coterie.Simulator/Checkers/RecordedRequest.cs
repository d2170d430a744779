namespace Coterie.Simulator.Checkers;

/// <summary>How a request of either protocol ended, as a stock driver would classify it.</summary>
public enum RequestEnd
{
    Succeeded,

    /// <summary>Drivers try again: Unavailable, IsBootstrapping, Overloaded, HTTP 503, throttling, or no connection.</summary>
    Retryable,

    /// <summary>A timeout, a failure of replicas, a conflict with a transaction, or no answer.</summary>
    Failed,

    /// <summary>An error that says that the request itself is wrong, such as a table that does not exist.</summary>
    Invalid,
}

/// <param name="Name">The name under which a report groups such requests.</param>
/// <param name="IsPlain">Whether it is a plain leaderless read or write, which must succeed from the start of a fault.</param>
public sealed record RequestClass(string Name, bool IsPlain = false)
{
    /// <summary>Whether the request needs only the nodes of its own data centre.</summary>
    public bool IsLocal { get; init; }
}

/// <param name="Node">The name of the node to which the request was sent.</param>
/// <param name="Text">The error message, if the request did not succeed.</param>
public sealed record RecordedRequest(RequestClass Class, string Node, TimeSpan Sent, TimeSpan Ended, RequestEnd End, string Text);
