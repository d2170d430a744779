using System.Text;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Tests.Csv;

/// <summary>Expected records are written as <c>line:field|field</c>. A star marks a quoted field, and <c>line!</c> a malformed record.</summary>
public sealed class CsvReaderTests
{
    [Theory]
    [InlineData("a,b\n1,2", "1:a|b 2:1|2")]
    [InlineData("\uFEFFa,b\r\n1,2\r\n", "1:a|b 2:1|2")]
    [InlineData("a,b\r1,2\r", "1:a|b 2:1|2")]
    [InlineData("a,\n,\"\"", "1:a| 2:|*")]
    [InlineData("a\n\n,,,\n\nb\n\n\n", "1:a 5:b")]
    [InlineData("\"a\nb\",\"c\"\"d\"\n2", "1:*a\nb|*c\"d 3:2")]
    [InlineData("5\" pipe,C:\\temp\\", "1:5\" pipe|C:\\temp\\")]
    [InlineData("1, \"a, b\" , \"c\" \n2, d, \"e\" f", "1:1|*a, b|*c 2:2| d| \"e\" f")]
    [InlineData("", "")]
    public void Records_end_at_line_ends_outside_quotes(string text, string records) => Assert.Equal(records, Read(text, CsvDialect.Standard));

    [Theory]
    [InlineData("a,\"b\n1,2\n3,4", "1! 2:1|2 3:3|4")]
    [InlineData("\"a\"b,c\n1,2", "1! 2:1|2")]
    public void Malformed_quotes_invalidate_only_one_line(string text, string records) => Assert.Equal(records, Read(text, CsvDialect.Standard));

    [Theory]
    [InlineData("\"a\\\"b\",c\\,d,e\\\\", "1:*a\"b|c,d|e\\")]
    [InlineData("\"a\\\\\",\"b\"\"c\"", "1:*a\\|*b\"c")]
    public void A_backslash_escapes_if_it_is_the_configured_escape_character(string text, string records) => Assert.Equal(records, Read(text, CsvDialect.Standard with { Escape = (byte)'\\' }));

    [Fact]
    public void Records_of_any_length_may_span_buffer_boundaries()
    {
        var expected = Enumerable.Range(1, 300).Select(static i => (First: new string('x', i * 31), Second: $"\n\"{i}")).ToList();
        var text = string.Concat(expected.Select(static row => $"{row.First},\"{row.Second.Replace("\"", "\"\"", StringComparison.Ordinal)}\"\r\n"));
        var reader = new CsvReader(new StringReader(text), CsvDialect.Standard);
        Assert.All(expected, row =>
        {
            Assert.True(reader.TryRead());
            Assert.Equal(row.First, Encoding.UTF8.GetString(reader.Field(0, out _)));
            Assert.Equal(row.Second, Encoding.UTF8.GetString(reader.Field(1, out _)));
        });
        Assert.False(reader.TryRead());
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void UTF_16_is_read_by_its_byte_order_mark(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Assert.Equal("1:é|ü", Read(new MemoryStream([.. encoding.Preamble, .. encoding.GetBytes("é,ü")]), CsvDialect.Standard));
    }

    [Fact]
    public void Windows_1252_is_read_if_it_is_specified() =>
        Assert.Equal("1:é|€", Read(new MemoryStream([0xE9, (byte)',', 0x80]), CsvDialect.Standard, CsvEncoding.Named("cp1252")));

    [Fact]
    public void Bytes_that_are_not_UTF_8_are_an_error_that_names_their_place()
    {
        var text = $"\uFEFF{string.Concat(Enumerable.Repeat("a,🍵 and some more text\n", 20_000))}";
        Assert.DoesNotContain('\uFFFD', Read(text, CsvDialect.Standard));

        var file = new MemoryStream([.. Encoding.UTF8.GetBytes(text), 0xE9, (byte)'a']);
        var error = Assert.Throws<IOException>(() => Read(file, CsvDialect.Standard));
        Assert.Matches("E9 in or soon after line (19[89]..|2000.)\\. Set ENCODING", error.Message);
    }

    private static string Read(string text, CsvDialect dialect) => Read(new MemoryStream(Encoding.UTF8.GetBytes(text)), dialect);

    private static string Read(Stream stream, CsvDialect dialect, Encoding? encoding = null)
    {
        var records = new List<string>();
        var reader = new CsvReader(CsvEncoding.Open(stream, encoding), dialect);
        while (reader.TryRead())
        {
            var fields = Enumerable.Range(0, reader.FieldCount).Select(field => Encoding.UTF8.GetString(reader.Field(field, out var isQuoted)) is var text && isQuoted ? "*" + text : text);
            records.Add(reader.Problem is null ? $"{reader.Line}:{string.Join('|', fields)}" : $"{reader.Line}!");
        }

        return string.Join(' ', records);
    }
}
