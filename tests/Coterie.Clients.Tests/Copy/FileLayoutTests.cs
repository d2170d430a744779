using System.Text;
using Coterie.Clients.Copy;

namespace Coterie.Clients.Tests.Copy;

/// <summary>What is found out about a file, against the table <c>t (id, day, name, price)</c> with the key <c>(id, day)</c>. Shown as the records before the rows, and the columns with their fields.</summary>
public sealed class FileLayoutTests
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
    [InlineData("id,day\n1,2", "id day", false, "0: id=0 day=1")]
    public void Columns_are_found_by_the_header_or_by_their_places(string text, string? columns, bool? hasHeader, string layout)
    {
        var found = Find(text, new ImportOptions { Columns = columns?.Split(' '), HasHeader = hasHeader });
        Assert.Equal(layout, $"{found.RecordsBefore}: {string.Join(' ', found.Columns.Select(static one => $"{one.Column.Name}={one.Field}"))}");
    }

    [Theory]
    [InlineData("id,day,colour", null, null, "colour")]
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
    public void A_decimal_comma_is_found_where_it_can_be_nothing_else(string text, char separator)
    {
        var sample = Encoding.UTF8.GetBytes(text);
        var layout = FileLayout.Find(sample, Table, new ImportOptions { Columns = ["id", "price"], Delimiter = (byte)';' });
        Assert.Equal(separator, DecimalDetection.Find(sample, layout, [1]));
    }

    private static FileLayout Find(string text, ImportOptions options) => FileLayout.Find(Encoding.UTF8.GetBytes(text), Table, options);
}
