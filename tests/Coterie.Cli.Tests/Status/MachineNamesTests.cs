using Coterie.Cli.Status;
using Coterie.Host.Admin;

namespace Coterie.Cli.Tests.Status;

public sealed class MachineNamesTests
{
    private static readonly PeerReport[] Peers = [Peer("a", "a", 1, 0), Peer("b", "a", 1, 1), Peer("c", "c", 2, 0), Peer("d", "c", 3, 0)];

    [Theory]
    [InlineData("10.0.0.1:9043", false, "b")]
    [InlineData("10.0.0.1:9043", true, "ab")]
    [InlineData("b", true, "ab")]
    [InlineData("10.0.0.1", false, "ab")]
    [InlineData("db-1", false, "ab")]
    [InlineData("10.0.0.3", false, "cd")]
    [InlineData("10.0.0.4", true, "")]
    public void Can_stop_takes_a_node_or_its_machine(string name, bool isMachine, string expected) =>
        Assert.Equal(expected, string.Concat(CanStopOptions.Named(Peers, name, isMachine).Select(static peer => peer.Id)));

    private static PeerReport Peer(string id, string machine, int host, int port) =>
        new(id, "dc1", "r1", $"10.0.0.{host}:{7000 + port}", $"10.0.0.{host}:{9042 + port}", $"127.0.0.1:{9180 + port}", true, null)
        {
            Machine = machine,
            Name = $"db-{host}.shop:{7000 + port}",
        };
}
