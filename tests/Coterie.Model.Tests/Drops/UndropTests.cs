using System.Collections.Immutable;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Access;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Schema;
using Coterie.Model.Tests.Metadata;
using Coterie.Model.Types;

namespace Coterie.Model.Tests.Drops;

public sealed class UndropTests
{
    private const string Phone = "shop.\"phone\"{\"country\" int}";
    private static readonly DateTimeOffset Noon = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
    private static readonly Guid NewId = new(9, 0, 0, new byte[8]);

    private static readonly ClusterMetadata Shop = TestSchema.After(
        TestSchema.Bootstrapped with { FormatLevel = FormatLevel.Newest },
        new CreateKeyspace(TestSchema.Keyspace("shop"), false),
        new CreateType((UserType)CqlTypeParser.Parse(Phone), false),
        new CreateTable(TestSchema.Table("shop", "orders"), false),
        new CreateIndex("shop", "orders", new IndexSchema("", "tags", IndexTarget.Values, default, null, ImmutableSortedDictionary<string, string>.Empty), false),
        new CreateTable(TestSchema.Table("shop", "people",
            [TestSchema.Column("id", ColumnKind.PartitionKey, "int", 0), TestSchema.Column("phone", ColumnKind.Regular, $"frozen<{Phone}>", 0)]),
            false));

    private static readonly TableSchema Orders = Shop.Table("shop", "orders")!;

    [Fact]
    public void Undrop_restores_a_table_unchanged()
    {
        var dropped = After(Shop, new DropTable("shop", "orders", false));
        var name = Assert.Single(DroppedThing.AllOf(dropped)).Name;

        var back = After(dropped, new UndropTable(name, "shop", "orders", NewId)).Table("shop", "orders")!;

        Assert.Equal($"shop.orders@{dropped.Epoch}", name.ToString());
        Assert.Equal((Orders.StorageId, NewId), (back.StorageId, back.Id));
        Assert.Equal(Orders.Columns, back.Columns);
        Assert.Equal(Orders.Indexes, back.Indexes);
    }

    [Fact]
    public void An_add_wins_table_comes_back_with_its_rule_but_not_into_a_keyspace_that_has_become_leader_based()
    {
        var plain = TestSchema.Table("carts", "cart", TestSchema.Column("line", ColumnKind.PartitionKey, "uuid", 0));
        var empty = TestSchema.After(Shop, new CreateKeyspace(TestSchema.Keyspace("carts"), false));
        var created = After(empty, new CreateTable(plain.WithOptions(plain.Options with { Conflicts = ConflictRule.AddWins }), false));
        var dropped = MetadataCodec.DecodeMetadata(MetadataCodec.Encode(After(created, new DropTable("carts", "cart", false))));
        var leaderBased = After(dropped, new AlterKeyspace("carts", false, null, null, KeyspaceConsistency.Global));

        Assert.NotEqual(After(empty, new CreateTable(plain, false)).SchemaVersion, created.SchemaVersion);
        Assert.True(After(dropped, Undrop(dropped)).Table("carts", "cart")!.IsAddWins);
        Assert.False(MetadataTransition.Apply(leaderBased, Undrop(leaderBased)).Changed);

        static UndropTable Undrop(ClusterMetadata metadata) =>
            new(DroppedThing.AllOf(metadata).Single(static thing => thing.Name.Table is not null).Name, "carts", "cart", NewId);
    }

    [Fact]
    public void Dropped_tables_are_invisible_in_the_schema()
    {
        var dropped = After(Shop, new DropTable("shop", "orders", false), new DropTable("shop", "people", false));

        Assert.Empty(dropped.Keyspaces["shop"].Tables);
        Assert.Equal(dropped.SchemaVersion, TestSchema.After(Shop, new DropTable("shop", "orders", false), new DropTable("shop", "people", false)).SchemaVersion);
        Assert.NotEqual(Orders.StorageId, After(dropped, new CreateTable(TestSchema.Table("shop", "orders"), false)).Table("shop", "orders")!.StorageId);
        Assert.True(MetadataTransition.Apply(dropped, new DropType("shop", "phone", false)).Changed);
    }

    [Fact]
    public void Replicas_keep_a_dropped_tables_rows_until_it_is_forgotten()
    {
        var dropped = After(Shop, new DropTable("shop", "orders", false), new DropKeyspace("shop", false));
        Assert.Contains(Orders.StorageId, StoredIn(dropped));
        Assert.Equal(2, StoredIn(dropped).Count);

        var things = DroppedThing.AllOf(dropped);
        var forgotten = After(dropped, new ForgetDropped([things[0].Name]));
        Assert.DoesNotContain(Orders.StorageId, StoredIn(forgotten));
        Assert.Empty(After(forgotten, new ForgetDropped([things[1].Name])).DroppedKeyspaces);
        Assert.False(MetadataTransition.Apply(forgotten, new ForgetDropped([things[0].Name])).Changed);
    }

    [Fact]
    public void Truncated_data_is_restored_as_a_separate_table()
    {
        var truncated = After(Shop, new TruncateTable("shop", "orders"));
        var thing = Assert.Single(DroppedThing.AllOf(truncated));

        var back = After(truncated, new UndropTable(thing.Name, "shop", "before", NewId));

        Assert.True(thing.IsTruncated);
        Assert.Equal(Orders.StorageId, back.Table("shop", "before")!.StorageId);
        Assert.Equal(["before_tags_idx"], back.Table("shop", "before")!.Indexes.Keys);
        Assert.Equal(["orders_tags_idx"], back.Table("shop", "orders")!.Indexes.Keys);
        Assert.Contains("already exists", Refusal(truncated, new UndropTable(thing.Name, "shop", "orders", NewId)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_keyspace_comes_back_with_its_types_under_another_name()
    {
        var dropped = After(Shop, new DropKeyspace("shop", false), new CreateKeyspace(TestSchema.Keyspace("shop", 1), false));
        var name = Assert.Single(dropped.DroppedKeyspaces).Key;

        var back = After(dropped, new UndropKeyspace(name, "old"));

        Assert.Empty(back.DroppedKeyspaces);
        Assert.Equal(["orders", "people"], back.Keyspaces["old"].Tables.Keys);
        Assert.Equal("old.\"phone\"{\"country\" int}", back.Keyspaces["old"].Types["phone"].Definition);
        Assert.Equal("frozen<old.\"phone\"{\"country\" int}>", back.Table("old", "people")!.Column("phone")!.Type.Definition);
        Assert.Equal(new SimpleStrategy(3), back.Keyspaces["old"].Replication);
        Assert.Contains("already exists", Refusal(dropped, new UndropKeyspace(name, "shop")), StringComparison.Ordinal);
    }

    [Fact]
    public void One_table_of_a_dropped_keyspace_comes_back_and_the_others_can_follow()
    {
        var dropped = After(Shop, new DropKeyspace("shop", false));
        var keyspace = Assert.Single(dropped.DroppedKeyspaces).Key;

        var one = After(dropped, new UndropTable(new DroppedName(keyspace, "orders"), "shop", "orders", NewId));
        Assert.Equal(["orders"], one.Keyspaces["shop"].Tables.Keys);

        var both = After(one, new UndropTable(Assert.Single(DroppedThing.AllOf(one)).Name, "shop", "people", NewId));
        Assert.Equal(["orders", "people"], both.Keyspaces["shop"].Tables.Keys);
        Assert.Empty(DroppedThing.AllOf(both));
    }

    [Fact]
    public void A_refusal_leaves_everything_as_it_was()
    {
        var dropped = After(Shop, new DropKeyspace("shop", false));
        var refused = MetadataTransition.Apply(dropped, new UndropTable(new DroppedName(dropped.DroppedKeyspaces.Keys.Single(), "none"), "shop", "none", NewId));

        Assert.Equal(ChangeRefusal.TableUnknown, refused.Refusal);
        Assert.Equal(MetadataCodec.Encode(dropped with { Epoch = dropped.Epoch.Next }), MetadataCodec.Encode(refused.Metadata));
    }

    [Fact]
    public void A_type_must_still_be_the_one_that_rows_were_written_with()
    {
        var dropped = After(Shop, new DropTable("shop", "people", false));
        var undrop = new UndropTable(Assert.Single(DroppedThing.AllOf(dropped)).Name, "shop", "people", NewId);
        var without = After(dropped, new DropType("shop", "phone", false));
        var other = After(without, new CreateType((UserType)CqlTypeParser.Parse("shop.\"phone\"{\"country\" text}"), false));
        var grown = After(dropped, new AlterType("shop", "phone", false, new AddField("number", NativeType.Text, false)));

        Assert.Contains("CREATE TYPE shop.phone (country int)", Refusal(without, undrop), StringComparison.Ordinal);
        Assert.Contains("which has changed since", Refusal(other, undrop), StringComparison.Ordinal);
        Assert.Equal("frozen<shop.\"phone\"{\"country\" int, \"number\" text}>", After(grown, undrop).Table("shop", "people")!.Column("phone")!.Type.Definition);
    }

    [Fact]
    public void Many_truncations_do_not_pile_up()
    {
        var metadata = Shop;
        for (var i = 0; i < Limits.DroppedMax + 5; i++)
        {
            metadata = MetadataTransition.Apply(metadata, new TruncateTable("shop", "orders") { DroppedAt = Noon.AddSeconds(i) }).Metadata;
        }

        var things = DroppedThing.AllOf(metadata);
        Assert.Equal(Limits.DroppedMax, things.Count);
        Assert.Equal(Noon.AddSeconds(5), things[0].DroppedAt);
    }

    /// <summary>The dropped tables could not be restored under the new settings, so they keep the keyspace's old ones.</summary>
    [Fact]
    public void A_keyspace_whose_tables_were_dropped_can_be_altered_as_if_it_never_had_any()
    {
        var altered = After(Shop, new DropTable("shop", "orders", false), new DropTable("shop", "people", false), new AlterKeyspace("shop", false, null, null, KeyspaceConsistency.Global));

        Assert.True(altered.Keyspaces["shop"].IsLeaderBased);
        Assert.All(DroppedThing.AllOf(altered), static thing => Assert.StartsWith("shop@", thing.Name.Keyspace, StringComparison.Ordinal));
        var back = After(altered, new UndropTable(DroppedThing.AllOf(altered)[0].Name, "old", "orders", NewId));
        Assert.False(back.Keyspaces["old"].IsLeaderBased);
        Assert.Equal(Orders.StorageId, back.Table("old", "orders")!.StorageId);
    }

    /// <summary>A pending range movement continues after the drop, and does not affect a new keyspace of the same name.</summary>
    [Fact]
    public void Ranges_of_a_dropped_keyspace_move_with_the_others()
    {
        var moving = After(Shop, new AlterKeyspace("shop", false, new SimpleStrategy(1), null, null), Begin(Shop),
            new DropKeyspace("shop", false), new CreateKeyspace(TestSchema.Keyspace("shop"), false));
        var name = Assert.Single(moving.DroppedKeyspaces).Key;

        var moved = After(moving, new StepRingChange(moving.Ring.Epoch, RingMove.Join));
        moved = After(moved, new StepRingChange(moved.Ring.Epoch, RingMove.Finish));

        Assert.Equal(new SimpleStrategy(1), moved.DroppedKeyspaces[name].Replication);
        Assert.Equal([name], moved.Ring.Tenures.Keys);
        Assert.Equal(["shop"], After(moved, new DropKeyspace("shop", false), new UndropKeyspace(name, "shop")).Ring.Tenures.Keys);
    }

    [Fact]
    public void Below_the_undrop_format_level_drops_are_permanent()
    {
        var before = Shop with { FormatLevel = new FormatLevel(6) };
        var dropped = After(before, new DropTable("shop", "orders", false), new DropKeyspace("shop", false));

        Assert.Empty(StoredIn(dropped));
    }

    [Fact]
    public void Undrop_does_not_restore_permissions()
    {
        var granted = After(Shop, new CreateRole("ann", Guid.Empty, RoleSettings.None, false), new ChangePermissions(Permissions.Select, Resource.OfTable("shop", "orders"), "ann", IsRevoked: false));
        var dropped = After(granted, new DropTable("shop", "orders", false));

        Assert.Empty(After(dropped, new UndropTable(DroppedThing.AllOf(dropped)[0].Name, "shop", "orders", NewId)).Roles["ann"].Grants);
    }

    private static BeginRingChange Begin(ClusterMetadata metadata) => new(metadata.Ring.Epoch, metadata.Nodes.ToImmutableSortedDictionary(static pair => pair.Key, static pair => pair.Value.Tokens));

    private static List<StorageId> StoredIn(ClusterMetadata metadata) => [.. metadata.Stored.Values.SelectMany(static keyspace => keyspace.Tables.Values).Select(static table => table.StorageId)];

    private static string Refusal(ClusterMetadata metadata, MetadataChange change) => MetadataTransition.Apply(metadata, change).Message;

    /// <summary>Applies the changes one second apart, and checks that the metadata survives encoding after each.</summary>
    private static ClusterMetadata After(ClusterMetadata metadata, params ReadOnlySpan<MetadataChange> changes)
    {
        foreach (var change in changes)
        {
            var next = MetadataTransition.Apply(metadata, change.At(Noon.AddSeconds(metadata.Epoch.Value), metadata.FormatLevel));
            Assert.True(next.Changed, next.Message);
            var bytes = MetadataCodec.Encode(next.Metadata);
            metadata = MetadataCodec.DecodeMetadata(bytes);
            Assert.Equal(bytes, MetadataCodec.Encode(metadata));
        }

        return metadata;
    }
}
