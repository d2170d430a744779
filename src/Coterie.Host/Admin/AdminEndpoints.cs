using Coterie.Host.Admin.Access;

namespace Coterie.Host.Admin;

/// <summary>This node's admin endpoints by path, served at its admin address and to its peers.</summary>
/// <param name="routes">The GET handlers.</param>
/// <param name="jobs">The jobs that a POST starts.</param>
internal sealed class AdminEndpoints(IReadOnlyDictionary<string, AdminRoute> routes, IReadOnlyDictionary<string, AdminJob> jobs)
{
    public IEnumerable<string> Paths => routes.Keys.Concat(jobs.Keys);

    /// <summary>Returns only the health and metrics endpoints.</summary>
    public AdminEndpoints ForMonitoring() => new(
        routes.Where(static route => AdminNeeds.Of(route.Key) is AdminNeed.Nothing or AdminNeed.Metrics).ToDictionary(StringComparer.Ordinal), new Dictionary<string, AdminJob>());

    /// <summary>Returns the GET handler for a path, or null if there is none.</summary>
    public AdminRoute? FindGetHandler(string path) =>
        routes.TryGetValue(path, out var route) ? route
        : path.LastIndexOf('/') is > 0 and var slash && jobs.TryGetValue(path[..slash], out var begun) && begun.Follow is { } follow
            ? (_, _) => new(follow(path[(slash + 1)..]))
        : null;

    /// <summary>Returns the POST handler for a path, which takes the request body, or null if there is none.</summary>
    public Func<ReadOnlyMemory<byte>, ValueTask<AdminAnswer>>? FindPostHandler(string path, AdminCaller? caller = null) =>
        !jobs.TryGetValue(path, out var job) ? null : job.BeginAs is { } begin && caller is not null ? body => begin(body, caller) : job.Begin;
}

/// <summary>A job that is started by a POST of JSON to a path, and polled by a GET of that path plus the job's id.</summary>
internal sealed record AdminJob
{
    /// <summary>Starts the job, given the request body.</summary>
    public required Func<ReadOnlyMemory<byte>, ValueTask<AdminAnswer>> Begin { get; init; }

    /// <summary>Returns a job's progress, given its id. Null if the job completes before the POST returns.</summary>
    public Func<string, AdminAnswer>? Follow { get; init; }

    /// <summary>Used instead of <see cref="Begin"/> when the caller is known. Null if the caller does not matter.</summary>
    public Func<ReadOnlyMemory<byte>, AdminCaller, ValueTask<AdminAnswer>>? BeginAs { get; private init; }

    /// <summary>Creates a job whose response depends on the caller.</summary>
    public static AdminJob ForCaller(Func<ReadOnlyMemory<byte>, AdminCaller, ValueTask<AdminAnswer>> begin) => new() { Begin = body => begin(body, AdminCaller.Unknown), BeginAs = begin };
}
