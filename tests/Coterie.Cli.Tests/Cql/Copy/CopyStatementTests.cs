using Coterie.Cli.Cql.Copy;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Cli.Tests.Cql.Copy;

public sealed class CopyStatementTests
{
    [Fact]
    public void A_statement_names_table_columns_file_and_options()
    {
        var statement = CopyStatement.Parse("copy Shop.\"Cart\" (id, \"V\"\"1\")\n to 'it''s.csv' with Header = TRUE and null='-' and PAGESIZE=50;");
        Assert.Equal(("shop", "Cart", false, "it's.csv"), (statement.Keyspace, statement.Table, statement.IsImport, statement.Path));
        Assert.Equal(["id", "V\"1"], statement.Columns);
        Assert.Equal("HEADER=TRUE NULL=- PAGESIZE=50", string.Join(' ', statement.Options.Select(static option => $"{option.Key}={option.Value}")));
    }

    [Fact]
    public void Refused_rows_are_loaded_with_the_options_that_decide_their_values() => Assert.Equal(
        @" ... WITH NULL = '-' AND ESCAPE = '\'",
        CopyOptions.ForRefusedRows(CopyStatement.Parse("COPY t FROM 'f' WITH SKIPROWS = 2 AND NULL = '-'"), (byte)'\\'));

    [Theory]
    [InlineData("COPY t FROM STDIN", true)]
    [InlineData("COPY t TO STDOUT", false)]
    public void Without_a_file_COPY_uses_the_standard_streams(string text, bool isImport)
    {
        var statement = CopyStatement.Parse(text);
        Assert.Equal((null, "t", isImport, null), (statement.Keyspace, statement.Table, statement.IsImport, statement.Path));
    }

    [Theory]
    [InlineData("COPY", "COPY ends where a name is expected")]
    [InlineData("COPY t", "COPY ends where TO is expected")]
    [InlineData("COPY t (a FROM 'x'", "COPY has FROM 'x' where ) is expected")]
    [InlineData("COPY t FROM x.csv", "COPY has x.csv where a file in quotes is expected")]
    [InlineData("COPY t FROM 'x' WITH HEADER", "COPY ends where = is expected")]
    [InlineData("COPY t FROM 'x' HEADER=true", "COPY has HEADER=true where the end is expected")]
    [InlineData("COPY t FROM 'x' WITH NULL='a' AND null='b'", "the option NULL is given twice")]
    public void A_syntax_error_is_reported_with_its_position(string text, string reason) => Assert.Equal(reason, Assert.Throws<FormatException>(() => CopyStatement.Parse(text)).Message);

    [Fact]
    public void Options_have_the_names_and_meanings_of_Cassandras_shell()
    {
        var options = CopyOptions.ForImport(CopyStatement.Parse(
            @"COPY t FROM 'x' WITH DELIMITER='\t' AND ESCAPE='\' AND BOOLSTYLE='ja,nein' AND MAXROWS=-1 AND SKIPROWS=2 "
            + "AND SKIPCOLS='a, b' AND TTL=60 AND NUMPROCESSES=4 AND DECIMALSEP=',' AND EMPTY='text'"));
        Assert.Equal(((byte)'\t', (byte)'"', (byte)'\\'), (options.Delimiter, options.Quote, options.Escape));
        Assert.Equal(("ja", "nein", long.MaxValue, 2, 60, ',', EmptyCell.Text),
            (options.Values.True, options.Values.False, options.RowsMax, options.SkippedRows, options.TimeToLive,
            options.DecimalSeparator, options.Empty));
        Assert.Equal(["a", "b"], options.SkippedColumns);
        Assert.Equal(CsvDialect.Standard, CopyOptions.ForExport(CopyStatement.Parse("COPY t TO 'x'")).Dialect);
    }

    [Fact]
    public void The_defaults_of_Cassandras_shell_can_be_spelled_out()
    {
        const string Both = "NULLVAL='-' AND THOUSANDSSEP='' AND REPORTFREQUENCY=0.25 AND RATEFILE='' AND CONFIGFILE='' AND PAGESIZE=1000";
        var import = CopyOptions.ForImport(CopyStatement.Parse($"COPY t FROM 'x' WITH {Both} AND TTL=-1 AND INGESTRATE=100000"));
        Assert.Equal(("-", null, 100_000), (import.Null, import.TimeToLive, import.RowsPerSecond));
        var export = CopyOptions.ForExport(CopyStatement.Parse($"COPY t TO 'x' WITH {Both} AND BEGINTOKEN='' AND MAXOUTPUTSIZE=-1"));
        Assert.Equal(("-", long.MinValue, long.MaxValue), (export.Null, export.FirstToken, export.FileRowsMax));
    }

    [Theory]
    [InlineData("COPY t TO 'x' WITH CONFIGFILE='c'", "COPY TO has no option CONFIGFILE; give that file's options after WITH")]
    [InlineData("COPY t TO 'x' WITH MAXOUTPUTSIZE=0", "MAXOUTPUTSIZE: must be at least 1")]
    [InlineData("COPY t FROM 'x' WITH ESCAPE='^' AND ESCAPETWICE=true", "ESCAPETWICE: needs")]
    [InlineData("COPY t TO 'x' WITH FLOATPRECISION=5", "COPY TO has no option FLOATPRECISION")]
    [InlineData("COPY t TO 'x' WITH SKIPROWS=5", "COPY TO has no option SKIPROWS")]
    [InlineData("COPY t FROM 'x' WITH HAEDER=true", "COPY FROM has no option HAEDER")]
    [InlineData("COPY t FROM 'x' WITH HEADER=1", "HEADER: must be 'true' or 'false'")]
    [InlineData("COPY t FROM 'x' WITH DELIMITER='||'", "DELIMITER: must be one character")]
    [InlineData("COPY t FROM 'x' WITH ENCODING='klingon'", "ENCODING: there is no encoding 'klingon'")]
    [InlineData("COPY t FROM 'x' WITH TTL=99999999999", "TTL: ")]
    public void An_invalid_option_is_refused_by_name(string text, string reason)
    {
        var statement = CopyStatement.Parse(text);
        Assert.StartsWith(reason,
            Assert.Throws<FormatException>(() => statement.IsImport ? (object)CopyOptions.ForImport(statement) : CopyOptions.ForExport(statement)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_is_replaced_whole_or_not_at_all()
    {
        var directory = Directory.CreateTempSubdirectory("coterie-cli-tests-");
        var path = Path.Combine(directory.FullName, "t.csv");
        await File.WriteAllTextAsync(path, "old");
        await Assert.ThrowsAsync<IOException>(() => FilePath.WriteWholeAsync(path, static _ => throw new IOException("gone")));
        Assert.Equal("old", await File.ReadAllTextAsync(path));
        await FilePath.WriteWholeAsync(path, static file => file.WriteAsync("new"u8.ToArray()).AsTask());
        Assert.Equal("new", await File.ReadAllTextAsync(path));
        Assert.Single(directory.GetFiles());
        directory.Delete(recursive: true);
    }

    [Fact]
    public void Progress_shows_the_row_count_and_the_rate() => Assert.Equal("1,500 rows, 2 refused, 750 per second", CopyProgress.Line(1_500, 2, TimeSpan.FromSeconds(2)));
}
