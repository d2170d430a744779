using System.Net;
using Coterie.Cluster.Transport;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Simulator.Client;
using Coterie.Simulator.Cluster;
using Coterie.Simulator.Mistakes;
using Coterie.Simulator.Runs;
using Coterie.Simulator.Tests.Runs;
using Coterie.Simulator.Workloads;
using static Coterie.Simulator.Workloads.RegisterWorkloadOptions;

namespace Coterie.Simulator.Tests.Addresses;

/// <summary>Members that are configured with host names keep their identities, whatever addresses they get.</summary>
public sealed class NamedMemberTests
{
    private static readonly SimulatedClusterOptions Named = new() { HasNames = true, Configure = Hurried.Repair };

    [Fact]
    [Quick]
    public void Registers_hold_while_addresses_are_shuffled() => new AddressRun().MustHold(
        20, "member at another member's address", "empty node at another member's address", "old node stopped beside its replacement");

    [Fact]
    public void Registers_of_five_nodes_hold_while_addresses_are_shuffled() => AddressRun.FiveNodes.MustHold(8);

    [Fact]
    public void Leader_based_registers_hold_while_addresses_are_shuffled() => AddressRun.Leaders.MustHold(8);

    [Fact]
    public void A_member_whose_address_was_taken_is_hidden_from_drivers_until_it_returns() => Run(Named, static script =>
    {
        var (second, third) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        second.Crash(silent: false);
        third.Crash(silent: false);
        (second.Machine.Address, third.Machine.Address) = (third.Machine.Address, second.Machine.Address);
        second.Start();
        script.Await(() => second.IsServing);
        Assert.Equal([second.Machine.Address], Peers(script));

        third.Start();
        script.Await(() => third.IsServing);
        script.Wait(10);
        Assert.Equal([third.Machine.Address, second.Machine.Address], Peers(script));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_empty_node_becomes_the_member_at_its_address_only_if_hellos_lose_their_names(bool isPlanted) => Run(Named, script =>
    {
        var (second, third) = (script.Cluster.Nodes[1], script.Cluster.Nodes[2]);
        var (secondId, thirdId) = (second.Node!.Id, third.Node!.Id);
        var nameBytes = sizeof(int) + third.Name!.Host.Length + sizeof(ushort);
        script.Reconnect(_ => new FrameTampering((verb, header, body) =>
            (header, isPlanted && verb == Verb.Hello && header.Kind == PeerFrameKind.Request ? body[..^nameBytes] : body)));
        second.Crash(silent: false);
        third.LoseStore();
        third.Machine.Address = second.Machine.Address;
        third.Start();

        script.Await(() => third.Node is { Metadata.IsBootstrapped: true });
        Assert.Equal(isPlanted ? secondId : thirdId, third.Node!.Id);
    });

    [Fact]
    public void Members_that_started_with_old_records_meet_once_the_records_are_right() => Run(Named, static script =>
    {
        var dns = script.Cluster.Simulation.Network.Dns;
        script.Wait(60);
        dns.Lag = TimeSpan.FromSeconds(60);
        foreach (var node in script.Cluster.Nodes)
        {
            node.Crash(silent: true);
            StartElsewhere(node);
        }

        script.Wait(20);
        Assert.DoesNotContain(script.Cluster.Nodes, static node => node.IsServing);
        dns.Lag = TimeSpan.Zero;
        script.Cluster.AwaitServing(TimeSpan.FromSeconds(10));
    });

    [Fact]
    public void Members_restart_and_move_while_the_name_server_hangs() => Run(Named, static script =>
    {
        script.Cluster.Simulation.Network.Dns.Delay = TimeSpan.FromHours(1);
        script.RestartAll();
        script.Cluster.Nodes[0].Crash(silent: false);
        StartElsewhere(script.Cluster.Nodes[0]);
        script.Cluster.AwaitServing(TimeSpan.FromSeconds(10));
    });

    [Fact]
    public void An_empty_node_waits_while_the_member_with_its_name_answers() => Run(Named, static script =>
    {
        var old = script.Cluster.Nodes[2];
        var (id, replacement) = (old.Node!.Id, script.Cluster.StartNamesake(old));
        script.Wait(30);
        Assert.True(old.IsServing);
        Assert.Equal($"a member with its name still runs at {old.Peer}", replacement.Node!.Status.Obstacle);

        old.Crash(silent: false);
        script.Await(() => replacement.IsWhole);
        Assert.Equal(id, replacement.Node.Id);
    });

    /// <summary>The old node cannot pull the entry that replaces it, so only its peers can keep it from forming a quorum.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replaced_node_acknowledges_a_write_only_if_its_requests_hide_their_epoch(bool isPlanted) => Run(Named, script =>
    {
        var old = ReplaceWhileCutOff(script);
        var epoch = script.Cluster.Newest.Epoch;
        script.Wait(15);
        script.Reconnect(_ => new FrameTampering((verb, header, body) => (verb, header.Kind) switch
        {
            (Verb.MetadataPull, PeerFrameKind.Reply) => (header with { Code = (byte)ReplyStatus.Failed }, []),
            (_, PeerFrameKind.Request) when isPlanted => (header with { Epoch = epoch }, body),
            _ => (header, body),
        }));
        script.Cluster.Simulation.Network.HealAll();
        script.Wait(15);

        Assert.True(old.IsServing);
        var answer = script.AskOnce("INSERT INTO s.t (k) VALUES (2)", old.Cql);
        Assert.True(isPlanted == (answer.Outcome == CqlOutcome.Ok), answer.Text);
    });

    [Fact]
    public void A_replaced_store_stays_out_even_while_its_replacement_is_down() => Run(Named, static script =>
    {
        var old = ReplaceWhileCutOff(script);
        script.Cluster.Nodes[2].Crash(silent: false);
        script.Cluster.Simulation.Network.HealAll();
        script.Await(() => old.Refused is not null);

        old.Crash(silent: false);
        old.Start();
        script.Await(() => old.Refused is not null || old.IsServing);
        Assert.Contains("an empty node with the same name took its place", old.Refused, StringComparison.Ordinal);
    });

    [Fact]
    public void Stores_that_were_replaced_by_a_takeover_stay_out() => Run(Named, static script =>
    {
        var old = script.Cluster.Nodes.Skip(1).ToList();
        old.ForEach(static node => node.Crash(silent: true));
        var replacements = old.ConvertAll(script.Cluster.StartNamesake);
        script.Cluster.AwaitServing(3 * Script.Limit);
        replacements.ForEach(static node => node.Crash(silent: true));

        old.ForEach(static node => node.Start());
        script.Await(() => old.TrueForAll(static node => node.Refused is not null));
    });

    [Fact]
    public void An_abandoned_replacement_does_not_fence_off_a_later_one() => Run(Named, static script =>
    {
        var (cluster, voter) = (script.Cluster, script.Cluster.Nodes[1]);
        voter.Crash(silent: false);
        cluster.Nodes[2].Crash(silent: false);
        var abandoned = cluster.StartNamesake(cluster.Nodes[2]);
        script.Await(() => abandoned.Node is { Metadata.IsBootstrapped: true });
        abandoned.Crash(silent: false);
        voter.Start();
        var later = cluster.StartNamesake(abandoned);
        script.Await(() => later.IsWhole);

        abandoned.Start();
        script.Wait(30);
        Assert.Equal((true, false), (later.IsServing, abandoned.IsServing));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_empty_node_that_only_advertises_the_members_address_fences_off_the_earlier_store(bool hasNames) => Run(
        new() { HasNames = hasNames, Configure = static node => node with { PeerListening = new IPEndPoint(IPAddress.Any, 7000) } },
        static script =>
        {
            var node = script.Cluster.Nodes[2];
            node.LoseStore();
            node.Start();
            script.Await(() => node.IsServing);
            Assert.NotEqual(0, node.Node!.Metadata.Nodes[node.Node.Id].ReplacedAt.Value);
        });

    [Fact]
    public void Members_of_a_format_level_without_names_get_their_names_when_the_level_rises() => Run(
        Named with { Program = MemberName.Since.LeastWritten },
        static script =>
        {
            var cluster = script.Cluster;
            Assert.All(cluster.Newest.Nodes.Values, static node => Assert.Null(node.Name));
            cluster.Nodes.ToList().ForEach(static node => node.Program = FormatLevel.Newest);
            script.RestartAll();
            script.Await(() => cluster.Nodes.All(node => cluster.Newest.MemberWith(node.Name) == node.Node!.Id));
        });

    private static void Run(SimulatedClusterOptions options, Action<Script> steps) => Script.Run(options, script =>
    {
        script.Must($"CREATE KEYSPACE s WITH replication = {Replication.Three}", "CREATE TABLE s.t (k bigint PRIMARY KEY)");
        steps(script);
    });

    private static SimulatedNode ReplaceWhileCutOff(Script script)
    {
        var old = script.Cluster.Nodes[2];
        var replacement = script.Cluster.StartNamesake(old);
        script.CutOff(old);
        script.Await(() => replacement.IsWhole);
        return old;
    }

    private static void StartElsewhere(SimulatedNode node)
    {
        node.Machine.Address = new IPAddress([10, 0, 2, (byte)node.Number]);
        node.Start();
    }

    private static IEnumerable<IPAddress> Peers(Script script) => script.Must(new CqlRequest("SELECT peer FROM system.peers_v2", One)).Rows
        .Select(static row => new IPAddress(row[0]!))
        .OrderBy(static address => address.ToString(), StringComparer.Ordinal);
}
