using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Coterie.Model.Types;
using Coterie.Protocol;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Tests.Copy;

/// <summary>A value of any type that is exported to a file is imported as the same bytes.</summary>
public sealed class CellCodecTests
{
    private const string NotJson = "a string in double quotes is not valid JSON: double its backslashes, or use single quotes";
    private const string Frozen = "k.\"Odd Name\"{\"a\" text, \"B c\" list<int>}";

    [Theory]
    [InlineData("ascii", "61", "")]
    [InlineData("text", "", "22", "0A0D", "2C3B09", "20", "6E756C6C", "C3A9", "5C", "27", "EFBFBD", "3D31", "273D31", "27272D", "2761")]
    [InlineData("bigint", "7FFFFFFFFFFFFFFF", "8000000000000000", "")]
    [InlineData("blob", "", "00FF")]
    [InlineData("boolean", "00", "01")]
    [InlineData("date", "80000000", "00000000", "FFFFFFFF", "80005038")]
    [InlineData("decimal", "0000000200", "0000000296", "FFFFFFFD0F", "000000C801", "7FFFFFFF01", "8000000001")]
    [InlineData("double", "0000000000000000", "8000000000000000", "7FF8000000000000", "7FF0000000000000", "FFF0000000000000", "3FB999999999999A", "0000000000000001", "7FEFFFFFFFFFFFFF")]
    [InlineData("duration", "000000", "020406", "010305", "F0FFFFFFFEF0FFFFFFFEFFFFFFFFFFFFFFFFFE", "0000FFFFFFFFFFFFFFFFFF")]
    [InlineData("float", "3DCCCCCD", "7FC00000", "80000000", "7F800000", "7F7FFFFF", "00000001")]
    [InlineData("inet", "7F000001", "00000000000000000000000000000001", "00000000000000000000FFFF01020304")]
    [InlineData("int", "80000000", "7FFFFFFF", "")]
    [InlineData("smallint", "8000", "0001")]
    [InlineData("time", "0000000000000000", "00004E94914EFFFF")]
    [InlineData("timestamp", "0000000000000000", "FFFFFFFFFFFFFFFF", "8000000000000000", "7FFFFFFFFFFFFFFF", "")]
    [InlineData("timeuuid", "00000000000011EE8000000000000001")]
    [InlineData("tinyint", "80", "7F")]
    [InlineData("uuid", "0123456789ABCDEF0123456789ABCDEF")]
    [InlineData("varint", "00", "FF", "00FFFFFFFFFFFFFFFFFFFF")]
    [InlineData("vector<float, 2>", "3DCCCCCDBF800000")]
    [InlineData("vector<text, 2>", "0161022C20", "0000")]
    [InlineData("vector<vector<bigint, 1>, 2>", "00000000000000017FFFFFFFFFFFFFFF")]
    [InlineData("list<text>", "00000000", "000000030000000000000005272C5D220A000000046E756C6C")]
    [InlineData("set<timestamp>", "00000001000000080000000000000000")]
    [InlineData("map<inet, frozen<map<time, blob>>>", "0000000100000010000000000000000000000000000000010000001500000001000000080000000000000001" + "0000000101")]
    [InlineData("tuple<int, text, frozen<tuple<date>>>", "00000004000000010000000127FFFFFFFF", "FFFFFFFF00000000000000080000000480000000")]
    [InlineData(Frozen, "FFFFFFFFFFFFFFFF", "00000001220000000C000000010000000400000001")]
    public void A_value_round_trips_through_a_file(string cqlType, params string[] values)
    {
        var type = TypeOf(cqlType);
        foreach (var dialect in new[] { CsvDialect.Standard, new CsvDialect((byte)';', (byte)'\'', (byte)'\\') })
        {
            foreach (var codec in new[] { new CellCodec(new ValueFormat(), "", EmptyCell.ByQuotes), new CellCodec(new ValueFormat { DecimalSeparator = ',', EscapesFormulas = false, True = "ja", False = "nein" }, "null", EmptyCell.ByQuotes) })
            {
                Assert.All(values, value => Assert.Equal(value, ThroughFile(codec, dialect, type, Convert.FromHexString(value))));
                Assert.Equal("null", ThroughFile(codec, dialect, type, null));
            }
        }
    }

    [Theory]
    [InlineData("int", " 12 ", "0000000C")]
    [InlineData("int", "12.00", "0000000C")]
    [InlineData("int", "\u221212", "FFFFFFF4")]
    [InlineData("boolean", " true", "01")]
    [InlineData("date", " 1970-01-01 ", "80000000")]
    [InlineData("date", "-5877641-06-23", "00000000")]
    [InlineData("date", "+5881580-07-11", "FFFFFFFF")]
    [InlineData("inet", " 127.0.0.1", "7F000001")]
    [InlineData("blob", "0xff ", "FF")]
    [InlineData("text", " a ", "206120")]
    [InlineData("double", "1e3", "408F400000000000")]
    [InlineData("boolean", "TRUE", "01")]
    [InlineData("list<text>", "[a b, 'c']", "0000000200000003612062" + "0000000163")]
    [InlineData("map<text, int>", "{a: 1}", "00000001000000016100000004" + "00000001")]
    [InlineData("timestamp", "2026-04-13T17:05:00.5+02:00", "0000019D875FDF54")]
    public void Values_are_read_as_people_write_them(string type, string text, string value) => Assert.Equal(value, Encode(new ValueFormat(), type, text));

    [Theory]
    [InlineData("list<text>", """["caf\u00e9", "a\nb", "C:\\t", "\"\ud83d\ude00\/"]""", "['café', 'a\nb', 'C:\\t', '\"😀/']")]
    [InlineData("list<text>", """['C:\new', "a""b", None]""", """['C:\new', 'a"b', 'None']""")]
    [InlineData("set<text>", """["green","tea"]""", "{'green', 'tea'}")]
    [InlineData("tuple<int, text>", "[1,null]", "(1, null)")]
    [InlineData("tuple<text, text, int>", "(None, 'None', NULL)", "(null, 'None', null)")]
    [InlineData(Frozen, "{a: None}", """{a: 'None', "B c": null}""")]
    [InlineData(Frozen, "{a: Null}", """{a: 'Null', "B c": null}""")]
    [InlineData("list<text>", "[NULL]", "['NULL']")]
    [InlineData("map<frozen<set<int>>, int>", """{"[1,2]":3}""", "{{1, 2}: 3}")]
    [InlineData("map<time, int>", "{10:30:00.000000000: 1}", "{'10:30:00.000000000': 1}")]
    [InlineData(Frozen, """{"a":"\t","\"B c\"":[1]}""", "{a: '\t', \"B c\": [1]}")]
    [InlineData(Frozen, "{a: , B c: }", """{a: null, "B c": null}""")]
    [InlineData(Frozen, "{a: n/a, B c: n/a}", """{a: null, "B c": null}""")]
    public void Values_are_read_as_cqlsh_and_DSBulk_write_them(string type, string text, string literal)
    {
        var codec = new CellCodec(new ValueFormat(), "n/a", EmptyCell.ByQuotes);
        var value = Encode(codec, TypeOf(type), Encoding.UTF8.GetBytes(text), isQuoted: true);
        var written = new StringBuilder();
        LiteralWriter.Write(written, TypeOf(type), Convert.FromHexString(value));
        Assert.Equal(literal, written.ToString());
    }

    [Theory]
    [InlineData("list<text>", """["a", null]""", "a collection cannot hold null")]
    [InlineData("list<text>", """["C:\dir"]""", NotJson)]
    [InlineData("list<text>", """["\ud83d"]""", NotJson)]
    [InlineData("int", "1.5", "it is not a whole number")]
    [InlineData("int", "3000000000", "it is not between -2147483648 and 2147483647")]
    [InlineData("double", "1,5", "it has a comma: set DECIMALSEP or THOUSANDSSEP")]
    [InlineData("boolean", "ja", "it is neither 'true' nor 'false': set BOOLSTYLE='yes,no'")]
    [InlineData("float", "1e39", "it is out of a float's range")]
    [InlineData("float", "1e-60", "it is out of a float's range")]
    [InlineData("date", "1772582400", "it is not a date such as 2026-04-13")]
    [InlineData("date", "+5881580-07-12", "it is out of range")]
    [InlineData("inet", "localhost", "it is not an IP address")]
    [InlineData("uuid", "1", "it is not a UUID")]
    [InlineData("blob", "ff", "it is not of the form 0x00ff")]
    [InlineData("list<int>", "[1, 2", "',' is missing at its end")]
    [InlineData("list<int>", "[1] 2", "there is extra text after its end: 2")]
    [InlineData("duration", "5", "it is not a duration such as 1y2mo3d4h5m6s")]
    public void An_invalid_value_is_refused_with_the_reason(string type, string text, string reason) =>
        Assert.Equal(reason, Assert.Throws<FormatException>(() => Encode(new ValueFormat(), type, text)).Message);

    [Theory]
    [InlineData("1.234.567,5", ',', '.', "1234567.5")]
    [InlineData("1 234", '.', ' ', "1234")]
    [InlineData("-1,234.5", '.', ',', "-1234.5")]
    [InlineData("1.5", ',', '.', null)]
    [InlineData("1,5.000", ',', '.', null)]
    public void Decimal_and_thousands_separators_must_be_correctly_placed(string text, char point, char thousands, string? number)
    {
        var format = new ValueFormat { DecimalSeparator = point, ThousandsSeparator = thousands };
        if (number is null)
        {
            Assert.Throws<FormatException>(() => Encode(format, "double", text));
        }
        else
        {
            Assert.Equal(Encode(new ValueFormat(), "double", number), Encode(format, "double", text));
        }
    }

    [Theory]
    [InlineData("%Y%m%d%H%M%S", "['20260304000000']")]
    [InlineData("%s", "[1772582400]")]
    [InlineData("%d/%m/%Y", "['04/03/2026']")]
    [InlineData("%d/%m/%Y", "['2026-03-04 00:00:00.000+0000']")]
    public void The_date_pattern_applies_inside_collections(string pattern, string text) => Assert.Equal(
        Encode(new ValueFormat(), "list<timestamp>", "['2026-03-04']"),
        Encode(new ValueFormat { DateTime = new DateTimePattern(pattern) }, "list<timestamp>", text));

    [Theory]
    [InlineData("list<double>", ',', '.', "[1.000, 25.000]", false)]
    [InlineData("list<int>", '.', ',', "[1,000, 25,000]", false)]
    [InlineData("list<double>", ',', null, "[1,5, 2,25]", false)]
    [InlineData("list<double>", ',', null, "[1.125, 2.0]", true)]
    [InlineData("list<double>", ',', null, "[1,2,3]", true)]
    [InlineData("list<int>", ',', null, "[1,2]", true)]
    [InlineData("list<int>", '.', ',', "[1, 100]", true)]
    public void A_number_in_a_collection_is_refused_if_the_separators_of_the_file_give_it_another_value(
        string type, char point, char? thousands, string text, bool isRead)
    {
        var format = new ValueFormat { DecimalSeparator = point, ThousandsSeparator = thousands };
        if (isRead)
        {
            Assert.Equal(Encode(new ValueFormat(), type, text), Encode(format, type, text));
        }
        else
        {
            Assert.Contains("ambiguous", Assert.Throws<FormatException>(() => Encode(format, type, text)).Message);
        }
    }

    [Fact]
    public void An_ambiguous_point_is_refused() => Assert.Throws<FormatException>(() => Encode(new ValueFormat { IsPointAmbiguous = true }, "int", "25.000"));

    [Theory]
    [InlineData("%d/%m/%Y", "12/25/2025", false)]
    [InlineData("%d/%m/%Y", "25.12.2025", false)]
    [InlineData("%Y-%d-%m", "2025-12-25", false)]
    [InlineData("%Y%m%d%H", "2025251200", false)]
    [InlineData("%Y%m%d", "2026034", false)]
    [InlineData("%Y-%d-%m", "20261304", false)]
    [InlineData("%d/%m/%Y", "2025-12-25", true)]
    public void An_explicit_date_format_falls_back_only_to_ISO_8601(string pattern, string text, bool isRead) => Assert.All(
        ["date", "timestamp"], type => Assert.Equal(isRead, Record.Exception(() => Encode(new ValueFormat { DateTime = new DateTimePattern(pattern) }, type, text)) is not FormatException));

    [Fact]
    public void Text_that_is_not_UTF_8_is_refused() =>
        Assert.Throws<FormatException>(() => new CellCodec(new ValueFormat(), "", EmptyCell.ByQuotes).Encode(TypeOf("text"), [0xE9], isQuoted: false, new ArrayBufferWriter<byte>()));

    [Theory]
    [InlineData(EmptyCell.ByQuotes, "text", false, "null")]
    [InlineData(EmptyCell.ByQuotes, "text", true, "")]
    [InlineData(EmptyCell.Null, "text", true, "null")]
    [InlineData(EmptyCell.Text, "text", false, "")]
    [InlineData(EmptyCell.Text, "int", true, "null")]
    public void An_empty_cell_is_null_or_the_empty_text(EmptyCell empty, string type, bool isQuoted, string value) =>
        Assert.Equal(value, Encode(new CellCodec(new ValueFormat(), "", empty), TypeOf(type), [], isQuoted));

    [Fact]
    public void A_null_is_sent_as_unset_only_on_request()
    {
        var value = new ArrayBufferWriter<byte>();
        new CellCodec(new ValueFormat(), "", EmptyCell.ByQuotes).Encode(TypeOf("int"), [], isQuoted: false, value, skipsNull: true);
        Assert.Equal(-2, BinaryPrimitives.ReadInt32BigEndian(value.WrittenSpan));
    }

    internal static WireType TypeOf(string cqlType)
    {
        var option = new ArrayBufferWriter<byte>();
        CqlTypeParser.Parse(cqlType).WriteOption(option);
        var reader = new BodyReader(option.WrittenMemory);
        return WireType.Read(ref reader);
    }

    private static string Encode(ValueFormat format, string type, string text) =>
        Encode(new CellCodec(format, "", EmptyCell.ByQuotes), TypeOf(type), Encoding.UTF8.GetBytes(text), isQuoted: false);

    private static string Encode(CellCodec codec, WireType type, ReadOnlySpan<byte> text, bool isQuoted)
    {
        var value = new ArrayBufferWriter<byte>();
        codec.Encode(type, text, isQuoted, value);
        return BinaryPrimitives.ReadInt32BigEndian(value.WrittenSpan) == -1 ? "null" : Convert.ToHexString(value.WrittenSpan[sizeof(int)..]);
    }

    private static string ThroughFile(CellCodec codec, CsvDialect dialect, WireType type, byte[]? value)
    {
        var text = new ArrayBufferWriter<byte>();
        var writer = new CsvWriter(text, dialect);
        writer.Write("key"u8);
        codec.Write(writer, type, value is null ? (ReadOnlyMemory<byte>?)null : value);
        writer.EndRecord();
        var reader = new CsvReader(new StringReader(Encoding.UTF8.GetString(text.WrittenSpan)), dialect);
        Assert.True(reader.TryRead());
        var field = reader.Field(1, out var isQuoted);
        return Encode(codec, type, field, isQuoted);
    }
}
