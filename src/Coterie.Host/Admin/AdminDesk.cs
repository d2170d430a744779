using Coterie.Host.Admin.Access;

namespace Coterie.Host.Admin;

/// <summary>All that this node can be asked, by path: at its admin address, and by its peers.</summary>
/// <param name="routes">What is read.</param>
/// <param name="jobs">What is begun.</param>
internal sealed class AdminDesk(IReadOnlyDictionary<string, AdminRoute> routes, IReadOnlyDictionary<string, AdminJob> jobs)
{
    public IEnumerable<string> Paths => routes.Keys.Concat(jobs.Keys);

    /// <summary>Only whether the node is well, and its metrics.</summary>
    public AdminDesk ForWatching() => new(
        routes.Where(static route => AdminNeeds.Of(route.Key) is AdminNeed.Nothing or AdminNeed.Metrics).ToDictionary(StringComparer.Ordinal), new Dictionary<string, AdminJob>());

    /// <summary>What answers who reads this path; null: there is nothing to read.</summary>
    public AdminRoute? Reading(string path) =>
        routes.TryGetValue(path, out var route) ? route
        : path.LastIndexOf('/') is > 0 and var slash && jobs.TryGetValue(path[..slash], out var begun) && begun.Follow is { } follow
            ? (_, _) => new(follow(path[(slash + 1)..]))
        : null;

    /// <summary>What begins something at this path, given the body; null: nothing does.</summary>
    public Func<ReadOnlyMemory<byte>, ValueTask<AdminAnswer>>? Beginning(string path, AdminCaller? caller = null) =>
        !jobs.TryGetValue(path, out var job) ? null : job.BeginAs is { } begin && caller is not null ? body => begin(body, caller) : job.Begin;
}

/// <summary>
/// Something that the node is asked to begin with a POST of JSON to a path, and then asked about with a GET of the path and the id that it was given.
/// </summary>
internal sealed record AdminJob
{
    /// <summary>Given the body of the request.</summary>
    public required Func<ReadOnlyMemory<byte>, ValueTask<AdminAnswer>> Begin { get; init; }

    /// <summary>Given the id. Null: what is begun has ended when it is answered.</summary>
    public Func<string, AdminAnswer>? Follow { get; init; }

    /// <summary>In the place of <see cref="Begin"/>, where it is known who asks. Null: that does not matter.</summary>
    public Func<ReadOnlyMemory<byte>, AdminCaller, ValueTask<AdminAnswer>>? BeginAs { get; private init; }

    /// <summary>One whose answer depends on who asks.</summary>
    public static AdminJob ForCaller(Func<ReadOnlyMemory<byte>, AdminCaller, ValueTask<AdminAnswer>> begin) => new() { Begin = body => begin(body, AdminCaller.Unknown), BeginAs = begin };
}
