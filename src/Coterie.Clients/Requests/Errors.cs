namespace Coterie.Clients.Requests;

/// <summary>Makes and classifies the final errors of requests.</summary>
internal static class Errors
{
    /// <summary>Whether the cluster was unavailable, overloaded or too slow.</summary>
    public static bool IsOutage(this Exception error) => error is NotAppliedException or UnknownOutcomeException;

    /// <summary>The error of a request that never got one of the client's permits.</summary>
    public static NotAppliedException NoPermit(CoterieClientOptions options) =>
        new($"Nothing was applied: {options.MaxRequests} other requests were in flight until the timeout");

    /// <summary>
    /// Whether the error says that a table does not exist. It checks the message, because the protocol has no error code for this.
    /// </summary>
    public static bool IsMissingTable(this InvalidRequestException error) =>
        error.Message.Contains("unconfigured table", StringComparison.Ordinal)
        || error.Message.Contains("does not exist", StringComparison.Ordinal);
}
