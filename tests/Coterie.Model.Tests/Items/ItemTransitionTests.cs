using Coterie.Model.Items;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;

namespace Coterie.Model.Tests.Items;

public sealed class ItemTransitionTests
{
    private static readonly DateTimeOffset Noon = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
    private static readonly ItemKeySchema Key = new(new KeyAttribute("item", ItemKind.S), new KeyAttribute("at", ItemKind.N));
    private static readonly ItemIndex ByBuyer = new("by-buyer", IsGlobal: true, new ItemKeySchema(new KeyAttribute("buyer", ItemKind.B), null), ["total"]) { Throughput = new(new Capacity(1, 2)) };

    internal static ItemTable Orders { get; } = new("orders", Noon) { Indexes = [ByBuyer], ExpiryAttribute = "ends", Tags = TableOptions.Default.Extra.Add("team", "web") };

    internal static ClusterMetadata WithOrders { get; } = TestSchema.After(
        TestSchema.Bootstrapped with { FormatLevel = ItemRole.Since },
        new CreateKeyspace(TestSchema.Keyspace(ItemSchema.Keyspace), false),
        new CreateKeyspace(TestSchema.Keyspace(ItemSchema.LeaderlessKeyspace), false),
        Create(ItemSchema.Keyspace, Orders));

    [Fact]
    public void A_table_created_with_its_indexes_needs_no_backfill()
    {
        Assert.Equal((0, 0), (Definition(WithOrders).Generation, Definition(WithOrders).Indexes[0].Generation));
        Assert.Single(Entries(WithOrders));
        Assert.Equal("expires", Assert.Single(Table(WithOrders).Indexes.Values).Column);
        Assert.Equal(["item", "at", "expires", "item_"], Table(WithOrders).Columns.Select(static column => column.Name));
    }

    [Fact]
    public void An_index_that_is_added_begins_a_generation_and_one_that_is_removed_takes_its_entries_along()
    {
        var added = Changed(WithOrders, static table => table with { Indexes = table.Indexes.Add(ByBuyer with { Name = "again" }) });
        var removed = Changed(added, static table => table with { Indexes = table.Indexes.RemoveAt(0) });

        Assert.Equal((1, 0), (Definition(added).Generation, Definition(added).Filled));
        Assert.Equal([0, 1], Definition(added).Indexes.Select(static index => index.Generation));
        Assert.Equal(Entries(added).Except(Entries(WithOrders)), Entries(removed));
    }

    [Fact]
    public void Expiry_that_is_turned_on_again_begins_a_generation()
    {
        var off = Changed(WithOrders, static table => table with { ExpiryAttribute = null });
        var on = Changed(off, static table => table with { ExpiryAttribute = "other" });

        Assert.Equal((0, 0), (Table(off).Indexes.Count, Definition(off).Generation));
        Assert.Equal((1, 1), (Table(on).Indexes.Count, Definition(on).Generation));
    }

    [Fact]
    public void A_change_based_on_an_older_version_does_nothing()
    {
        var late = new ChangeItemTable(ItemSchema.Keyspace, "orders", Table(WithOrders).Id, Definition(WithOrders) with { Indexes = [] });

        Assert.False(MetadataTransition.Apply(Changed(WithOrders, static table => table with { IsProtected = true }), late).Changed);
    }

    [Fact]
    public void An_undropped_table_gets_its_indexes_built_again()
    {
        var dropped = TestSchema.After(WithOrders, new DropTable(ItemSchema.Keyspace, "orders", false) { DroppedAt = Noon });
        var back = TestSchema.After(dropped, new UndropTable(Assert.Single(DroppedThing.AllOf(dropped)).Name, ItemSchema.Keyspace, "orders", new Guid(9, 0, 0, new byte[8])));

        Assert.Empty(Entries(dropped));
        Assert.NotEqual(Entries(WithOrders).Single(), Entries(back).Single());
        Assert.True(Definition(back).Indexes[0].Generation > Definition(back).Filled);
    }

    [Fact]
    public void A_protected_table_is_not_dropped_even_with_its_keyspace()
    {
        var guarded = Changed(WithOrders, static table => table with { IsProtected = true });

        Assert.Equal(ChangeRefusal.Invalid, MetadataTransition.Apply(guarded, new DropTable(ItemSchema.Keyspace, "orders", false)).Refusal);
        Assert.Equal(ChangeRefusal.Invalid, MetadataTransition.Apply(guarded, new DropKeyspace(ItemSchema.Keyspace, false)).Refusal);
    }

    [Fact]
    public void A_table_name_is_unique_across_both_keyspaces() =>
        Assert.Equal(ChangeRefusal.TableExists, MetadataTransition.Apply(WithOrders, Create(ItemSchema.LeaderlessKeyspace, Orders)).Refusal);

    [Fact]
    public void Names_invalid_in_CQL_map_to_distinct_valid_names()
    {
        string[] names = ["a.b", "a-b", "a_b", "A_b", new('o', 255), new('o', 254)];

        Assert.Equal(names.Length, names.Select(ItemSchema.CqlName).Distinct().Count());
        Assert.All(names, static name => Assert.Null(SchemaNames.TableProblem(ItemSchema.CqlName(name), ItemRole.Since)));
    }

    internal static CreateTable Create(string keyspace, ItemTable table) => new(ItemSchema.TableOf(keyspace, new Guid(8, 0, 0, new byte[8]), Key, table), false);

    private static TableSchema Table(ClusterMetadata metadata) => metadata.Table(ItemSchema.Keyspace, "orders")!;

    private static ItemTable Definition(ClusterMetadata metadata) => (ItemTable)Table(metadata).Options.Items!;

    private static List<Guid> Entries(ClusterMetadata metadata) => [.. metadata.Keyspaces[ItemSchema.Keyspace].Tables.Values.Where(Companions.IsCompanion).Select(static table => table.Id)];

    private static ClusterMetadata Changed(ClusterMetadata metadata, Func<ItemTable, ItemTable> change) =>
        TestSchema.After(metadata, new ChangeItemTable(ItemSchema.Keyspace, "orders", Table(metadata).Id, change(Definition(metadata))));
}
