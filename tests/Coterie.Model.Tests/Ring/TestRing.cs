using System.Collections.Immutable;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;

namespace Coterie.Model.Tests.Ring;

/// <summary>Builds small rings step by step. Nodes 1 to 3 have one token each, at replication factor 3; 4 and 5 may join.</summary>
internal static class TestRing
{
    public static ClusterMetadata Three { get; } = TestSchema.After(
        ClusterMetadata.Empty,
        new FormCluster(TestSchema.Bootstrap.ClusterId, "test", [Node(1, 100), Node(2, 200), Node(3, 300)]) { FormatLevel = MembershipChange.Since },
        new CreateKeyspace(TestSchema.Keyspace("shop"), false),
        new CreateTable(TestSchema.Table("shop", "carts"), false));

    public static AlterKeyspace Copies(int copies) => new("shop", false, new SimpleStrategy(copies), null, null);

    public static NodeId Id(int number) => Node(number).Id;

    public static NodeInfo Node(int number, params long[] tokens) => TestSchema.Node(number, "dc1", "r1", tokens);

    public static ClusterMetadata Joined(int node, long token)
    {
        var joined = TestSchema.After(Three, new AddNode(Node(node)));
        return Step(Step(TestSchema.After(joined, Begin(joined, (1, 100), (2, 200), (3, 300), (node, token))), RingMove.Join), RingMove.Finish);
    }

    public static ClusterMetadata Step(ClusterMetadata metadata, RingMove move) => TestSchema.After(metadata, new StepRingChange(metadata.Ring.Epoch, move));

    public static HoldRangesBack Without(ClusterMetadata metadata, int absent) => new(metadata.Ring.Epoch, [Id(absent)]);

    public static BeginRingChange Begin(ClusterMetadata metadata, params (int Node, long Token)[] tokens) =>
        new(metadata.Ring.Epoch, tokens.ToImmutableSortedDictionary(static one => Id(one.Node), static one => ImmutableArray.Create(new Token(one.Token))));

    /// <summary>The distinct replica sets in token order, as "1 2 3", or as "1 2 3 > 1 2 4 Step" for a moving range.</summary>
    public static List<string> Keepers(ClusterMetadata metadata, string keyspace = "shop") =>
    [
        .. PlacedRange.AllOf(metadata, metadata.Keyspaces[keyspace])
            .Select(static range => range.ToCome is null ? Names(range.Present) : $"{Names(range.Present)} > {Names(range.ToCome)} {range.Step}").Distinct(),
    ];

    public static string Names(IEnumerable<NodeInfo> nodes) => string.Join(' ', nodes.Select(static node => node.PeerAddress.Address.GetAddressBytes()[3]).Order());
}
