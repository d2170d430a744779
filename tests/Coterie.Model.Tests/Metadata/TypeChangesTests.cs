using Coterie.Model.Formats;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Drops;
using Coterie.Model.Schema;
using Coterie.Model.Types;

namespace Coterie.Model.Tests.Metadata;

public sealed class TypeChangesTests
{
    private const string Phone = "shop.\"phone\"{\"country\" int}";

    private static readonly ClusterMetadata WithTypes = TestSchema.After(
        TestSchema.Bootstrapped with { FormatLevel = FormatLevel.Newest },
        new CreateKeyspace(TestSchema.Keyspace("shop"), false),
        Create(Phone),
        Create($"shop.\"person\"{{\"phones\" list<frozen<{Phone}>>}}"),
        new CreateTable(TestSchema.Table("shop", "people",
            [TestSchema.Column("id", ColumnKind.PartitionKey, "int", 0),
            TestSchema.Column("who", ColumnKind.Regular, $"frozen<tuple<int, frozen<{Phone}>>>", 0)]), false));

    [Fact]
    public void A_type_in_a_set_gains_fields_from_level_10_and_keeps_its_first_number_of_fields()
    {
        var table = TestSchema.Table("shop", "sets", [
            TestSchema.Column("id", ColumnKind.PartitionKey, "int", 0),
            TestSchema.Column("phones", ColumnKind.Regular, $"set<frozen<{Phone}>>", 0)]);
        var withSet = TestSchema.After(WithTypes, new CreateTable(table, false));

        var grown = TestSchema.After(withSet, AddToPhone("a", "int"), AddToPhone("b", "int")).Keyspaces["shop"];

        const string After = "shop.\"phone\"{\"country\" int; \"a\" int, \"b\" int}";
        Assert.Equal((After, After), (grown.Types["phone"].Definition, Create(After).Type.Definition));
        Assert.Equal(ElementKeys.Since, new CreateType(grown.Types["person"], false).LeastLevel);
        Assert.Contains("level 10", Refusal(withSet with { FormatLevel = new(9) }, AddToPhone("a", "int")), StringComparison.Ordinal);
        Assert.Contains("durations", Refusal(withSet, AddToPhone("a", "duration")), StringComparison.Ordinal);

        // The same fields give other keys if they were added while no set had the type.
        var unpinned = TestSchema.After(WithTypes, AddToPhone("a", "int"), AddToPhone("b", "int")).Keyspaces["shop"];
        Assert.Null(DroppedTypes.ProblemInPlace(grown, table));
        Assert.NotNull(DroppedTypes.ProblemInPlace(unpinned, table));
        Assert.NotNull(DroppedTypes.ProblemInPlace(unpinned, grown.Tables["sets"]));

        // A dropped table counts too, from level 10.
        var dropped = TestSchema.After(withSet, new DropTable("shop", "sets", false) { DroppedAt = DateTimeOffset.UnixEpoch });
        Assert.Null(DroppedTypes.ProblemInPlace(TestSchema.After(dropped, AddToPhone("a", "int")).Keyspaces["shop"], table));
        var atNine = TestSchema.After(dropped with { FormatLevel = new(9) }, AddToPhone("a", "int"));
        Assert.Null(atNine.Keyspaces["shop"].Types["phone"].PinnedFields);
    }

    [Fact]
    public void A_field_that_makes_another_type_too_deep_or_too_large_is_refused()
    {
        var deep = $"{string.Concat(Enumerable.Repeat("tuple<", 15))}int{new string('>', 15)}";
        var wide = $"tuple<{string.Join(',', Enumerable.Repeat("int", 2_000))}>";
        var withVector = TestSchema.After(WithTypes, Create($"shop.\"pair\"{{\"both\" vector<{Phone}, 2>}}"));

        Assert.Contains("nested deeper", Refusal(WithTypes, AddToPhone("a", deep)), StringComparison.Ordinal);
        Assert.Contains("too large", Refusal(withVector, AddToPhone("a", wide)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_type_is_changed_wherever_it_is_used()
    {
        var changed = TestSchema.After(WithTypes, new AlterType("shop", "phone", false, new AddField("number", NativeType.Text, false))).Keyspaces["shop"];

        const string After = "shop.\"phone\"{\"country\" int, \"number\" text}";
        Assert.Equal(After, changed.Types["phone"].Definition);
        Assert.Equal($"shop.\"person\"{{\"phones\" list<frozen<{After}>>}}", changed.Types["person"].Definition);
        Assert.Equal($"frozen<tuple<int, frozen<{After}>>>", changed.Tables["people"].Column("who")!.Type.Definition);
    }

    /// <summary>The statement was bound before another one changed the type.</summary>
    [Fact]
    public void A_table_created_after_a_type_change_uses_the_current_type()
    {
        var table = TestSchema.Table("shop", "late", [TestSchema.Column("id", ColumnKind.PartitionKey, "int", 0), TestSchema.Column("phone", ColumnKind.Regular, Phone, 0)]);
        var changed = TestSchema.After(WithTypes, new AlterType("shop", "phone", false, new RenameFields([("country", "land")], false)), new CreateTable(table, false));

        Assert.Equal("shop.\"phone\"{\"land\" int}", changed.Table("shop", "late")!.Column("phone")!.Type.Definition);
        Assert.Contains("does not exist",
            Refusal(TestSchema.After(WithTypes, new DropTable("shop", "people", false), new DropType("shop", "person", false),
            new DropType("shop", "phone", false)), new CreateTable(table, false)), StringComparison.Ordinal);
    }

    [Fact]
    public void Two_fields_exchange_their_names()
    {
        var pair = TestSchema.After(WithTypes, Create("shop.\"pair\"{\"a\" int, \"b\" text}"));
        var exchanged = TestSchema.After(pair, new AlterType("shop", "pair", false, new RenameFields([("a", "b"), ("b", "a")], false)));
        Assert.Equal("shop.\"pair\"{\"b\" int, \"a\" text}", exchanged.Keyspaces["shop"].Types["pair"].Definition);
    }

    [Fact]
    public void An_invalid_change_is_refused_with_a_reason()
    {
        Assert.Contains("still used by person, people", Refusal(WithTypes, new DropType("shop", "phone", false)), StringComparison.Ordinal);
        Assert.Contains("already exists", Refusal(WithTypes, Create(Phone)), StringComparison.Ordinal);
        Assert.Contains("Duplicate field", Refusal(WithTypes, Create("shop.\"twice\"{\"a\" int, \"a\" text}")), StringComparison.Ordinal);
        Assert.Contains("circular", Refusal(WithTypes, new AlterType("shop", "phone", false,
            new AddField("owner", WithTypes.Keyspaces["shop"].Types["person"].AsFrozen(), false))), StringComparison.Ordinal);
        Assert.Contains("Unknown field", Refusal(WithTypes, new AlterType("shop", "phone", false, new RenameFields([("none", "some")], false))), StringComparison.Ordinal);

        var keyed = TestSchema.After(WithTypes, new CreateTable(TestSchema.Table("shop", "keyed", [TestSchema.Column("id", ColumnKind.PartitionKey, $"frozen<{Phone}>", 0)]), false));
        Assert.Contains("partition key of table keyed", Refusal(keyed, new AlterType("shop", "phone", false, new AddField("number", NativeType.Text, false))), StringComparison.Ordinal);
    }

    /// <summary>Each type contains the previous one twenty times. Without a limit, the tenth would exhaust memory.</summary>
    [Fact]
    public void Types_that_use_each_other_cannot_grow_without_end()
    {
        var (metadata, last) = (WithTypes, Phone);
        for (var i = 0; i < 10; i++)
        {
            var fields = string.Join(", ", Enumerable.Range(0, 20).Select(field => $"\"f{field}\" frozen<{last}>"));
            var next = $"shop.\"t{i}\"{{{fields}}}";
            if (Refusal(metadata, Create(next)) is { Length: > 0 } refusal)
            {
                Assert.Contains($"more than {Limits.TypeDefinitionLengthMax}", refusal, StringComparison.Ordinal);
                return;
            }

            (metadata, last) = (TestSchema.After(metadata, Create(next)), next);
        }

        Assert.Fail("There was no limit.");
    }

    private static AlterType AddToPhone(string field, string type) =>
        new("shop", "phone", false, new AddField(field, CqlTypeParser.Parse(type), false));

    private static CreateType Create(string definition) => new((UserType)CqlTypeParser.Parse(definition), false);

    private static string Refusal(ClusterMetadata metadata, MetadataChange change) => MetadataTransition.Apply(metadata, change).Message;
}
