using System.Text;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Tests.Copy;

/// <summary>Reads files for <c>t (k text PRIMARY KEY, v text)</c>. Each test lists the cells of v, with ~ between them.</summary>
public sealed class EscapeDetectionTests
{
    private const string Filler = "a row without escapes, which moves the next row out of the sample";

    private static readonly CopyTable Table = new("k", "t", [new("k", ColumnKind.PartitionKey), new("v", ColumnKind.Regular)]);

    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData("""a 12\" record""", """a 12" record""")]
    [InlineData(@"""\\note""~\""a", @"\note~""a")]
    [InlineData(@"""a\"",b""~""one\ntwo\x01\xa0""", "a\",b~one\ntwo\u0001\u00a0")]
    [InlineData("\"one\ntwo \\\"x\\\"\"", "one\ntwo \"x\"")]
    [InlineData(@"C:\new\table", @"C:\new\table")]
    [InlineData(@"\\server\share~""C:\dir""", @"\\server\share~C:\dir")]
    [InlineData(@"\\server~""C:\dir\""", @"\\server~C:\dir\")]
    [InlineData(@"a\\b~""c""""d""", @"a\\b~c""d")]
    public void The_only_valid_reading_is_found_anywhere_in_the_file(string cells, string values)
    {
        Assert.Equal(values, Read(cells, new ImportOptions()));
        Assert.Equal(values, Read(cells, new ImportOptions(), delimiter: ';'));
        Assert.Equal(values, Read(cells, new ImportOptions(), gap: 5_000));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData(@"a~""\\note""~b\\c", @"a~\\note~b\\c", 0, 2)]
    [InlineData(@"a~""\\note""~b\\c", @"a~\\note~b\\c", 5_000, 10_002)]
    [InlineData(@"""one\ntwo""", @"one\ntwo", 0, 1)]
    [InlineData(@"""one\ntwo""~""yes \ no""", @"one\ntwo~yes \ no", 0, 1)]
    [InlineData(@"a\\b~""x\,y""", @"a\\b~x\,y", 0, 1)]
    [InlineData(@"a\\b~\q", @"a\\b~\q", 0, 1)]
    [InlineData(@"a~""Baker\'s""", @"a~Baker\'s", 0, 2)]
    [InlineData(@"C:\dir~12\""", @"C:\dir~12\""", 0, 2)]
    public void An_ambiguous_file_is_refused_until_an_option_decides(string cells, string values, int gap, int line)
    {
        Assert.Equal(values, Read(cells, new ImportOptions { Escape = (byte)'"' }, gap));
        Assert.Empty(_warnings);
        Assert.Matches($"^line {line} .* ESCAPE = ", Assert.Throws<FormatException>(() => Read(cells, new ImportOptions(), gap)).Message);
    }

    [Fact]
    public void Text_that_may_be_escaped_twice_needs_an_option()
    {
        const string Cells = @"12\""~a\\\\b~one\\ntwo";
        Assert.Equal("12\"~a\\b~one\ntwo", Read(Cells, new() { Escape = CsvDialect.Backslash, IsEscapedTwice = true }));
        Assert.Equal(@"12""~a\\b~one\ntwo", Read(Cells, new ImportOptions { IsEscapedTwice = false }));
        Assert.Matches("^line 2 .* ESCAPETWICE = true", Assert.Throws<FormatException>(() => Read(Cells, new ImportOptions())).Message);
    }

    [Fact]
    public void A_backslash_that_the_option_drops_gets_a_warning()
    {
        Assert.Equal("a,b~C:dir", Read(@"a\,b~C:\dir", new ImportOptions { Escape = CsvDialect.Backslash }));
        Assert.StartsWith("warning: line 2 ", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void The_null_marker_is_not_an_escape_and_no_evidence_against_one()
    {
        Assert.Equal(@"12""~\N", Read(@"12\""~\N", new ImportOptions { Null = @"\N" }));
        Assert.Empty(_warnings);
        Assert.Throws<FormatException>(() => Read(@"""x\\y""~\N", new ImportOptions { Null = @"\N" }));
    }

    /// <param name="gap">The number of other rows before each cell.</param>
    private string Read(string cells, ImportOptions options, int gap = 0, char delimiter = ',')
    {
        var before = string.Concat(Enumerable.Repeat($"x,\"{Filler}\"\r\n", gap));
        var text = string.Concat(cells.Split('~').Select(cell => $"{before}x{delimiter}{cell}\r\n"));
        var types = Table.Columns.ToDictionary(static column => column.Name, static _ => CellCodecTests.TypeOf("text"));
        var file = ImportFile.Open(
            new MemoryStream(Encoding.UTF8.GetBytes(text)), Table, types, options with { Report = _warnings.Add }, CancellationToken.None);
        var values = new List<string>();
        while (file.TryRead(CancellationToken.None))
        {
            values.Add(file.Record.Problem ?? Encoding.UTF8.GetString(file.Record.Field(1, out _)));
        }

        file.ReviewEscapes();
        _warnings.RemoveAll(static line => !line.StartsWith("warning", StringComparison.Ordinal));
        Assert.Equal(gap * cells.Split('~').Length, values.RemoveAll(static value => value == Filler));
        return string.Join('~', values);
    }
}
