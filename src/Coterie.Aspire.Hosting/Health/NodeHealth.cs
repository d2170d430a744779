using Coterie.Host.Admin;

namespace Coterie.AspireHosting.Health;

/// <summary>The result of a health check on one node.</summary>
/// <param name="Problem">Why the node cannot serve, worded to follow its name in a sentence. Null if it can.</param>
/// <param name="SeesAll">True if the node considers all other nodes up.</param>
internal sealed record NodeHealth(string Name, string? Problem, bool SeesAll = false)
{
    public static NodeHealth Of(string name, StatusReport report) => report switch
    {
        { Incomplete: > 0 } or { Ready: false, RecoversVotes: true } => new(name, "is recovering lost data"),
        { Ready: false } => new(name, "is starting, or sees no majority of the nodes"),
        _ => new(name, null, report.Nodes.All(static peer => peer.Up)),
    };
}
