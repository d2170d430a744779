using Coterie.Host.Admin;

namespace Coterie.AspireHosting.Health;

/// <summary>What a health check has learnt of one node.</summary>
/// <param name="Problem">Why it cannot serve, as the rest of a sentence that begins with its name; null: it can.</param>
/// <param name="SeesAll">It takes all other nodes for up.</param>
internal sealed record NodeAnswer(string Name, string? Problem, bool SeesAll = false)
{
    public static NodeAnswer Of(string name, StatusReport report) => report switch
    {
        { Incomplete: > 0 } => new(name, "is recovering lost data"),
        { Ready: false } => new(name, "is starting, or sees no majority of the nodes"),
        _ => new(name, null, report.Nodes.All(static peer => peer.Up)),
    };
}
