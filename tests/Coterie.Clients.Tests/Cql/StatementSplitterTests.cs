using Coterie.Protocol;

namespace Coterie.Clients.Tests.Cql;

public sealed class StatementSplitterTests
{
    [Theory]
    [InlineData("SELECT 1; SELECT ';' ; -- a; b", "SELECT 1|SELECT ';'")]
    [InlineData("BEGIN BATCH INSERT a; INSERT b; APPLY BATCH; SELECT 1;", "BEGIN BATCH INSERT a; INSERT b; APPLY BATCH|SELECT 1")]
    [InlineData("begin unlogged batch insert a; apply batch;", "begin unlogged batch insert a; apply batch")]
    [InlineData("-- first\nBEGIN\nBATCH INSERT 'APPLY BATCH'; INSERT b; APPLY\nBATCH;", "BEGIN\nBATCH INSERT 'APPLY BATCH'; INSERT b; APPLY\nBATCH")]
    [InlineData("SELECT 1;\n-- why; so\n/* and\nso */ CONSISTENCY QUORUM; // end", "SELECT 1|CONSISTENCY QUORUM")]
    [InlineData("INSERT INTO begin_batch; SELECT 2;", "INSERT INTO begin_batch|SELECT 2")]
    public void Statements_end_at_a_semicolon_and_batches_after_APPLY_BATCH(string text, string statements)
    {
        var splitter = new StatementSplitter();
        var complete = text.Split('\n').SelectMany(splitter.Add).Select(static statement => statement.Text).ToList();
        Assert.Equal(statements.Split('|'), complete);
    }

    /// <summary>The shell recognizes a command by its first word, and the server's error positions count from that word.</summary>
    [Fact]
    public void The_line_number_of_a_statement_skips_leading_comments()
    {
        var splitter = new StatementSplitter();
        var statements = "-- two\n-- lines\nCONSISTENCY ALL;".Split('\n').SelectMany(splitter.Add).ToList();
        Assert.Equal(new ScriptStatement("CONSISTENCY ALL", 3), Assert.Single(statements));
    }

    [Fact]
    public void A_batch_without_APPLY_BATCH_waits_for_more_input()
    {
        var splitter = new StatementSplitter();
        Assert.Empty(splitter.Add("BEGIN BATCH INSERT a;"));
        Assert.True(splitter.HasPending);
    }
}
