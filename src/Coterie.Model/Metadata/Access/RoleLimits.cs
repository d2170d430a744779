namespace Coterie.Model.Metadata.Access;

/// <summary>A role's request limits on each node, summed over all of its connections. 0 means unlimited.</summary>
public readonly record struct RoleLimits(int RequestsPerSecond, int RequestsInFlight)
{
    public const string RequestsPerSecondName = "requests_per_second";
    public const string RequestsInFlightName = "requests_in_flight";

    /// <summary>The highest value that either limit can have. It exceeds what a node can serve for all clients together.</summary>
    public const int MaxValue = 1_000_000;

    public static RoleLimits None => default;

    /// <summary>The limits that are set, sorted by name, as they appear in the role's OPTIONS.</summary>
    public IEnumerable<(string Name, int Value)> Options
    {
        get
        {
            if (RequestsInFlight > 0)
            {
                yield return (RequestsInFlightName, RequestsInFlight);
            }

            if (RequestsPerSecond > 0)
            {
                yield return (RequestsPerSecondName, RequestsPerSecond);
            }
        }
    }
}
