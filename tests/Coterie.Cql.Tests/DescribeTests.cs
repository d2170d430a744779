using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Cql.Plans;
using Coterie.Cql.Tests.Support;
using Coterie.Model.Formats;
using Coterie.Model.Metadata;

namespace Coterie.Cql.Tests;

public sealed class DescribeTests
{
    private static readonly string[] Schema =
    [
        "CREATE KEYSPACE \"Odd\" WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1} AND consistency = 'global' AND durable_writes = false",
        "CREATE TYPE \"Odd\".\"Outer\" (\"In\" int, z text)",
        "CREATE TYPE \"Odd\".a_first (o frozen<\"Outer\">, l frozen<list<frozen<\"Outer\">>>)",
        "CREATE TABLE \"Odd\".\"select\" (k int, \"C\" decimal, d text, s text STATIC, m map<text, frozen<a_first>>, v frozen<a_first>, e vector<float, 3>, PRIMARY KEY ((k, d), \"C\")) "
            + "WITH CLUSTERING ORDER BY (\"C\" DESC) AND comment = 'it''s' AND timestamps = 'server' AND speculative_retry = '10ms' AND caching = {'keys': 'NONE', 'rows_per_partition': '10'} AND gc_grace_seconds = 5",
        "CREATE INDEX \"By\" ON \"Odd\".\"select\" (KEYS(m))",
        "CREATE CUSTOM INDEX ON \"Odd\".\"select\" (s) USING 'StorageAttachedIndex' WITH OPTIONS = {'case_sensitive': 'false'}",
        "CREATE TABLE \"Odd\".plain (k int PRIMARY KEY)",
    ];

    private readonly Database _db = new();

    [Fact]
    public void Its_output_recreates_the_same_schema()
    {
        var start = _db.Metadata with { FormatLevel = FormatLevel.Newest };
        var first = Schema.Aggregate(start, Apply);
        var shown = Describe("DESCRIBE KEYSPACE \"Odd\" WITH INTERNALS", first);
        Assert.Equal(Schema.Length, shown.Count);
        Assert.Equal(shown, Describe("DESCRIBE KEYSPACE \"Odd\" WITH INTERNALS", shown.Aggregate(start, Apply)));
    }

    [Fact]
    public void Internals_include_the_dropped_columns()
    {
        string[] statements = [Schema[0], "CREATE TABLE t (k int PRIMARY KEY, back int, gone text)", "ALTER TABLE t DROP back", "ALTER TABLE t DROP gone", "ALTER TABLE t ADD back int"];
        var metadata = statements.Aggregate(_db.Metadata with { FormatLevel = FormatLevel.Newest }, Apply);

        Assert.Matches(
            """(?s)gone text\n\).*;\nALTER TABLE "Odd".t DROP back USING TIMESTAMP \d+;\nALTER TABLE "Odd".t ADD back int;\nALTER TABLE "Odd".t DROP gone USING TIMESTAMP \d+;$""",
            Assert.Single(Describe("DESCRIBE TABLE t WITH INTERNALS", metadata)));
        Assert.DoesNotContain("gone", Assert.Single(Describe("DESCRIBE TABLE t", metadata)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DESCRIBE TABLE \"select\"", 3)]
    [InlineData("DESC \"select\"", 3)]
    [InlineData("DESCRIBE INDEX \"By\"", 1)]
    [InlineData("DESCRIBE \"Odd\".\"By\"", 1)]
    [InlineData("DESCRIBE TYPE \"Outer\"", 1)]
    [InlineData("DESCRIBE ONLY KEYSPACE", 1)]
    [InlineData("DESCRIBE KEYSPACE", 7)]
    public void Describing_an_object_includes_its_dependent_objects(string statement, int count) =>
        Assert.Equal(count, Describe(statement, Schema.Aggregate(_db.Metadata with { FormatLevel = FormatLevel.Newest }, Apply)).Count);

    [Fact]
    public void Objects_are_listed_alphabetically_with_types_after_their_dependencies()
    {
        string[] statements =
        [
            Schema[0], "CREATE TYPE \"U\" (a int)", "CREATE TYPE v (a frozen<\"U\">)", "CREATE TYPE a (z int)", "CREATE TYPE b (a frozen<a>, v frozen<v>)", "CREATE TYPE \"A\" (a frozen<b>)",
            "CREATE TABLE z (k int, c int, PRIMARY KEY (k, c))", "CREATE TABLE \"B\" (k int PRIMARY KEY)", "CREATE TABLE a (k int PRIMARY KEY)", "CREATE TABLE bs (k int PRIMARY KEY)", "CREATE TABLE b_s (k int PRIMARY KEY)",
        ];
        var shown = Describe("DESCRIBE KEYSPACE", statements.Aggregate(_db.Metadata with { FormatLevel = FormatLevel.Newest }, Apply));
        Assert.Equal(["a", "\"U\"", "v", "b", "\"A\"", "a", "\"B\"", "b_s", "bs", "z"], shown.Skip(1).Select(static text => text.Split(' ')[2]["\"Odd\".".Length..]));
        Assert.Contains("WITH CLUSTERING ORDER BY (c ASC)\n    AND ", shown[^1], StringComparison.Ordinal);
    }

    private static ClusterMetadata Apply(ClusterMetadata metadata, string statement)
    {
        var change = Assert.IsType<SchemaPlan>(CqlCompiler.Compile(statement, metadata, new NoSystem(), "Odd", new TestIds())).Change;
        var outcome = MetadataTransition.Apply(metadata, change);
        Assert.True(outcome.Changed, outcome.Message);
        return outcome.Metadata;
    }

    /// <summary>Returns the generated statements, from the last of the four result columns.</summary>
    private static List<string> Describe(string statement, ClusterMetadata metadata)
    {
        var plan = Assert.IsType<DescribePlan>(CqlCompiler.Compile(statement, metadata, new NoSystem(), "Odd", new TestIds()));
        var rows = new ArrayBufferWriter<byte>();
        var count = plan.Write(rows);
        var rest = rows.WrittenSpan;
        var texts = new List<string>();
        while (!rest.IsEmpty)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(rest);
            texts.Add(Encoding.UTF8.GetString(rest.Slice(sizeof(int), length)));
            rest = rest[(sizeof(int) + length)..];
        }

        Assert.Equal(plan.Columns.Count * count, texts.Count);
        return [.. texts.Where((_, at) => at % plan.Columns.Count == 3)];
    }
}
