namespace Coterie.Clients.Requests;

/// <summary>Classifies the final errors of requests, for the parts that are built on the client.</summary>
internal static class Errors
{
    /// <summary>Whether the cluster was unavailable, overloaded or too slow.</summary>
    public static bool IsOutage(this Exception error) => error is NotAppliedException or UnknownOutcomeException;

    /// <summary>The protocol has no code for this.</summary>
    public static bool IsMissingTable(this InvalidRequestException error) =>
        error.Message.Contains("unconfigured table", StringComparison.Ordinal)
        || error.Message.Contains("does not exist", StringComparison.Ordinal);
}
