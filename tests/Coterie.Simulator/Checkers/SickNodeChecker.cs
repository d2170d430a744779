using System.Globalization;

namespace Coterie.Simulator.Checkers;

/// <summary>Checks which requests failed before, during and after one node's fault. Other checkers judge the values in answers.</summary>
/// <param name="Victims">The names of the nodes on the sick machine.</param>
public sealed record SickNodeChecker(IReadOnlyList<string> Victims, TimeSpan Began, TimeSpan Ended)
{
    /// <summary>
    /// How long after the start of a fault requests through other nodes may fail. Plain leaderless reads and
    /// writes must not fail even then.
    /// </summary>
    public static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(5);

    /// <summary>How long after the end of its fault a node may refuse requests.</summary>
    public static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(10);

    private const int TimesShown = 6;

    /// <summary>A class of requests counts as delayed by the sick node if most of its requests take longer than this.</summary>
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(1);

    /// <summary>
    /// When the node detected its sickness. It is set for faults whose detection may take longer than <see cref="DetectionTime"/>.
    /// </summary>
    public TimeSpan KnownFrom { get; init; }

    /// <summary>Returns a line for each broken rule and class of request, with the times of sending since the fault began.</summary>
    public IEnumerable<string> Check(IReadOnlyList<RecordedRequest> requests)
    {
        var failed =
            from request in requests
            let rule = BrokenRule(request)
            where rule is not null
            group request by $"{rule}: {request.Class.Name}" into same
            select $"{same.Key}: {Describe([.. same.OrderBy(static one => one.Sent)])}";
        var delayed =
            from request in requests
            where !Victims.Contains(request.Node) && request.Sent >= Began + DetectionTime && request.Sent < Ended
            group request by request.Class.Name into same
            let slow = same.Where(static one => one.End == RequestEnd.Succeeded && one.Ended - one.Sent > Slow).ToList()
            where slow.Count > Math.Max(1, same.Count() / 2)
            select $"slow through a healthy node: {same.Key}: {Describe(slow)}";
        return failed.Concat(delayed).Order(StringComparer.Ordinal);
    }

    private string? BrokenRule(RecordedRequest request)
    {
        var isDetected = request.Sent >= Began + DetectionTime;
        var isKnown = isDetected && request.Sent >= KnownFrom && request.Sent < Ended;
        return request switch
        {
            { End: RequestEnd.Succeeded } => null,
            { End: RequestEnd.Invalid } => "rejected as invalid",
            _ when request.Ended < Began => "failed before the fault",
            _ when request.Sent >= Ended + RecoveryTime => "failed after the fault",
            _ when !Victims.Contains(request.Node) => isDetected || request.Class.IsPlain ? "failed through a healthy node" : null,
            { End: RequestEnd.Failed } when isKnown => "neither answered nor refused by the sick node",
            _ => null,
        };
    }

    private string Describe(List<RecordedRequest> requests)
    {
        var times = requests.Take(TimesShown).Select(request => $"{Seconds(request.Sent - Began)} via {request.Node}");
        var more = requests.Count > TimesShown ? $", up to {Seconds(requests[^1].Sent - Began)}" : "";
        var first = requests[0];
        return $"{requests.Count}, at {string.Join(", ", times)}{more}. The first took {Seconds(first.Ended - first.Sent)}: {first.Text}";
    }

    private static string Seconds(TimeSpan span) => string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds:F2} s");
}
