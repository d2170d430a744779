using Coterie.Model.Formats;
using Coterie.Model.Metadata;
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

    private static CreateType Create(string definition) => new((UserType)CqlTypeParser.Parse(definition), false);

    private static string Refusal(ClusterMetadata metadata, MetadataChange change) => MetadataTransition.Apply(metadata, change).Message;
}
