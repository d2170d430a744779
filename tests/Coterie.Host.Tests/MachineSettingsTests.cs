using System.Collections;
using System.Net;
using Coterie.Host.Configuration;
using Coterie.Host.Start;

namespace Coterie.Host.Tests;

/// <summary>Tests the configuration key <c>Nodes</c>: which settings each node of a machine gets.</summary>
public sealed class MachineSettingsTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("coterie-machine-").FullName;
    private readonly List<string> _problems = [];

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public void The_first_node_keeps_its_places_and_the_others_get_the_next_ones()
    {
        string[] more = ["--Console:Address=127.0.0.1:9080", "--DynamoDb:Address=127.0.0.1:8000", $"--Audit:File={_data}/audit.log"];

        Assert.Equal($"{_data} 127.0.0.1:9042 127.0.0.1:7000 127.0.0.1:9180 127.0.0.1:8000 127.0.0.1:9080 audit.log", Places(1, more));
        Assert.Equal($"{_data}/node3 127.0.0.1:9044 127.0.0.1:7002 127.0.0.1:9182 127.0.0.1:8002  audit.node3.log", Places(3, more));
        Assert.Equal(
            $"{_data}/node3 127.0.0.3:9042 127.0.0.3:7000 127.0.0.1:9182 127.0.0.3:8000  audit.node3.log",
            Places(3, [.. more, "--NodesApartBy=Address"]));
    }

    [Fact]
    public void Names_wildcards_and_IPv6_get_the_next_ports()
    {
        var named = Read(
            2, "--Peer:Address=[::]:7000", "--Peer:Advertise=Db-0:7000", "--InitialNodes=db-0:7000", "--InsecureNoAuthNoTls=true");
        var six = Read(2, "--Peer:Address=[::1]:7000", "--InitialNodes=[::1]:7000");

        Assert.Equal("db-0:7001 [::]:7001 db-0:7000", $"{named!.Name} {named.PeerListening} {Followed(named)}");
        Assert.Equal("[::1]:7001 [::1]:7000", $"{six!.PeerAddress} {Followed(six)}");
    }

    [Fact]
    public void On_an_empty_machine_only_the_first_node_forms_the_cluster_and_the_others_follow_it()
    {
        Assert.Equal("forms 127.0.0.1:7000,127.0.0.9:7000 beside 127.0.0.1:7000", Role(1));
        Assert.Equal("joins 127.0.0.1:7000,127.0.0.1:7002,127.0.0.9:7000 beside 127.0.0.1:7000", Role(2));
        Assert.EndsWith("beside 127.0.0.1:7000", Role(3), StringComparison.Ordinal);
    }

    [Fact]
    public void An_emptied_first_node_joins_beside_a_neighbour_that_is_a_member()
    {
        Mark(2, "store/coterie.joined", NodeFiles.Left);
        Mark(3, "store/coterie.joined");

        Assert.Equal("joins 127.0.0.1:7001,127.0.0.1:7002,127.0.0.9:7000 beside 127.0.0.1:7002", Role(1));
        Assert.StartsWith("forms", Role(1, "--FormNewCluster=true"), StringComparison.Ordinal);
    }

    [Fact]
    public void Former_members_without_their_stores_do_not_wait_for_each_other()
    {
        Array.ForEach([1, 2, 3], number => Mark(number, NodeFiles.Member));

        Assert.All([1, 2], number => Assert.Equal("127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002", Read(number)!.Beside));
    }

    [Fact]
    public void No_node_follows_one_that_has_left_unless_it_will_rejoin()
    {
        Mark(1, NodeFiles.Left);

        Assert.Equal(("127.0.0.1:7001", "127.0.0.1:7001"), (Followed(Read(2)!), Followed(Read(3)!)));
        Assert.Equal("127.0.0.1:7000", Followed(Read(3, "--RejoinToken=new")!));
    }

    [Fact]
    public void Each_node_replaces_its_own_dead_node() =>
        Assert.Equal(["a", "b", ""], Enumerable.Range(1, 3).Select(one => Read(one, "--Join=127.0.0.8:7000", "--Replace=a, b")!.Replaces));

    [Theory]
    [InlineData("Nodes '0' is not between 1 and 32", "--Nodes=0")]
    [InlineData("Nodes 'many' is not a whole number", "--Nodes=many")]
    [InlineData("is not one of Port, Address", "--NodesApartBy=host")]
    [InlineData("Cql:Address '127.0.0.1:65534' leaves no room for 3 consecutive ports", "--Cql:Address=127.0.0.1:65534")]
    [InlineData("must be the first of 3 IP addresses", "--NodesApartBy=Address", "--Cql:Address=127.0.0.254:9042")]
    [InlineData("must be the first of 3 IP addresses", "--NodesApartBy=Address", "--Cql:Address=db-0:9042")]
    [InlineData("must name at most 3 different nodes", "--Join=127.0.0.8:7000", "--Replace=a,b,c,d")]
    [InlineData("only a node that joins can share a machine", "--Nodes=1", "--Beside=127.0.0.9:7000")]
    public void A_bad_value_gets_one_error(string expected, params string[] settings)
    {
        Assert.Null(Read(1, settings));
        Assert.Contains(expected, Assert.Single(_problems), StringComparison.Ordinal);
    }

    [Fact]
    public void Ports_that_run_into_each_other_and_too_little_memory_are_refused()
    {
        MachineChecks.CheckApart([Targets(9042, 9044), Targets(9043, 9045)], _problems);
        MachineChecks.CheckMemory(4, 1L << 30, _problems);
        Assert.Empty(_problems);

        MachineChecks.CheckApart([Targets(9042, 9043), Targets(9043, 9044)], _problems);
        MachineChecks.CheckMemory(8, 1L << 30, _problems);
        Assert.Collection(
            _problems,
            static line => Assert.StartsWith("Cql:Address of node 2 would be 0.0.0.0:9043, which is Peer:Address of node 1", line),
            static line => Assert.StartsWith("Nodes is 8, which leaves each node 128 MiB", line));

        static StartTargets Targets(int cql, int peer) => new("c", "d", new(IPAddress.Any, cql), new(IPAddress.Loopback, peer), null, null);
    }

    private void Mark(int number, params string[] files)
    {
        var directory = MachineSettings.DirectoryOf(_data, number);
        Directory.CreateDirectory(Path.Combine(directory, NodeFiles.Store));
        Array.ForEach(files, file => File.WriteAllBytes(Path.Combine(directory, file), []));
    }

    private string Places(int number, string[] settings) => Read(number, settings) is { } node
        ? $"{node.DataDirectory} {node.CqlAddress} {node.PeerAddress} {node.AdminAddress} {node.Dynamo!.Address} {node.ConsoleAddress} "
            + Path.GetFileName(node.AuditFile)
        : string.Join('\n', _problems);

    /// <summary>
    /// Returns the address of the node on this machine that the given node joins beside. That is a neighbour that is already a
    /// member or, without one, the first node, which may be the given node itself.
    /// </summary>
    private static string Followed(HostOptions node) => node.Beside.Split(',')[0];

    [Theory]
    [InlineData("--Nodes=1", "--Storage:NodesOnMachine=16", 1)]
    [InlineData("--Nodes=3", "--Storage:NodesOnMachine=16", 3)]
    [InlineData("--Nodes=1", "--Storage:NodesOnDisk=5", 5)]
    public void The_disk_keeps_a_reserve_only_for_nodes_that_are_known_to_share_it(string nodes, string setting, int reserves) =>
        Assert.Equal(reserves, Read(1, nodes, setting)?.NodesOnDisk);

    private string Role(int number, params string[] settings) => Read(number, settings) is { } node
        ? $"{(node.Joins ? "joins" : "forms")} {string.Join(',', node.InitialNames)} beside {Followed(node)}"
        : string.Join('\n', _problems);

    private HostOptions? Read(int number, params string[] settings) => HostOptionsReader.ReadNode(
        number,
        file: null,
        new Hashtable(),
        [
            "--ClusterName=test", $"--DataDirectory={_data}", "--Nodes=3", "--Cql:Address=127.0.0.1:9042", "--Peer:Address=127.0.0.1:7000",
            "--Admin:Address=127.0.0.1:9180", "--InitialNodes:0=127.0.0.1:7000", "--InitialNodes:1=127.0.0.9:7000", .. settings,
        ],
        _problems,
        out _,
        static _ => [IPAddress.Parse("127.0.0.5")]);
}
