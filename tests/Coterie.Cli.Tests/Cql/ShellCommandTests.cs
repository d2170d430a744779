using Coterie.Cli.Cql;

namespace Coterie.Cli.Tests.Cql;

public sealed class ShellCommandTests
{
    [Theory]
    [InlineData("exit;", "Exit:")]
    [InlineData("CONSISTENCY quorum", "Consistency:quorum")]
    [InlineData("serial consistency LOCAL_SERIAL;", "SerialConsistency:LOCAL_SERIAL")]
    [InlineData("SERIAL CONSISTENCY", "SerialConsistency:")]
    [InlineData("SERIAL EXIT", "")]
    [InlineData("desc keyspace \"A b\";", "Describe:keyspace \"A b\"")]
    [InlineData("SOURCE 'a b.cql'", "Source:'a b.cql'")]
    [InlineData("SOURCE'a.cql'", "Source:'a.cql'")]
    [InlineData("COPY t\nFROM 'x'", "Copy:t\nFROM 'x'")]
    [InlineData("tracing on;", "Tracing:on")]
    [InlineData("PAGING", "Paging:")]
    [InlineData("PAGING 500; -- rows", "Paging:500")]
    [InlineData("HELP copy", "Help:copy")]
    [InlineData("HELP\nDROP TABLE t", "")]
    [InlineData("expand on", "Expand:on")]
    [InlineData("JSON OFF;", "Json:OFF")]
    [InlineData("TRACING maybe", "")]
    [InlineData("EXIT now", "")]
    [InlineData("DESCRIBE", "")]
    [InlineData("SELECT 1", "")]
    public void The_first_word_identifies_a_shell_command(string statement, string command) =>
        Assert.Equal(command, ShellCommand.TryParse(statement, out var kind, out var argument) ? $"{kind}:{argument}" : "");

    [Theory]
    [InlineData("DESCRIBE TABLES", true)]
    [InlineData("SOURCE 'a.cql';", true)]
    [InlineData("SOURCE 'a.cql'; SELECT 1;", false)]
    [InlineData("COPY t TO 'x'", false)]
    public void A_command_in_a_line_of_its_own_needs_no_semicolon(string line, bool isWhole) => Assert.Equal(isWhole, ShellCommand.IsLine(line));

    [Theory]
    [InlineData("", "")]
    [InlineData("SELECT 1; SELECT", null)]
    [InlineData("SELECT ';", null)]
    [InlineData("/* SELECT 1;", null)]
    [InlineData("BEGIN BATCH INSERT a;", null)]
    [InlineData("SELECT 1; -- done", "SELECT 1")]
    [InlineData("EXPAND ON\nSELECT\njson\n*;\nexit\n", "EXPAND ON|SELECT\njson\n*|exit")]
    [InlineData("COPY t FROM STDIN;", null)]
    [InlineData("COPY t FROM STDIN;\nDROP TABLE t;", null)]
    [InlineData("COPY t FROM STDIN;\nDROP TABLE t;\n\\.", "COPY t FROM STDIN")]
    [InlineData("\\q", "EXIT")]
    [InlineData("\\dt", "HELP")]
    public void Enter_runs_the_text_once_its_last_statement_is_finished(string text, string? statements) =>
        Assert.Equal(statements, InteractiveShell.Split(text) is { } split ? string.Join('|', split.Select(static one => one.Text)) : null);
}
