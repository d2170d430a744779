using Coterie.Model.Formats;
using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Golden;
using Coterie.Model.Tests.Metadata;

namespace Coterie.Model.Tests.Items;

/// <summary>Tests how the metadata stores global indexes whose keys have several hash or range attributes.</summary>
public sealed class IndexKeyFormatTests
{
    public static TheoryData<int, int> Shapes => [.. from hashes in Enumerable.Range(1, 4) from ranges in Enumerable.Range(0, 5) select (hashes, ranges)];

    [Fact]
    public void The_encoding_matches_the_golden_file() =>
        GoldenFile.Check("index-keys.txt", [$"metadata {Convert.ToHexString(MetadataCodec.Encode(MetadataWith(TableWith(2, 2))))}"]);

    [Theory]
    [MemberData(nameof(Shapes))]
    public void A_key_is_read_as_it_was_written(int hashes, int ranges)
    {
        var table = TableWith(hashes, ranges);
        var metadata = MetadataCodec.DecodeMetadata(MetadataCodec.Encode(MetadataWith(table)));
        var index = Assert.Single(((ItemTable)metadata.Table(ItemSchema.Keyspace, table.Name)!.Options.Items!).Indexes);

        Assert.True(index.IsGlobal);
        Assert.Equal(table.Indexes[0].Key.Hashes, index.Key.Hashes);
        Assert.Equal(table.Indexes[0].Key.Ranges, index.Key.Ranges);
        Assert.Equal((hashes, ranges + 3), (Entries(metadata).PartitionKey.Length, Entries(metadata).Clustering.Length));
    }

    [Theory]
    [InlineData(1, 0, 8)]
    [InlineData(1, 1, 8)]
    [InlineData(2, 0, 9)]
    [InlineData(1, 2, 9)]
    public void Only_several_attributes_need_level_9(int hashes, int ranges, ushort level)
    {
        Assert.Equal(new FormatLevel(level), ItemTransitionTests.Create(ItemSchema.Keyspace, TableWith(hashes, ranges)).LeastLevel);
        Assert.Equal(new FormatLevel(level), ChangeTo(TableWith(hashes, ranges)).LeastLevel);
    }

    [Theory]
    [InlineData(true, 5, 0)]
    [InlineData(true, 1, 5)]
    [InlineData(true, 0, 0)]
    [InlineData(false, 1, 2)]
    public void A_key_that_no_index_can_have_is_malformed(bool isGlobal, int hashes, int ranges) =>
        Assert.Throws<MalformedDataException>(() => MetadataCodec.DecodeChange(MetadataCodec.Encode(ChangeTo(TableWith(hashes, ranges, isGlobal)))));

    [Fact]
    public void An_undropped_table_gets_entries_with_all_key_columns()
    {
        var dropped = TestSchema.After(MetadataWith(TableWith(2, 2)), new DropTable(ItemSchema.Keyspace, "orders", false) { DroppedAt = DateTimeOffset.UnixEpoch });
        var undrop = new UndropTable(Assert.Single(DroppedThing.AllOf(dropped)).Name, ItemSchema.Keyspace, "orders", new Guid(9, 0, 0, new byte[8]));
        var entries = Entries(TestSchema.After(MetadataCodec.DecodeMetadata(MetadataCodec.Encode(dropped)), undrop));

        Assert.Equal(["index_hash", "index_hash_2"], entries.PartitionKey.Select(static column => column.Name));
        Assert.Equal(["index_range", "index_range_2", "item_hash", "item_range", "basis"], entries.Clustering.Select(static column => column.Name));
    }

    private static ItemTable TableWith(int hashes, int ranges, bool isGlobal = true)
    {
        ItemKind[] kinds = [ItemKind.S, ItemKind.N, ItemKind.B];
        var all = Enumerable.Range(0, hashes + ranges).Select(place => new KeyAttribute($"a{place}", kinds[place % kinds.Length])).ToList();
        return new ItemTable("orders", DateTimeOffset.UnixEpoch) { Indexes = [new("wide", isGlobal, new ItemKeySchema([.. all[..hashes]], [.. all[hashes..]]), null)] };
    }

    private static ChangeItemTable ChangeTo(ItemTable table) => new(ItemSchema.Keyspace, table.Name, Guid.Empty, table);

    private static ClusterMetadata MetadataWith(ItemTable table) => TestSchema.After(
        TestSchema.Bootstrapped with { FormatLevel = ItemKeySchema.MultiAttributeSince },
        new CreateKeyspace(TestSchema.Keyspace(ItemSchema.Keyspace), false),
        ItemTransitionTests.Create(ItemSchema.Keyspace, table));

    private static TableSchema Entries(ClusterMetadata metadata) => metadata.Keyspaces[ItemSchema.Keyspace].Tables.Values.Single(Companions.IsCompanion);
}
