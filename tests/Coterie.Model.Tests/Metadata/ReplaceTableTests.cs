using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Schema;

namespace Coterie.Model.Tests.Metadata;

public sealed class ReplaceTableTests
{
    private static readonly ClusterMetadata TwoTables = TestSchema.After(
        TestSchema.Bootstrapped with { FormatLevel = FormatLevel.Newest },
        new CreateKeyspace(TestSchema.Keyspace("shop"), false),
        new CreateTable(TestSchema.Table("shop", "orders"), false),
        IndexOf("orders", "tags", "by_tag"),
        new CreateTable(TestSchema.Table("shop", "restored"), false),
        IndexOf("restored", "tags", ""),
        IndexOf("restored", "owner", "by_owner"));

    [Fact]
    public void The_replacement_takes_over_the_table_name_and_index_names()
    {
        var restored = TwoTables.Table("shop", "restored")!;

        var after = TestSchema.After(TwoTables, new ReplaceTable("shop", "orders", "restored"));

        var orders = after.Table("shop", "orders")!;
        Assert.Null(after.Table("shop", "restored"));
        Assert.Equal(restored.StorageId, orders.StorageId);
        Assert.Equal(["by_owner", "by_tag"], orders.Indexes.Keys);
        Assert.Equal(restored.Indexes["restored_tags_idx"].StorageId, orders.Indexes["by_tag"].StorageId);
    }

    [Fact]
    public void Replacing_a_missing_table_is_a_rename()
    {
        var after = TestSchema.After(TwoTables, new ReplaceTable("shop", "fresh", "restored"));

        Assert.Equal(["fresh", "orders"], after.Keyspaces["shop"].Tables.Keys);
        Assert.Equal("fresh", after.Table("shop", "fresh")!.Name);
    }

    [Fact]
    public void Permissions_on_the_name_stay_and_those_on_the_replacement_are_removed()
    {
        var granted = TestSchema.After(
            TwoTables,
            new CreateRole("ann", Guid.Empty, RoleSettings.None, false),
            new ChangePermissions(Permissions.Select, Resource.OfTable("shop", "orders"), "ann", IsRevoked: false),
            new ChangePermissions(Permissions.Modify, Resource.OfTable("shop", "restored"), "ann", IsRevoked: false));

        var after = TestSchema.After(granted, new ReplaceTable("shop", "orders", "restored"));

        Assert.Equal([Resource.OfTable("shop", "orders")], after.Roles["ann"].Grants.Keys);
    }

    [Theory]
    [InlineData("orders", "none", "'shop.none' does not exist")]
    [InlineData("no name", "restored", "letters, digits and underscores")]
    public void An_invalid_change_is_refused_with_a_reason(string name, string by, string reason) =>
        Assert.Contains(reason, MetadataTransition.Apply(TwoTables, new ReplaceTable("shop", name, by)).Message, StringComparison.Ordinal);

    private static CreateIndex IndexOf(string table, string column, string name) =>
        new("shop", table, new IndexSchema(name, column, IndexTarget.Values, default, null, ImmutableSortedDictionary<string, string>.Empty), false);
}
