using System.Text;
using Coterie.Tools.Copy;

namespace Coterie.Tools.Tests.Copy;

/// <summary>Tests layout detection for the table <c>t (id, day, name, price)</c> with the key <c>(id, day)</c>. An expected layout gives the number of records
/// before the data, then each column with its field index.</summary>
public sealed class LayoutDetectionTests
{
    private static readonly CopyTable Table = new("k", "t", [new("id", ColumnKind.PartitionKey), new("day", ColumnKind.Clustering), new("name", ColumnKind.Regular), new("price", ColumnKind.Regular)]);

    [Theory]
    [InlineData("1,2026-04-03,tea,3", null, null, "0: id=0 day=1 name=2 price=3")]
    [InlineData("1,2026-04-03,tea,3", "day id", null, "0: day=0 id=1")]
    [InlineData("Sales 2026\n\nPrice;ID;Day\n3;1;2026-04-03", null, null, "2: price=0 id=1 day=2")]
    [InlineData("id\tday\tname\t\n1\t2026-04-03\ttea\t", null, null, "1: id=0 day=1 name=2")]
    [InlineData("refused,id,day\nline 3,1,2", null, null, "1: id=1 day=2")]
    [InlineData("id,day,colour,name", "id day name", null, "1: id=0 day=1 name=3")]
    [InlineData("Nummer,Tag\n1,2", "id day", true, "1: id=0 day=1")]
    [InlineData("id,day,full name\n1,2,Ann", "id day name", true, "1: id=0 day=1 name=2")]
    [InlineData("id,day\n1,2", "id day", false, "0: id=0 day=1")]
    public void Columns_are_matched_by_header_or_by_position(string text, string? columns, bool? hasHeader, string layout)
    {
        var found = Find(text, new ImportOptions { Columns = columns?.Split(' '), HasHeader = hasHeader });
        Assert.Equal(layout, $"{found.RecordsBefore}: {string.Join(' ', found.Columns.Select(static one => $"{one.Column.Name}={one.Field}"))}");
    }

    [Theory]
    [InlineData("id,day,colour", null, null, "colour")]
    [InlineData("id,day,full name", "id day name", null, "'full name' that the table lacks, and none named name")]
    [InlineData("day,id,full name", "id day name", true, "none named name")]
    [InlineData("id,day,id", null, null, "two columns named 'id'")]
    [InlineData("Nummer,Tag", null, true, "names the table's key columns")]
    [InlineData("1,2", "day name", null, "key column id")]
    [InlineData("1,2", "id size", null, "no column size")]
    public void A_file_for_another_table_is_refused_as_a_whole(string text, string? columns, bool? hasHeader, string reason) => Assert.Contains(
        reason, Assert.Throws<FormatException>(() => Find(text, new ImportOptions { Columns = columns?.Split(' '), HasHeader = hasHeader })).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("a;2,5", ',')]
    [InlineData("a;1,250", '.')]
    [InlineData("a;2,5\nb;2.5", '.')]
    [InlineData("a;1.250,5", ',')]
    [InlineData("a;1,250.5", '.')]
    [InlineData("a;2,5\nb;1.250", ',')]
    [InlineData("a;12", '.')]
    public void A_decimal_comma_is_detected_only_if_it_is_unambiguous(string text, char separator) =>
        Assert.Equal(separator, Find(text, new ImportOptions { Columns = ["id", "price"], Delimiter = (byte)';' }).Values.DecimalSeparator);

    [Theory]
    [InlineData("a,b\n1,2,3\n4,5", "text", ',')]
    [InlineData("k;v\n1;2,5\n2;3,5", "double", ';')]
    [InlineData("1;2,5\n2;3,5", "double", ';')]
    [InlineData("a\tb, c\n1\t2", "text", '\t')]
    [InlineData("Sales, all of them\n\nk;v\n1;2\n4;\"5;6\"", "text", ';')]
    [InlineData("only", "text", ',')]
    [InlineData("1;2;3\n4;5;6", "int", ';')]
    [InlineData("a.html,text/html; charset=utf-8", "text", ',')]
    [InlineData("user|1,ann\nuser|2,bob", "text", ',')]
    [InlineData("a,b;1\nc,d;2", "int", ';')]
    [InlineData("Tee;1,250", "double", ';')]
    public void The_delimiter_is_the_one_that_fits_the_table_and_the_comma_wins_a_tie(string text, string type, char delimiter) =>
        Assert.Equal(delimiter, (char)FindPair(text, type).Dialect.Delimiter);

    [Theory]
    [InlineData("apple,1\nk,2\npear,3", "int", 0)]
    [InlineData("k,2\npear,3", "int", 0)]
    [InlineData("a,b\nK,c", "text", 0)]
    [InlineData("\"k\",v\na,b", "text", 0)]
    [InlineData("\"k\",\"v\"\n\"a\",\"b\"", "text", 1)]
    [InlineData("Report,\nk,v\na,b", "text", 2)]
    [InlineData("Report,March\nk,v\na,1", "int", 2)]
    public void A_value_spelled_like_the_key_column_is_not_mistaken_for_a_header(string text, string type, int recordsBefore) => Assert.Equal(recordsBefore, FindPair(text, type).RecordsBefore);

    [Theory]
    [InlineData("k,colour\na,b")]
    [InlineData("a,1\nv,k\nc,3")]
    public void A_line_that_may_be_a_header_or_a_row_is_refused(string text) =>
        Assert.Contains("set HEADER", Assert.Throws<FormatException>(() => FindPair(text, "text")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("a;25.000", "int", true)]
    [InlineData("a\t25.000", "int", true)]
    [InlineData("a;1.250\nb;3", "double", true)]
    [InlineData("a,\"1,5\"\nb,1.250", "double", true)]
    [InlineData("a;1.250\nb;0.125", "double", false)]
    [InlineData("a\t1.250", "double", false)]
    [InlineData("a,1.250", "double", false)]
    public void A_point_before_three_digits_is_ambiguous_where_the_file_may_have_decimal_commas(string text, string type, bool isAmbiguous) =>
        Assert.Equal(isAmbiguous, FindPair(text, type).Values.IsPointAmbiguous);

    [Theory]
    [InlineData("Teas\n\nv;k\n1,5;a", "delimiter ';', decimal separator ',', header in line 3, columns v, k", "skipped line 1, above the header: Teas")]
    [InlineData("Tee;1,50", "warning: the file also fits the table with a comma as its delimiter. If that is meant, set DELIMITER = ','", "delimiter ';', decimal separator ',', no header, columns k, v")]
    public void The_detected_layout_and_skipped_lines_are_reported(string text, params string[] lines)
    {
        List<string> reported = [];
        FindPair(text, "double", reported.Add);
        Assert.Equal(lines, reported);
    }

    /// <summary>Detects the layout for the table <c>(k text PRIMARY KEY, v)</c>.</summary>
    private static FileLayout FindPair(string text, string type, Action<string>? report = null) =>
        Find(text, new ImportOptions { Report = report ?? (static _ => { }) }, new CopyTable("k", "t", [new("k", ColumnKind.PartitionKey), new("v", ColumnKind.Regular)]), "text", type);

    private static FileLayout Find(string text, ImportOptions options) => Find(text, options, Table, "int", "date", "text", "double");

    private static FileLayout Find(string text, ImportOptions options, CopyTable table, params string[] types) =>
        new LayoutDetection(table, table.Columns.Zip(types).ToDictionary(static pair => pair.First.Name, static pair => CellCodecTests.TypeOf(pair.Second)), options).Find(Encoding.UTF8.GetBytes(text));
}
