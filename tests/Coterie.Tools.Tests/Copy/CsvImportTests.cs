using System.Net;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;

namespace Coterie.Tools.Tests.Copy;

/// <summary>Imports files into the table <c>t (id int PRIMARY KEY, price double)</c>, with a fake writer in place of a cluster.</summary>
public sealed class CsvImportTests : IDisposable
{
    private const string Prices = "Prices\n\nid;price\n1;2,5\nx;2,5\n3;\n4;1,5\n5;7\n";

    private static readonly CopyTable Table = new("k", "t", [new("id", ColumnKind.PartitionKey), new("price", ColumnKind.Regular)]);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("coterie-copy-tests-");
    private readonly Writer _writer = new();

    private string RefusedPath => Path.Combine(_directory.FullName, "t.refused.csv");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task A_bad_row_is_put_aside_and_the_others_are_written()
    {
        Assert.Equal(new ImportResult(4, 1, RefusedPath, null), await RunAsync(Prices, new ImportOptions()));
        Assert.Equal([4L, 6, 7, 8], _writer.Rows.Select(static row => row.Line).Order());
        Assert.Equal("refused;id;price\nline 5: id: it is not a whole number: 'x';x;2,5\n", await File.ReadAllTextAsync(RefusedPath));
    }

    /// <summary>The last row of the file wins, whatever order the writes arrive in.</summary>
    [Fact]
    public async Task Rows_with_the_same_key_get_increasing_timestamps()
    {
        await RunAsync("1,2\n1,3\n1,4", new ImportOptions());
        Assert.Equal([1L, 2, 3], _writer.Rows.Select(static row => row.Line));
        Assert.Equal(3, _writer.Timestamps.Distinct().Count());
        Assert.Equal(_writer.Timestamps.Order(), _writer.Timestamps);
    }

    [Fact]
    public async Task The_skip_count_and_the_row_limit_are_honoured()
    {
        await RunAsync(Prices, new ImportOptions { SkippedRows = 2, RowsMax = 1 });
        Assert.Equal([6L], _writer.Rows.Select(static row => row.Line));
    }

    [Fact]
    public async Task The_skip_count_and_the_row_limit_span_files_and_each_file_has_a_header()
    {
        var import = Import(new ImportOptions { HasHeader = true, SkippedRows = 3, RowsMax = 2 });
        foreach (var written in new[] { 0, 1, 2, 2 })
        {
            await RunAsync(import, new MemoryStream("id,price\n1,2\n3,4"u8.ToArray()));
            Assert.Equal(written, import.Written);
        }

        Assert.Equal([3L, 2], _writer.Rows.Select(static row => row.Line));
    }

    [Fact]
    public async Task The_import_stops_above_the_limit_of_refused_rows()
    {
        var result = await RunAsync("x,1\ny,2\nz,3\n1,2", new ImportOptions { RefusedMax = 1 });
        Assert.Equal(new ImportResult(0, 2, RefusedPath, "more than 1 rows were refused"), result);
    }

    [Fact]
    public async Task Rows_read_before_an_IO_error_are_still_written()
    {
        var text = string.Join('\n', Enumerable.Range(100_000, 50_000).Select(static id => $"{id},1.5"));
        await Assert.ThrowsAsync<IOException>(() => RunAsync(new BrokenStream(text), new ImportOptions()));
        Assert.Equal(Enumerable.Range(1, _writer.Rows.Count).Select(static line => (long)line), _writer.Rows.Select(static row => row.Line).Order());
        Assert.InRange(_writer.Rows.Count, 20_000, 49_999);
    }

    [Fact]
    public async Task A_file_for_another_table_writes_nothing()
    {
        await Assert.ThrowsAsync<FormatException>(() => RunAsync("id,colour\n1,red", new ImportOptions()));
        Assert.Empty(_writer.Rows);
        Assert.Empty(_directory.GetFiles());
    }

    [Fact]
    public async Task A_line_of_spaces_is_skipped() => Assert.Equal(new ImportResult(2, 0, null, null), await RunAsync("1,2\n   \n\t\n3,4", new ImportOptions()));

    [Fact]
    public async Task Bytes_invalid_in_the_encoding_are_an_error() =>
        await Assert.ThrowsAsync<IOException>(() => RunAsync("1,é", new ImportOptions { Encoding = CsvEncoding.Named("ascii") }));

    [Fact]
    public async Task The_result_has_the_detected_escape() =>
        Assert.Equal(new ImportResult(1, 1, RefusedPath, null, (byte)'\\'), await RunAsync("1,2\n3,4\\\"", new ImportOptions()));

    [Fact]
    public async Task An_end_mark_that_is_read_as_a_row_gets_a_warning()
    {
        var reports = new List<string>();
        await RunAsync("1,2\n\\.\n3,4", new ImportOptions { WarnsOfEndMark = true, Report = reports.Add });
        Assert.Single(reports, static report => report.StartsWith(@"warning: line 2 is \.", StringComparison.Ordinal));
    }

    private static CsvImport Import(ImportOptions options) => new(new IPEndPoint(IPAddress.None, 0), ConsistencyLevel.One, Table, options);

    private Task<ImportResult> RunAsync(string text, ImportOptions options) => RunAsync(new MemoryStream(Encoding.UTF8.GetBytes(text)), options);

    private Task<ImportResult> RunAsync(Stream file, ImportOptions options) => RunAsync(Import(options), file);

    private Task<ImportResult> RunAsync(CsvImport import, Stream file)
    {
        var types = new Dictionary<string, WireType> { ["id"] = CellCodecTests.TypeOf("int"), ["price"] = CellCodecTests.TypeOf("double") };
        return import.RunAsync(file, RefusedPath, types, _writer, CancellationToken.None);
    }

    /// <summary>A stream that throws at the end of the text.</summary>
    private sealed class BrokenStream(string text) : MemoryStream(Encoding.UTF8.GetBytes(text))
    {
        public override int Read(byte[] buffer, int offset, int count) =>
            Position < Length ? base.Read(buffer, offset, count) : throw new IOException("the disk is gone");
    }

    private sealed class Writer : IRowWriter
    {
        public List<OutgoingRow> Rows { get; } = [];

        public List<long> Timestamps { get; } = [];

        public Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
        {
            Rows.AddRange(rows);
            Timestamps.Add(timestamp);
            return Task.CompletedTask;
        }
    }
}
