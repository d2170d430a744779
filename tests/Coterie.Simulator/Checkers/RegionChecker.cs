using System.Globalization;

namespace Coterie.Simulator.Checkers;

/// <summary>Checks which requests failed or waited while one region was away. Other checkers judge the values in answers.</summary>
/// <param name="Away">The names of the nodes in the region that was cut off or lost.</param>
/// <param name="RoundTrip">The round trip between regions. A request that takes this long has waited for a far node.</param>
public sealed record RegionChecker(IReadOnlyList<string> Away, TimeSpan Began, TimeSpan Ended, TimeSpan RoundTrip)
{
    /// <summary>How long after the start of the fault requests that need a majority of all regions may fail.</summary>
    public static readonly TimeSpan FailoverTime = TimeSpan.FromSeconds(5);

    /// <summary>How long after the end of the fault any request may fail.</summary>
    public static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(15);

    /// <summary>Whether the region's nodes were down. Otherwise they ran on, and served their own clients.</summary>
    public bool WasLost { get; init; }

    /// <summary>Whether the other regions have most of the nodes and copies.</summary>
    public bool HasMajority { get; init; }

    /// <summary>Returns a line for each broken rule and class of request.</summary>
    public IEnumerable<string> Check(IReadOnlyList<RecordedRequest> requests) =>
        from request in requests
        let rule = BrokenRule(request)
        where rule is not null
        group request by $"{rule}: {request.Class.Name}" into same
        let first = same.MinBy(static one => one.Sent)!
        orderby same.Key
        select string.Create(
            CultureInfo.InvariantCulture,
            $"{same.Key}: {same.Count()}, the first at {(first.Sent - Began).TotalSeconds:F2} s via {first.Node}, "
                + $"which took {(first.Ended - first.Sent).TotalSeconds:F3} s: {first.Text}");

    private string? BrokenRule(RecordedRequest request)
    {
        var isOfAway = Away.Contains(request.Node);
        var isInFault = request.Ended >= Began && request.Sent < Ended + RecoveryTime;
        return request switch
        {
            { End: RequestEnd.Invalid } => "rejected as invalid",
            _ when isOfAway && WasLost && isInFault => null,
            { Class.IsLocal: true, End: not RequestEnd.Succeeded } => "a local request failed",
            { Class.IsLocal: true } when request.Ended - request.Sent >= RoundTrip => "a local request waited",
            { End: RequestEnd.Succeeded } => null,
            _ when !isInFault => "failed while all regions were there",
            _ when HasMajority && !isOfAway && request.Sent >= Began + FailoverTime => "failed in spite of a majority",
            _ => null,
        };
    }
}
