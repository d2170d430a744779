using System.Text;
using Coterie.Cli.Cql;
using Coterie.Protocol;

namespace Coterie.Cli.Tests.Cql;

/// <summary>Tests how the shell displays the server's answer to DESCRIBE.</summary>
public sealed class DescribeOutputTests
{
    private static readonly string[] Names = ["keyspace_name", "type", "name"];

    [Fact]
    public void Statements_are_shown_as_they_are_with_blank_lines_between()
    {
        string? last = null;
        Assert.Equal("CREATE TABLE a (\n  id int\n);\n\nCREATE TABLE b;\n", Show(ref last, [.. Names, "create_statement"], "k|table|a|CREATE TABLE a (\n  id int\n);", "k|table|b|CREATE TABLE b;\n"));

        // The next page of the same answer.
        Assert.Equal("\nCREATE TABLE c;\n", Show(ref last, [.. Names, "create_statement"], "k|table|c|CREATE TABLE c;"));
    }

    [Fact]
    public void Names_are_grouped_by_keyspace()
    {
        string? last = null;
        Assert.Equal("Keyspace k\n  a\n  b\n\nKeyspace l\n  a\n", Show(ref last, Names, "k|table|a", "k|table|b", "l|table|a"));
        last = null;
        Assert.Equal("k\nl\n", Show(ref last, Names, "k|keyspace|k", "l|keyspace|l"));
    }

    [Fact]
    public void Other_results_are_left_to_the_table_output()
    {
        string? last = null;
        Assert.False(DescribeOutput.TryWrite(TextWriter.Null, Result(["cluster", "partitioner"], "c|p"), ref last));
    }

    private static string Show(ref string? last, string[] columns, params string[] rows)
    {
        var output = new StringWriter { NewLine = "\n" };
        Assert.True(DescribeOutput.TryWrite(output, Result(columns, rows), ref last));
        return output.ToString();
    }

    private static CqlResult Result(string[] columns, params string[] rows) => new()
    {
        Columns = [.. columns.Select(static name => new CqlColumn(name, new WireType(WireTypeId.Varchar, null, null, null)))],
        Rows = [.. rows.Select(static row => row.Split('|').Select(static value => (ReadOnlyMemory<byte>?)Encoding.UTF8.GetBytes(value)).ToArray())],
    };
}
