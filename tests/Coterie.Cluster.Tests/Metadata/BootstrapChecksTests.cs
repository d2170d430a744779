using System.Net;
using Coterie.Cluster.Metadata;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Wire;

namespace Coterie.Cluster.Tests.Metadata;

/// <summary>Tests the bootstrap checks that a node without a cluster runs on the other nodes' Hello messages.</summary>
public sealed class BootstrapChecksTests
{
    private static readonly IPEndPoint[] Addresses = [.. Enumerable.Range(1, 3).Select(static i => new IPEndPoint(new IPAddress([10, 0, 0, (byte)i]), 7000))];

    [Fact]
    public void A_hello_says_whether_its_sender_has_been_a_member()
    {
        foreach (var hasBeenMember in new[] { false, true })
        {
            Assert.Equal(hasBeenMember, HelloMessage.Read(Hello(1, hasBeenMember).ToBytes()).HasBeenMember);
        }
    }

    [Fact]
    public void Fresh_nodes_may_form_a_cluster() =>
        Assert.Empty(BootstrapChecks.FormerMembers(Settings(hasBeenMember: false), [Answer(1, false), Answer(2, false)]));

    [Fact]
    public void One_former_member_prevents_bootstrapping_a_new_cluster()
    {
        Assert.Equal([Addresses[2]], BootstrapChecks.FormerMembers(Settings(hasBeenMember: false), [Answer(1, false), Answer(2, true)]));
        Assert.Equal([Addresses[0]], BootstrapChecks.FormerMembers(Settings(hasBeenMember: true), [Answer(1, false), Answer(2, false)]));
    }

    [Fact]
    public void A_former_member_that_is_the_only_initial_node_reports_its_lost_store()
    {
        var settings = Settings(hasBeenMember: true);
        Assert.Empty(settings.Problems());
        Assert.Contains("its store is gone", Assert.Single((settings with { InitialNodes = [Addresses[0]] }).Problems()), StringComparison.Ordinal);
    }

    /// <summary>Members change their addresses, and their lists of initial nodes are not all updated at the same time.</summary>
    [Fact]
    public void Initial_node_lists_must_match_to_bootstrap_but_not_to_rejoin()
    {
        var (address, hello) = Answer(1, false);
        Assert.Contains("a different initial list", Assert.Single(BootstrapChecks.Problems(Settings(hasBeenMember: false), [(address, hello)])), StringComparison.Ordinal);

        var member = hello with { ClusterId = new ClusterId(new Guid(1, 0, 0, new byte[8])), MemberThere = Node(0).Id };
        Assert.Empty(BootstrapChecks.Problems(Settings(hasBeenMember: true), [(address, member)]));
    }

    [Fact]
    public void A_cluster_turns_a_stranger_away_unless_it_may_join()
    {
        var settings = Settings(hasBeenMember: false);
        var hello = Hello(1, hasBeenMember: true) with { ClusterId = new ClusterId(new Guid(1, 0, 0, new byte[8])) };

        var problem = Assert.Single(BootstrapChecks.Problems(settings, [(Addresses[1], hello)]));
        Assert.Contains("formed without this node", problem, StringComparison.Ordinal);
        Assert.Empty(BootstrapChecks.Problems(settings, [(Addresses[1], hello with { KnowsReceiver = true })]));
        var asksFurther = settings with { InitialNodes = [Addresses[0], Addresses[1]], FurtherNodes = [Addresses[2]] };
        Assert.Empty(BootstrapChecks.Problems(asksFurther, [(Addresses[1], hello)]));
    }

    private static BootstrapSettings Settings(bool hasBeenMember) => new(Node(0), "test", [.. Addresses]) { HasBeenMember = hasBeenMember };

    private static (IPEndPoint Address, HelloMessage Hello) Answer(int number, bool hasBeenMember) => (Addresses[number], Hello(number, hasBeenMember));

    private static HelloMessage Hello(int number, bool hasBeenMember) =>
        new(Node(number), ClusterId.None, "test", Guid.Empty, KnowsReceiver: false, HasBeenMember: hasBeenMember);

    private static NodeInfo Node(int number) => new(
        new NodeId(new Guid(number + 1, 0, 0, [0, 0, 0, 0, 0, 0, 0, 0])),
        Addresses[number],
        new IPEndPoint(Addresses[number].Address, 9042),
        new IPEndPoint(Addresses[number].Address, 9180),
        "dc1",
        "rack1",
        []);
}
