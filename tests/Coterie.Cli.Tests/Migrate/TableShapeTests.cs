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
    public void Many_cells_are_looked_at_one_by_one_where_the_source_tells_their_times()
    {
        Assert.Equal([("s", CellKind.Single), ("f", CellKind.Single), ("m", CellKind.Elements), ("u", CellKind.Whole)], Kinds(sourceTellsMany: true));
        Assert.Equal([("s", CellKind.Single), ("f", CellKind.Single), ("m", CellKind.Whole), ("u", CellKind.Whole)], Kinds(sourceTellsMany: false));

        static IEnumerable<(string, CellKind)> Kinds(bool sourceTellsMany) => new TableShape(Table, sourceTellsMany).Values.Select(static column => (column.Name, column.Kind));
    }

    [Fact]
    public void Only_times_are_asked_for_that_are_told()
    {
        var shape = new TableShape(Table, sourceReportsMultiCell: false);
        const string Singles = """SELECT token("p"), "p", "c", "s", writetime("s"), ttl("s"), "f", writetime("f"), ttl("f"), """;
        const string Range = """ FROM "k"."t" WHERE token("p") > -5 AND token("p") <= 7""";

        Assert.Equal($"""{Singles}"m", "u"{Range}""", shape.Select(new TokenRange(-5, 7), ofSource: true));
        Assert.Equal($"""{Singles}"m", writetime("m"), ttl("m"), "u", writetime("u"), ttl("u"){Range}""", shape.Select(new TokenRange(-5, 7), ofSource: false));
    }

    [Fact]
    public void Statements_name_the_whole_key_and_for_static_columns_only_that_of_the_partition()
    {
        var shape = new TableShape(Table, sourceReportsMultiCell: true);

        Assert.Equal("""INSERT INTO "k"."t" ("p", "c", "f") VALUES (?, ?, ?) USING TIMESTAMP ? AND TTL ?""", shape.Insert([shape.Values[1]]));
        Assert.Equal("""UPDATE "k"."t" USING TIMESTAMP ? AND TTL ? SET "s" = ? WHERE "p" = ?""", shape.Update(["\"s\" = ?"], isStatic: true));
        Assert.Equal("""DELETE "f" FROM "k"."t" USING TIMESTAMP ? WHERE "p" = ? AND "c" = ?""", shape.Delete([shape.Values[1]], isStatic: false));
    }
}
