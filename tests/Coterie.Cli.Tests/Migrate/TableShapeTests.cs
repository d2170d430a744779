using Coterie.Cli.Migrate.Rows;
using Coterie.Cli.Migrate.Schema;

namespace Coterie.Cli.Tests.Migrate;

public sealed class TableShapeTests
{
    private static readonly TableDefinition Table = new(
        "k",
        "t",
        Guid.Empty,
        [
            new("p", "int", ColumnRole.PartitionKey, 0, false),
            new("c", "int", ColumnRole.Clustering, 0, true),
            new("f", "frozen<list<int>>", ColumnRole.Regular, -1, false),
            new("m", "map<text, int>", ColumnRole.Regular, -1, false),
            new("s", "text", ColumnRole.Static, -1, false),
            new("u", "address", ColumnRole.Regular, -1, false),
        ],
        []);

    [Fact]
    public void Collections_are_compared_by_element_if_the_source_reports_element_timestamps()
    {
        Assert.Equal([("s", CellKind.Single), ("f", CellKind.Single), ("m", CellKind.Elements), ("u", CellKind.Whole)], Kinds(sourceTellsMany: true));
        Assert.Equal([("s", CellKind.Single), ("f", CellKind.Single), ("m", CellKind.Whole), ("u", CellKind.Whole)], Kinds(sourceTellsMany: false));

        static IEnumerable<(string, CellKind)> Kinds(bool sourceTellsMany) => new TableShape(Table, sourceTellsMany).Values.Select(static column => (column.Name, column.Kind));
    }

    [Fact]
    public void Only_timestamps_that_the_cluster_can_report_are_selected()
    {
        var shape = new TableShape(Table, sourceReportsMultiCell: false);
        const string Singles = """SELECT token("p"), "p", "c", "s", writetime("s"), ttl("s"), "f", writetime("f"), ttl("f"), """;
        const string Range = """ FROM "k"."t" WHERE token("p") > -5 AND token("p") <= 7""";

        Assert.Equal($"""{Singles}"m", "u"{Range}""", shape.Select(new TokenRange(-5, 7), ofSource: true));
        Assert.Equal($"""{Singles}"m", writetime("m"), ttl("m"), "u", writetime("u"), ttl("u"){Range}""", shape.Select(new TokenRange(-5, 7), ofSource: false));
    }

    [Fact]
    public void Statements_use_the_primary_key_or_for_static_columns_the_partition_key()
    {
        var shape = new TableShape(Table, sourceReportsMultiCell: true);

        Assert.Equal("""INSERT INTO "k"."t" ("p", "c", "f") VALUES (?, ?, ?) USING TIMESTAMP ? AND TTL ?""", shape.Insert([shape.Values[1]]));
        Assert.Equal("""UPDATE "k"."t" USING TIMESTAMP ? AND TTL ? SET "s" = ? WHERE "p" = ?""", shape.Update(["\"s\" = ?"], isStatic: true));
        Assert.Equal("""DELETE "f" FROM "k"."t" USING TIMESTAMP ? WHERE "p" = ? AND "c" = ?""", shape.Delete([shape.Values[1]], isStatic: false));
    }
}
