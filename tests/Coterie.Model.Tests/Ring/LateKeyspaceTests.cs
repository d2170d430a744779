using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Tests.Metadata;
using static Coterie.Model.Tests.Ring.TestRing;

namespace Coterie.Model.Tests.Ring;

/// <summary>
/// A keyspace is created in the middle of a ring change that holds ranges back.
/// </summary>
public sealed class LateKeyspaceTests
{
    private static readonly (int Node, long Token)[] Tokens = [(1, 100), (2, 200), (3, 300), (4, 400), (5, 500), (6, 600)];

    public static MatrixTheoryData<int, int, bool> Moves { get; } = new([1, 2, 3], [1, 2, 3, 4, 5, 6], [false, true]);

    [Theory]
    [MemberData(nameof(Moves))]
    public void It_has_the_replicas_of_an_older_keyspace_after_ranges_were_held_back(int copies, int absent, bool isCreatedInJointStep)
    {
        var finished = Finished(FormatLevel.Newest, copies, absent, isCreatedInJointStep);

        Assert.Equal(Replicas(finished, "early"), Replicas(finished, "late"));
    }

    [Theory]
    [MemberData(nameof(Moves))]
    public void A_snapshot_keeps_its_replicas(int copies, int absent, bool isCreatedInJointStep)
    {
        foreach (var level in new[] { new FormatLevel(10), FormatLevel.Newest })
        {
            var finished = Finished(level, copies, absent, isCreatedInJointStep);

            Assert.Equal(Replicas(finished, "late"), Replicas(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(finished)), "late"));
        }
    }

    /// <summary>
    /// Returns the metadata after a seventh node has joined while another was absent. The keyspace <c>early</c> is created before
    /// the join, and <c>late</c> during it.
    /// </summary>
    private static ClusterMetadata Finished(FormatLevel level, int copies, int absent, bool isCreatedInJointStep)
    {
        var form = new FormCluster(TestSchema.Bootstrap.ClusterId, "test", [.. Tokens.Select(static one => Node(one.Node, one.Token))]);
        var metadata = TestSchema.After(
            ClusterMetadata.Empty, [form with { FormatLevel = level }, .. Create("early"), new AddNode(Node(7))]);
        metadata = TestSchema.After(metadata, Begin(metadata, [.. Tokens, (7, 350)]));
        metadata = TestSchema.After(metadata, [Without(metadata, absent), .. isCreatedInJointStep ? [] : Create("late")]);
        metadata = TestSchema.After(Step(metadata, RingMove.Join), isCreatedInJointStep ? Create("late") : []);
        metadata = Step(metadata, RingMove.Finish);
        Assert.Null(metadata.Ring.Change);
        return metadata;

        MetadataChange[] Create(string name) =>
            [new CreateKeyspace(TestSchema.Keyspace(name, copies), false), new CreateTable(TestSchema.Table(name, "t"), false)];
    }

    /// <summary>The present and future replicas of a token in each range.</summary>
    private static List<string> Replicas(ClusterMetadata metadata, string keyspace)
    {
        var ranges = PlacedRange.AllOf(metadata, metadata.Keyspaces[keyspace]);
        return
        [
            .. from token in Enumerable.Range(1, 13).Select(static step => new Token(50 * step))
               let range = ranges.First(range => range.End.CompareTo(token) >= 0)
               select $"{token}: {Names(range.Present)} > {Names(range.ToCome ?? [])}",
        ];
    }
}
