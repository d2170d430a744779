using System.Buffers.Binary;
using System.Net;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Protocol;
using Coterie.Tools.Copy;
using Coterie.Tools.Csv;
using CsCheck;

namespace Coterie.Tools.Tests.Copy;

public sealed class CsvExportTests
{
    private static readonly IPEndPoint Nowhere = new(IPAddress.None, 0);

    /// <summary>Generates text from pieces that a reader could mistake for a delimiter, a header, a number or an encoding.</summary>
    private static readonly Gen<byte[]?> Text = OneOf(
        "\\", "\\\\", "\\\"", "\\n", "c0", "C0", "c1", "c2", "refused",
        ";", "|", "\t", ",", "\"", "\n", "\r", " ", "1", "1,50", "2.500", "=", "'", "-", "\uFEFF", "\0", "é", "a")
        .Array[0, 3].Select(static parts => (byte[]?)Encoding.UTF8.GetBytes(string.Concat(parts)));

    private static readonly Dictionary<string, Gen<byte[]?>> Values = new()
    {
        ["text"] = Text,
        ["int"] = Gen.Int[0, 300].Select(static number => (byte[]?)BigEndian(number)),
        ["date"] = Gen.Int.Select(static day => (byte[]?)BigEndian(day)),
        ["float"] = OneOf(1.125f, 50f, 0.5f, -1e30f).Select(static number => (byte[]?)BigEndian(BitConverter.SingleToInt32Bits(number))),
    };

    [Fact]
    public void A_default_export_is_imported_without_options() => OneOf("text", "text", "text", "int", "date", "float").Array[1, 3]
        .SelectMany(types => Gen.Select(Gen.Const(types), RowOf(types).Array[1, 4]))
        .ForAll((types, rows) => Task.Run(() => RoundTripAsync(types, rows)).Wait(), iterations: 30_000);

    [Fact]
    public async Task A_character_that_the_encoding_lacks_is_an_error_that_names_the_row()
    {
        var options = new ExportOptions { Encoding = CsvEncoding.Named("windows-1252") };
        Assert.Equal([0xE9, (byte)'\n'], (await ExportAsync(options, "é")).File);
        Assert.StartsWith("row 2 has a character that windows-1252 lacks: Łódź", (await Assert.ThrowsAsync<FormatException>(() => ExportAsync(options, "é", "Łódź"))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Text_that_a_spreadsheet_would_run_is_escaped_by_default()
    {
        string[] cells = ["=1+1", "-x", "'@a", "a=", "\t+1"];
        Assert.Equal("'=1+1\n'-x\n''@a\na=\n\"'\t+1\"\n", Encoding.UTF8.GetString((await ExportAsync(new ExportOptions(), cells)).File));
        Assert.Equal("-1\n", Encoding.UTF8.GetString((await ExportAsync(new ExportOptions(), ["int"], [[BigEndian(-1)]])).File));

        var (plain, _) = await ExportAsync(new ExportOptions { Values = new() { EscapesFormulas = false } }, cells[..3]);
        Assert.Equal("=1+1\n-x\n'@a\n"u8, plain);
    }

    [Fact]
    public async Task A_cell_that_would_end_the_rows_in_a_script_is_quoted() =>
        Assert.Equal("\"\\.\"\n", Encoding.UTF8.GetString((await ExportAsync(new ExportOptions(), @"\.")).File));

    [Fact]
    public async Task A_null_that_would_come_back_as_text_is_an_error() =>
        await Assert.ThrowsAsync<FormatException>(() => ExportAsync(new ExportOptions { Null = "a,b" }, ["text"], [[null]]));

    private static Gen<T> OneOf<T>(params T[] values) => Gen.Int[0, values.Length - 1].Select(index => values[index]);

    private static Gen<byte[]?[]> RowOf(string[] types) => types.Select(static (type, place) => place == 0 ? Values[type].Where(static key => key!.Length > 0) : Gen.Frequency((4, Values[type]), (1, Gen.Const((byte[]?)null))))
        .Aggregate(Gen.Const(Array.Empty<byte[]?>()), static (row, value) => Gen.Select(row, value, static (before, next) => (byte[]?[])[.. before, next]));

    private static async Task RoundTripAsync(string[] types, byte[]?[][] rows)
    {
        var (file, _) = await ExportAsync(new ExportOptions(), types, rows);
        var (table, writer) = (TableOf(types), new Writer());
        var refused = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        await new CsvImport(Nowhere, ConsistencyLevel.One, table, new ImportOptions()).RunAsync(
            new MemoryStream(file), refused, table.Columns.Zip(types).ToDictionary(static pair => pair.First.Name, static pair => CellCodecTests.TypeOf(pair.Second)), writer, CancellationToken.None);
        File.Delete(refused);

        var expected = rows.Select(static row => $"{row.Length:X4}{string.Concat(row.Select(static value => $"{value?.Length ?? -1:X8}{Convert.ToHexString(value ?? [])}"))}");
        Assert.True(expected.SequenceEqual(writer.Rows.OrderBy(static row => row.Line).Select(static row => Convert.ToHexString(row.Values.Span))), $"{string.Join(' ', types)}: {ValueText.Escape(Encoding.UTF8.GetString(file))}");
    }

    private static Task<(byte[] File, CsvExport Export)> ExportAsync(ExportOptions options, params string[] keys) =>
        ExportAsync(options, ["text"], [.. keys.Select(static key => new[] { (byte[]?)Encoding.UTF8.GetBytes(key) })]);

    private static async Task<(byte[] File, CsvExport Export)> ExportAsync(ExportOptions options, string[] types, byte[]?[][] rows)
    {
        var page = new CqlResult
        {
            Columns = [.. types.Select(static type => new CqlColumn("", CellCodecTests.TypeOf(type)))],
            Rows = [.. rows.Select(static row => Array.ConvertAll(row, static value => value is null ? default(ReadOnlyMemory<byte>?) : value.AsMemory()))],
        };
        var (file, export) = (new MemoryStream(), new CsvExport(Nowhere, ConsistencyLevel.One, TableOf(types), options));
        await export.RunAsync(write => write(file), new[] { page }.ToAsyncEnumerable(), CancellationToken.None);
        return (file.ToArray(), export);
    }

    private static CopyTable TableOf(string[] types) => new("k", "t", [.. types.Select(static (_, place) => new TableColumn($"c{place}", place == 0 ? ColumnKind.PartitionKey : ColumnKind.Regular))]);

    private static byte[] BigEndian(int number) => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(number));

    private sealed class Writer : IRowWriter
    {
        public List<OutgoingRow> Rows { get; } = [];

        public Task WriteAsync(IReadOnlyList<OutgoingRow> rows, long timestamp)
        {
            Rows.AddRange(rows);
            return Task.CompletedTask;
        }
    }
}
