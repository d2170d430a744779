using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Status;

/// <summary>Builds members, and what they answer to a status request. A member's ID is also its host name.</summary>
internal static class TestViews
{
    public static PeerReport Peer(string id, bool up) => new(id, "dc1", "r1", "", $"{id}:9042", "", up, null);

    /// <param name="incomplete">The value of <see cref="StatusReport.Incomplete"/>.</param>
    public static NodeView Up(string id, int incomplete) =>
        new(Peer(id, up: true), new StatusReport("test", "", 1, id, 1, true, 1, 1, [Peer(id, up: true)]) { Incomplete = incomplete });

    public static NodeView Down(string id) => new(Peer(id, up: false), null);
}
