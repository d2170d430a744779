using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Model.Tests.Metadata;

/// <summary>The records of lost copies in the metadata. The tables have the storage ids 1 and 2.</summary>
public sealed class LossTests
{
    private static readonly NodeId First = TestSchema.Bootstrap.Nodes[0].Id, Second = TestSchema.Bootstrap.Nodes[1].Id;

    private static readonly RangeLoss Lost = new(LossKind.AllCopies, [First], [1, 2]) { Reporter = First };

    private static readonly ClusterMetadata Recorded = TestSchema.After(
        TestSchema.Bootstrapped with { FormatLevel = RangeLoss.Since },
        new CreateKeyspace(TestSchema.Keyspace("shop", copies: 1), false),
        new CreateTable(TestSchema.Table("shop", "carts"), false),
        new CreateTable(TestSchema.Table("shop", "orders"), false),
        new ChangeLosses([Lost], []));

    [Fact]
    public void An_acceptance_replaces_only_what_it_covers()
    {
        var other = new RangeLoss(LossKind.Quorum, [First, Second], [1]);

        var after = TestSchema.After(Recorded, new ChangeLosses([other], []), ChangeLosses.Accepting([Lost with { Tables = [1] }]));

        Assert.Equal([Lost with { Tables = [2] }, other, new RangeLoss(LossKind.Accepted, [First], [1])], after.Losses);
    }

    [Fact]
    public void An_acceptance_ends_when_its_node_loses_its_store_again()
    {
        var accepted = TestSchema.After(Recorded, ChangeLosses.Accepting([Lost]));

        Assert.Single(TestSchema.After(accepted, new LoseVotes(Second)).Losses);
        Assert.Empty(TestSchema.After(accepted, new LoseVotes(First)).Losses);
    }

    [Fact]
    public void A_table_that_is_created_after_a_node_is_gone_has_lost_nothing_with_it()
    {
        var after = TestSchema.After(
            Recorded with { Ring = Recorded.Ring with { Gone = [First] } }, new CreateTable(TestSchema.Table("shop", "later"), false));

        Assert.Equal([Lost, new RangeLoss(LossKind.Accepted, [First], [3])], after.Losses);
    }

    [Fact]
    public void A_removal_does_not_accept_the_loss_of_a_node_that_is_being_replaced()
    {
        var grown = TestSchema.After(Recorded, new AddNode(TestSchema.Node(3, "dc1", "r2")), new AddNode(TestSchema.Node(4, "dc1", "r2")));

        var after = TestSchema.After(grown with { Ring = grown.Ring with { Gone = [First] } }, new RemoveNode(Second, IsGone: true));

        Assert.Equal([Lost, new RangeLoss(LossKind.Accepted, [Second], [1, 2])], after.Losses);
    }

    [Fact]
    public void A_repeated_record_changes_nothing_and_an_ended_one_is_removed()
    {
        Assert.False(MetadataTransition.Apply(Recorded, new ChangeLosses([Lost], [])).Changed);
        Assert.Empty(TestSchema.After(Recorded, new ChangeLosses([], [Lost])).Losses);
    }

    [Fact]
    public void A_table_that_is_not_stored_any_more_leaves_the_record() =>
        Assert.Equal([Lost with { Tables = [2] }], TestSchema.After(Recorded, new DropTable("shop", "carts", false)).Losses);

    [Fact]
    public void The_change_and_the_metadata_have_the_documented_bytes()
    {
        const string Node = "00000002000000000000000000000000";
        const string Loss = $"01 00000001{Node} 000000020000000100000002 {Node}";
        var losses = "00000001" + Loss.Replace(" ", "", StringComparison.Ordinal);

        Assert.Equal($"011B{losses}00000000", Convert.ToHexString(MetadataCodec.Encode(new ChangeLosses([Lost], []))));
        Assert.Matches($"^09000D.*{losses}", Convert.ToHexString(MetadataCodec.Encode(Recorded)));
        Assert.Equal([Lost], MetadataCodec.DecodeMetadata(MetadataCodec.Encode(Recorded)).Losses);
    }

    [Fact]
    public void Damaged_bytes_are_malformed_or_are_a_change_that_can_be_applied()
    {
        var (random, malformed) = (new Random(13), 0);
        for (var i = 0; i < 5_000; i++)
        {
            var bytes = MetadataCodec.Encode(new ChangeLosses([Lost, new(LossKind.Accepted, [First, Second], [2])], [Lost]));
            bytes[random.Next(2, bytes.Length)] = (byte)random.Next(random.Next(2) == 0 ? 4 : 256);
            try
            {
                var read = MetadataCodec.DecodeChange(bytes);
                Assert.Equal(bytes, MetadataCodec.Encode(read));
                var next = MetadataTransition.Apply(Recorded, read).Metadata;
                Assert.Equal(next.Losses.AsEnumerable(), MetadataCodec.DecodeMetadata(MetadataCodec.Encode(next)).Losses);
            }
            catch (MalformedDataException)
            {
                malformed++;
            }
        }

        Assert.InRange(malformed, 100, 4_900);
    }
}
