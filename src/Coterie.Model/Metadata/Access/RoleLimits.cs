namespace Coterie.Model.Metadata.Access;

/// <summary>What a role may take of each node, over all of its connections. 0: as much as there is.</summary>
public readonly record struct RoleLimits(int RequestsPerSecond, int RequestsInFlight)
{
    public const string RequestsPerSecondName = "requests_per_second";
    public const string RequestsInFlightName = "requests_in_flight";

    /// <summary>Of both. A node does less than that for all of its clients together.</summary>
    public const int Most = 1_000_000;

    public static RoleLimits None => default;

    /// <summary>Those that there are, by name and in its order, as OPTIONS of the role.</summary>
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
