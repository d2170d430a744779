using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Tests.Metadata;

public sealed class AlterTableTests
{
    private static readonly DateTimeOffset Today = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
    private static readonly ClusterMetadata WithCarts =
        TestSchema.After(TestSchema.Bootstrapped, new CreateKeyspace(TestSchema.Keyspace("shop"), false), new CreateTable(TestSchema.Table("shop", "carts"), false));

    [Fact]
    public void The_id_of_a_dropped_column_is_never_reused()
    {
        var before = WithCarts.Table("shop", "carts")!;
        var after = Altered(new DropColumns(["places"], false, Today), Add("places", "frozen<map<text, list<int>>>"), new DropColumns(["places"], false, Today), Add("other", "int"));
        Assert.Equal(before.StorageId, after.StorageId);
        Assert.Equal(before.Column("places")!.Id.Value + 2, after.Column("other")!.Id.Value);
        Assert.Equal(before.Column("places")!.Id.Value + 1, after.Dropped["places"].Id.Value);
        Assert.Null(after.Column("places"));
    }

    [Theory]
    [InlineData("text", "blob", true)]
    [InlineData("ascii", "text", true)]
    [InlineData("text", "ascii", false)]
    [InlineData("int", "bigint", false)]
    [InlineData("set<text>", "blob", false)]
    [InlineData("int", "blob", false)]
    [InlineData("bigint", "timestamp", true)]
    [InlineData("timestamp", "bigint", true)]
    [InlineData("timeuuid", "uuid", true)]
    [InlineData("uuid", "timeuuid", false)]
    [InlineData("list<varint>", "list<blob>", true)]
    [InlineData("list<int>", "list<blob>", false)]
    [InlineData("list<text>", "frozen<list<text>>", false)]
    [InlineData("frozen<list<text>>", "frozen<list<blob>>", true)]
    [InlineData("frozen<list<text>>", "blob", false)]
    [InlineData("set<ascii>", "set<text>", true)]
    [InlineData("set<varint>", "set<blob>", false)]
    [InlineData("map<text, bigint>", "map<blob, timestamp>", true)]
    [InlineData("map<bigint, text>", "map<timestamp, text>", false)]
    [InlineData("tuple<int, text>", "tuple<int, blob, int>", true)]
    [InlineData("tuple<int, text>", "tuple<int>", false)]
    [InlineData("tuple<int, text>", "blob", true)]
    public void A_dropped_column_can_be_added_again_only_with_a_compatible_type(string before, string after, bool isAllowed)
    {
        var dropped = TestSchema.After(WithCarts, Of(Add("x", before)), Of(new DropColumns(["x"], false, Today)));
        Assert.Equal(isAllowed, MetadataTransition.Apply(dropped, Of(Add("x", after))).Changed);
    }

    [Fact]
    public void Key_columns_can_be_renamed_but_not_dropped_or_given_an_existing_name()
    {
        Assert.Equal(["number", "moment"], Altered(new RenameColumns([("id", "number"), ("at", "moment")])).Columns.Take(2).Select(static column => column.Name));
        AssertRefused(new RenameColumns([("tags", "labels")]), "non PRIMARY KEY");
        AssertRefused(new RenameColumns([("id", "at")]), "already exists");
        AssertRefused(new RenameColumns([("nobody", "x")]), "Undefined column");
        AssertRefused(new DropColumns(["id"], false, Today), "PRIMARY KEY column id");
        AssertRefused(new DropColumns(["nobody"], false, Today), "was not found");
    }

    [Fact]
    public void IF_EXISTS_and_IF_NOT_EXISTS_turn_errors_into_no_ops()
    {
        AssertRefused(Add("tags", "int"), "already exists");
        Assert.False(MetadataTransition.Apply(WithCarts, Of(new AddColumns([new AddedColumn("tags", CqlTypeParser.Parse("int"), false)], IfNotExists: true))).Changed);
        Assert.False(MetadataTransition.Apply(WithCarts, Of(new DropColumns(["nobody"], IfExists: true, Today))).Changed);
    }

    [Fact]
    public void A_column_that_is_named_twice_is_dropped_once() =>
        Assert.Null(Altered(new DropColumns(["tags", "tags"], false, Today)).Column("tags"));

    [Fact]
    public void Options_that_are_not_given_stay()
    {
        var after = Altered(
            new SetTableOptions(TableOptions.Default with { Comment = "carts", GcGrace = TimeSpan.FromSeconds(7) }, GivenOptions.Comment | GivenOptions.GcGrace),
            new SetTableOptions(TableOptions.Default with { ReadRepair = ReadRepair.None }, GivenOptions.ReadRepair)).Options;
        Assert.Equal(("carts", TimeSpan.FromSeconds(7), ReadRepair.None), (after.Comment, after.GcGrace, after.ReadRepair));
    }

    [Fact]
    public void Setting_options_to_their_current_values_changes_nothing()
    {
        var kept = TableOptions.Default.Extra.Add("cdc", "true");
        var first = TestSchema.After(WithCarts, Of(new SetTableOptions(TableOptions.Default with { Comment = "carts", Extra = kept }, GivenOptions.Comment)));
        Assert.False(MetadataTransition.Apply(first, Of(new SetTableOptions(TableOptions.Default with { Comment = "carts" }, GivenOptions.Comment))).Changed);
        Assert.False(MetadataTransition.Apply(first, Of(new SetTableOptions(TableOptions.Default with { Extra = kept }, GivenOptions.None))).Changed);
        Assert.True(MetadataTransition.Apply(first, Of(new SetTableOptions(TableOptions.Default with { Extra = kept.SetItem("cdc", "false") }, GivenOptions.None))).Changed);
    }

    [Fact]
    public void Columns_per_table_are_limited()
    {
        var many = new AddColumns([.. Enumerable.Range(0, Limits.ColumnsMax).Select(static i => new AddedColumn($"c{i}", CqlTypeParser.Parse("int"), false))], false);
        AssertRefused(many, $"at most {Limits.ColumnsMax}");
    }

    private static AddColumns Add(string name, string type) => new([new AddedColumn(name, CqlTypeParser.Parse(type), false)], false);

    private static AlterTable Of(TableAlteration alteration) => new("shop", "carts", false, alteration);

    private static TableSchema Altered(params IEnumerable<TableAlteration> alterations) => TestSchema.After(WithCarts, alterations.Select(Of)).Table("shop", "carts")!;

    private static void AssertRefused(TableAlteration alteration, string reason)
    {
        var outcome = MetadataTransition.Apply(WithCarts, Of(alteration));
        Assert.Equal(ChangeRefusal.Invalid, outcome.Refusal);
        Assert.Contains(reason, outcome.Message, StringComparison.Ordinal);
        Assert.Equal(MetadataCodec.Encode(WithCarts with { Epoch = WithCarts.Epoch.Next }), MetadataCodec.Encode(outcome.Metadata));
    }
}
