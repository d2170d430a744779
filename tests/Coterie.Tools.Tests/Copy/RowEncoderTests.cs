using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Tests.Copy;

public sealed class RowEncoderTests : IDisposable
{
    private static readonly CopyTable Table = new(
        "k", "t", [new("id", ColumnKind.PartitionKey), new("day", ColumnKind.Clustering), new("note", ColumnKind.Static), new("price", ColumnKind.Regular)]);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-copy-tests-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("1,2,a,3", "\"id\", \"day\", \"note\", \"price\"")]
    [InlineData("1,2,a,3,,", "\"id\", \"day\", \"note\", \"price\"")]
    [InlineData("1,,a,", "\"id\", \"note\"")]
    public void A_partition_without_rows_keeps_its_static_columns(string line, string columns) =>
        Assert.Equal($"INSERT INTO \"k\".\"t\" ({columns}) VALUES ({string.Join(", ", columns.Split(", ").Select(static _ => "?"))}) USING TTL 60", Encode(line).Statement);

    [Theory]
    [InlineData("1,2,a", "expected 4 fields, found 3")]
    [InlineData("1,2,a,3,4", "expected 4 fields, found 5")]
    [InlineData("1,2,a,x", "price: it is not a whole number: 'x'")]
    [InlineData("1,,a,3", "day: a key column must not be empty")]
    [InlineData(",2,a,3", "id: a key column must not be empty")]
    [InlineData("1,2,\"a", "a quote is opened and not closed")]
    public void A_row_is_refused_with_the_column_and_the_reason(string line, string reason) => Assert.Equal(reason, Assert.Throws<FormatException>(() => Encode(line)).Message);

    /// <summary>The expected tokens are those that a driver computes for these keys.</summary>
    [Theory]
    [InlineData("a", -4069959284402364209)]
    [InlineData("b, a", 4881097376275569167)]
    public void A_row_has_the_token_of_its_partition_whatever_the_order_in_the_file(string fileColumns, long token)
    {
        var keys = fileColumns.Split(", ").Order().Select(static name => new TableColumn(name, ColumnKind.PartitionKey)).ToList();
        var table = new CopyTable("k", "t", [.. keys, new("v", ColumnKind.Regular)]);
        var values = string.Join(',', fileColumns.Split(", ").Select(static name => name == "a" ? "1" : "2"));
        Assert.Equal(token, Encode($"{values},3", table, [.. fileColumns.Split(", "), "v"]).Place.Token.Value);
    }

    [Fact]
    public void Rows_that_write_the_same_cells_are_recognized()
    {
        var place = Encode("1,2,a,3").Place;
        Assert.Equal(place, Encode("1,2,a,4").Place);
        Assert.Equal((place.Token, place.StaticHash), (Encode("1,3,a,3").Place.Token, Encode("1,3,a,3").Place.StaticHash));
        Assert.NotEqual(place.KeyHash, Encode("1,3,a,3").Place.KeyHash);
        Assert.NotEqual(place.StaticHash, Encode("1,2,b,3").Place.StaticHash);
    }

    /// <summary>This lets the user correct the file in place and import it with the same COPY statement.</summary>
    [Fact]
    public void Refused_rows_are_kept_as_they_were_with_the_reason_in_front()
    {
        var path = Path.Combine(_directory.FullName, "t.refused.csv");
        File.WriteAllText(path, "being corrected");
        using (var refused = new RefusedRows(path, CsvDialect.Standard, ["id", "day"]))
        {
            refused.Add(7, "1,\"x\ny\""u8, "day: no, never");
            refused.Add(9, "2"u8, "short");
            Assert.Equal((2, Path.Combine(_directory.FullName, "t.refused-2.csv")), (refused.Count, refused.Path));
        }

        Assert.Equal("refused,id,day\n\"line 7: day: no, never\",1,\"x\ny\"\nline 9: short,2\n", File.ReadAllText(Path.Combine(_directory.FullName, "t.refused-2.csv")));
    }

    private static OutgoingRow Encode(string line) => Encode(line, Table, columns: null);

    private static OutgoingRow Encode(string line, CopyTable table, IReadOnlyList<string>? columns)
    {
        var layout = FileLayout.ByPosition(CsvDialect.Standard, columns?.Select(table.Column).ToList() ?? table.Columns, new ImportOptions());
        var types = table.Columns.ToDictionary(static column => column.Name, static column => CellCodecTests.TypeOf(column.Name == "note" ? "text" : "int"));
        var encoder = new RowEncoder(table, layout, new CellCodec(new ValueFormat(), "", EmptyCell.ByQuotes), types, timeToLive: 60);
        var reader = new CsvReader(new StringReader(line), CsvDialect.Standard);
        Assert.True(reader.TryRead());
        return encoder.Encode(reader);
    }
}
