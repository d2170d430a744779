using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Tests.Metadata;

/// <summary>Tests the host names of members in the metadata. Nodes 1 to 3 have names, and node 4 has none.</summary>
public sealed class MemberNameTests
{
    private static readonly FormCluster Form =
        new(TestSchema.Bootstrap.ClusterId, "test", [Node(1), Node(2), Node(3), Node(4) with { Name = null }])
        {
            FormatLevel = MemberName.Since,
        };

    private static readonly ClusterMetadata Formed = TestSchema.After(ClusterMetadata.Empty, Form);

    [Fact]
    public void Voters_keep_their_places_while_members_take_each_others_addresses()
    {
        var metadata = TestSchema.After(Formed, Move(1, to: 2), Move(1, to: 3));

        Assert.Equal([true, false, false, true], metadata.Nodes.Values.Select(static node => node.HasAddress));
        Assert.Equal(Formed.Voters.Select(Formed.MemberAt), metadata.Voters.Select(metadata.MemberAt));

        metadata = TestSchema.After(metadata, Move(2, to: 1), Move(3, to: 2));
        Assert.Equal([Node(3).PeerAddress, Node(1).PeerAddress, Node(2).PeerAddress, Node(4).PeerAddress], metadata.Voters);
    }

    [Fact]
    public void A_new_member_at_a_voters_address_does_not_get_its_vote()
    {
        var metadata = TestSchema.After(Formed, new AddNode(Node(5) with { PeerAddress = Node(2).PeerAddress, Tokens = [] }));

        Assert.Equal(Node(5).Id, metadata.MemberAt(Node(2).PeerAddress));
        Assert.Equal(Formed.Voters.Select(Formed.MemberAt), metadata.Voters.Select(metadata.MemberAt));
    }

    [Fact]
    public void A_member_without_a_name_neither_loses_its_address_nor_takes_another()
    {
        Refused(Move(1, to: 4), "The peer address 127.0.0.4:7000 belongs to another member");
        Refused(Move(4, to: 1) with { Name = null }, "The peer address 127.0.0.1:7000 belongs to another member");
    }

    [Fact]
    public void Names_are_unique_whatever_their_case()
    {
        var taken = new MemberName("N2", 7000);
        Refused(Move(1, to: 1) with { Name = taken }, "The name n2:7000 belongs to another member");
        Refused(new AddNode(Node(5) with { Name = taken, Tokens = [] }), "The name n2:7000 belongs to another member");
    }

    [Fact]
    public void A_lost_store_fences_off_the_earlier_one_only_at_another_address()
    {
        var id = Node(1).Id;
        Assert.Equal(Epoch.Zero, TestSchema.After(Formed, new LoseVotes(id, Node(1).PeerAddress)).Nodes[id].ReplacedAt);
        Assert.Equal(Formed.Epoch.Next, TestSchema.After(Formed, new LoseVotes(id, Node(9).PeerAddress)).Nodes[id].ReplacedAt);
    }

    [Fact]
    public void Names_follow_the_bytes_of_earlier_levels()
    {
        const string N1 = "000000026E311B58";
        var unnamed = Node(1) with { Name = null };
        Extends(Move(1, to: 2) with { Name = null }, Move(1, to: 2), N1);
        Extends(new AddNode(unnamed), new AddNode(Node(1)), N1);
        Extends(Form with { Nodes = [unnamed] }, Form with { Nodes = [Node(1)] }, "0000000000000000" + "01" + N1);
        Extends(new LoseVotes(unnamed.Id), new LoseVotes(unnamed.Id, unnamed.PeerAddress), "047F0000011B58");
        var taking = new TakeOver([], []);
        Extends(taking, taking with { Loss = new LoseVotes(unnamed.Id, unnamed.PeerAddress) }, $"{unnamed.Id.Value:N}047F0000011B58");

        static void Extends(MetadataChange plain, MetadataChange named, string trailer)
        {
            var bytes = MetadataCodec.Encode(named);
            Assert.Equal(Convert.ToHexString(MetadataCodec.Encode(plain)) + trailer, Convert.ToHexString(bytes));
            Assert.Equal(bytes, MetadataCodec.Encode(MetadataCodec.DecodeChange(bytes)));
        }
    }

    [Fact]
    public void A_machine_is_kept_in_the_entry_that_adds_its_node_and_in_a_snapshot()
    {
        var node = Node(5) with { Tokens = [], Rack = Node(1).Rack, Machine = Node(1).Id };
        var bytes = MetadataCodec.Encode(new AddNode(node));
        var metadata = TestSchema.After(Formed with { FormatLevel = NodeInfo.MachinesSince }, MetadataCodec.DecodeChange(bytes));

        Assert.EndsWith($"{Node(1).Id.Value:N}00000000026E351B58", Convert.ToHexString(bytes), StringComparison.OrdinalIgnoreCase);
        Assert.Equal(node, MetadataCodec.DecodeMetadata(MetadataCodec.Encode(metadata)).Nodes[node.Id] with { Tokens = [] });
    }

    [Fact]
    public void A_snapshot_keeps_names_replacements_and_missing_addresses()
    {
        var metadata = TestSchema.After(Formed, new LoseVotes(Node(1).Id, Node(2).PeerAddress), Move(1, to: 2));
        var decoded = MetadataCodec.DecodeMetadata(MetadataCodec.Encode(metadata));

        Assert.Equal(metadata.Nodes.Values.Select(WithoutTokens), decoded.Nodes.Values.Select(WithoutTokens));

        static NodeInfo WithoutTokens(NodeInfo node) => node with { Tokens = [] };
    }

    [Theory]
    [InlineData("000000001B58")]
    [InlineData("000000024E311B58")]
    [InlineData("000000026E0A1B58")]
    [InlineData("000000026E31")]
    public void A_malformed_name_is_refused(string trailer)
    {
        byte[] bytes = [.. MetadataCodec.Encode(Move(1, to: 2) with { Name = null }), .. Convert.FromHexString(trailer)];
        Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange(bytes));
    }

    private static void Refused(MetadataChange change, string reason) =>
        Assert.StartsWith(reason, MetadataTransition.Apply(Formed, change).Message, StringComparison.Ordinal);

    private static ChangeAddresses Move(int node, int to) =>
        new(Node(node).Id, Node(to).PeerAddress, Node(to).CqlAddress, Node(to).AdminAddress) { Name = Node(node).Name };

    private static NodeInfo Node(int number) =>
        TestSchema.Node(number, "dc1", "rack1", number * 100) with { Name = new MemberName($"n{number}", 7000) };
}
