using System.Text;
using Coterie.Cli.Cql.Copy;
using Coterie.Cli.Cql.Scripts;

namespace Coterie.Cli.Tests.Cql;

public sealed class ScriptReaderTests
{
    private const string Copy = "COPY t FROM STDIN";

    [Theory]
    [InlineData("A 'a\rb';\r\nB $$a\r\nb$$ \"c\r\";", "1 A 'a\rb'|3 B $$a\r\nb$$ \"c\r\"")]
    [InlineData("-- it's\rA -- why\rB;\rC", "2 A -- why\nB|4 C")]
    [InlineData("PAGING 5 -- rows\nLOGIN a 'b;c'\nA;", "1 PAGING 5 -- rows|2 LOGIN a 'b;c'|3 A")]
    [InlineData("PAGING 5; /* not\nA; */ B;", "1 PAGING 5|2 B")]
    [InlineData("A;\n/* B;\nEXIT\nC;", "1 A|2 /*")]
    public void Line_ends_are_kept_in_quotes_and_end_comments_and_commands(string script, string steps) =>
        Assert.Equal(steps, Read(script));

    [Theory]
    [InlineData("-- +goose Up\nA;\n-- +goose Down\nB;\nC;", "2 A|4 B refused")]
    [InlineData("A;\n  -- down:\nB;", "1 A|3 B refused")]
    [InlineData("-- Up\nA;\n-- Down\nB;", "2 A|4 B refused")]
    [InlineData("A;\n-- down: for maintenance\nB;", "1 A|3 B")]
    [InlineData("A 'a\n-- down:\n';B;", "1 A 'a\n-- down:\n'|3 B")]
    public void The_part_that_undoes_a_script_is_refused(string script, string steps) => Assert.Equal(steps, Read(script));

    [Theory]
    [InlineData(";\na,it's\r\n\\.\r\nUSE k;", "<a,it's\r\n>|4 USE k")]
    [InlineData("; USE k; -- rows\nDROP TABLE t;\n\\.", "<DROP TABLE t;\n>|1 USE k")]
    [InlineData(" WITH;\nDROP TABLE t;\n\\.", " WITH<DROP TABLE t;\n>")]
    [InlineData(";\na,\"x\"\"\n\\.\ny\"\nb,12\"\n\\.", "<a,\"x\"\"\n\\.\ny\"\nb,12\"\n>")]
    [InlineData(" WITH ESCAPE = '\\';\n\"12\\\"\"\n\\.", " WITH ESCAPE = '\\'<\"12\\\"\"\n>")]
    [InlineData($";\n\\.\n{Copy};\nb", $"<>|3 {Copy}<b>")]
    [InlineData(";\n\nUSE k;", "|3 USE k")]
    [InlineData("; USE\nk;", "|1 USE\nk")]
    [InlineData(";\na,b\nSELECT k, v FROM t;", " refused")]
    [InlineData($";\na,b\n{Copy};\nc,d\n\\.\nUSE k;", " refused")]
    [InlineData(";\na,\"b\n\\.\nUSE k;", " refused")]
    [InlineData("; a,b\nc,d\n\\.", " refused")]
    [InlineData($";\na,b\nSELECT k, v FROM t;\nUSE v; {Copy};\nc,d\n\\.", " refused")]
    [InlineData(";\na,it's\nCOPY s (k,v)\nFROM STDIN;\nc,d\n\\.", " refused")]
    [InlineData(";\na,b\n/* next\n*/ copy\n\"S\" from -- here\n\nstdin;\nc,d\n\\.", " refused")]
    [InlineData($";\na,\"12\\\"\"\n{Copy};\nc,d\n\\.", " refused")]
    [InlineData(";\na,b\n/* check */ SELECT k, v FROM t;", " refused")]
    [InlineData(";\na,b\nSELEC k, v FROM t;", " refused")]
    [InlineData($";\na,\"USE v; {Copy};\"\n\\.", $"<a,\"USE v; {Copy};\"\n>")]
    [InlineData(";\ncopy\nfrom\nsalt\nstdin\n\\.", "<copy\nfrom\nsalt\nstdin\n>")]
    [InlineData(";\na,\"x, 12\\\"\"\nb,z\n\\.\nUSE k;", "<a,\"x, 12\\\"\"\nb,z\n>|5 USE k")]
    [InlineData($";\n\"1\\\"\"\n\\.\n{Copy};\n\"2\\\"\"\n\\.", $"<\"1\\\"\"\n>|4 {Copy}<\"2\\\"\"\n>")]
    [InlineData(";\n\"1\\\"\"\n\\.\nDROP TABLE t;\n\"\n\\.", "<\"1\\\"\"\n\\.\nDROP TABLE t;\n\"\n>")]
    [InlineData(";\n;\nUSE k", "|3 USE k")]
    [InlineData(";\n; USE\"k\"", "|2 USE\"k\"")]
    public void Rows_and_statements_are_kept_apart(string afterCopy, string steps) =>
        Assert.Equal($"1 {Copy}{steps}", Read(Copy + afterCopy));

    [Fact]
    public void Rows_beyond_the_memory_limit_are_complete()
    {
        var rows = string.Concat(Enumerable.Range(0, 5_000).Select(static i => $"{i},{new string('茶', 300)}\n"));
        Assert.Equal($"1 {Copy}<{rows}>|5003 USE k", Read($"{Copy};\n{rows}\\.\nUSE k;"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("\\.")]
    [InlineData("\\.\r\n")]
    public void Standard_input_may_end_with_the_mark_at_any_length(string end) => Assert.All(Enumerable.Range(65_525, 20), length =>
    {
        var rows = new string('x', length) + "\n";
        using var text = new StreamReader(new StandardInputRows(new MemoryStream(Encoding.UTF8.GetBytes(rows + end))));
        Assert.Equal(rows, text.ReadToEnd());
    });

    private static string Read(string script)
    {
        using var reader = new ScriptReader(new StringReader(script));
        return string.Join('|', reader.Steps().Select(static step =>
        {
            using var rows = step.Rows is null ? null : new StreamReader(step.Rows);
            var outcome = step.Problem is not null ? " refused" : rows is null ? "" : $"<{rows.ReadToEnd()}>";
            return $"{step.Statement.Line} {step.Text}{outcome}";
        }));
    }
}
