using System.Net;
using Coterie.Host.Configuration;

namespace Coterie.Host.Tests;

/// <summary>
/// Tests how a node reads its lists of peers. The node is n1. The names "alias" and "n1" resolve to its address, and no others resolve.
/// </summary>
public sealed class PeerListsTests
{
    [Theory]
    [InlineData("n1 n2", "", false, "n1 n2", "")]
    [InlineData("N1 n2", "n1 n2 n3", false, "n1 n2", "n3")]
    [InlineData("n1", "n2", false, "n1", "n2")]
    [InlineData("n2 n3", "n1 n4", true, "n2 n3 n4", "")]
    [InlineData("", "n1 n2", true, "n2", "")]
    [InlineData("alias n2", "", false, "n1 n2", "")]
    [InlineData("alias n1", "", false, "alias n1", "")]
    public void A_node_finds_its_role_in_the_lists(string initial, string join, bool joins, string contacts, string further)
    {
        var options = Read(initial, join, out var problems);

        Assert.Empty(problems);
        Assert.Equal((joins, contacts, further), (options!.Joins, Hosts(options.InitialNames), Hosts(options.FurtherNames)));
        Assert.Equal("n1:7000", options.Name!.ToString());
        Assert.True(options.HasOthers);
    }

    [Theory]
    [InlineData("--Peer:Address=127.0.0.1:7000", "db1:7000", true)]
    [InlineData("--Peer:Address=db1:7000", "db1:7000", true)]
    [InlineData("--Peer:Address=127.0.0.1:7000", "127.0.0.2:7000", false)]
    public void Without_a_name_server_a_start_waits_if_a_name_may_be_this_node(string peer, string initial, bool waits)
    {
        List<string> problems = [];
        string[] others = ["--ClusterName=c", "--DataDirectory=/data", "--Cql:Address=127.0.0.1:9042", "--Admin:Address=127.0.0.1:9180"];

        HostOptionsReader.Read(
            null, new Dictionary<string, string>(), [.. others, peer, $"--InitialNodes={initial}"], problems, out var targets, _ => []);

        Assert.Equal(waits, targets.Unresolved.Contains(Assert.Single(problems)));
    }

    [Fact]
    public void A_node_that_the_initial_nodes_would_not_ask_is_refused()
    {
        Assert.Null(Read("n2 n3", "n4", out var problems));
        Assert.Contains("does not name this node (n1:7000), and neither does Join", Assert.Single(problems), StringComparison.Ordinal);
    }

    /// <summary>Such a node must keep a damaged store, because no other node has its data.</summary>
    [Fact]
    public void A_node_that_lists_only_itself_in_Join_has_no_others() => Assert.False(Read("", "n1", out _)!.HasOthers);

    private static string Hosts(IEnumerable<AddressName> names) => string.Join(' ', names.Select(static name => name.Host));

    private static IEnumerable<string> Setting(string key, string hosts) =>
        hosts.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select((host, place) => $"--{key}:{place}={host}:7000");

    private static HostOptions? Read(string initial, string join, out List<string> problems)
    {
        string[] arguments =
        [
            "--ClusterName=test", "--DataDirectory=/data", "--Cql:Address=n1:9042", "--Peer:Address=n1:7000", "--Admin:Address=n1:9180",
            .. Setting("InitialNodes", initial), .. Setting("Join", join),
        ];
        problems = [];
        return HostOptionsReader.Read(
            file: null, new System.Collections.Hashtable(), arguments, problems, out _,
            static host => host is "n1" or "alias" ? [IPAddress.Loopback] : []);
    }
}
