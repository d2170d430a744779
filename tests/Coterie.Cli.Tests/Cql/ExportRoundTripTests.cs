using System.Text;
using Coterie.Cli.Cql;
using Coterie.Cli.Cql.Copy;
using Coterie.Clients.Cql;
using Coterie.Model.Consistency;
using Coterie.Model.Types;
using Coterie.Protocol;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Tests.Cql;

/// <summary>Tests that random values of random types have the same bytes after each kind of export and the matching import.</summary>
public sealed class ExportRoundTripTests : IDisposable
{
    private const int Rows = 25;
    private const ConsistencyLevel One = ConsistencyLevel.One;

    /// <summary>The options of COPY TO, and those of COPY FROM if they differ.</summary>
    private static readonly (string To, string? From)[] Forms =
    [
        ("", ""),
        ("WITH HEADER = true AND MAXOUTPUTSIZE = 10", ""),
        (@"WITH ENCODING = 'utf-16' AND DELIMITER = '\t'", ""),
        (@"WITH ESCAPE = '\'", ""),
        (@"WITH ESCAPE = '\' AND NULL = '\N'", null),
        ("WITH NULL = '0' AND QUOTE = '|' AND ESCAPEFORMULAS = false AND DATETIMEFORMAT = '%d/%m/%Y %H:%M:%S.%f'", null),
        ("WITH NULL = '|' AND DELIMITER = ';' AND DECIMALSEP = ',' AND BOOLSTYLE = 'ja,nein' AND ENCODING = 'utf-8-sig'", null),
    ];

    private readonly string _refused = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Count(1, 10))];

    public void Dispose() => File.Delete(_refused);

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Any_value_survives_each_export_and_its_import(int seed)
    {
        await using var cluster = await PatientCluster.StartAsync(1);
        await using var client = await NodeClient.ConnectAsync(cluster.ContactPoints[0], CancellationToken.None);
        var values = new RandomValues(new Random(seed));
        List<CqlType> types =
        [
            .. RandomValues.Natives, CqlTypeParser.Parse("set<text>"), CqlTypeParser.Parse("map<text, date>"),
            CqlTypeParser.Parse("list<double>"), .. Enumerable.Range(0, 60).Select(column => values.Type(1 + (column % 3))),
        ];

        // Some names have capitals, and some differ only in case.
        var names = types.Select(static (_, column) => $"\"{"cCD"[column % 3]}{column / 3}\"").ToList();
        var columns = string.Join(", ", names.Zip(types, static (name, type) => $"{name} {type.CqlName}"));
        await cluster.ExecuteScriptAsync($$"""
            CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
            {{string.Join(";\n", values.Definitions)}};
            CREATE TABLE k.t (k int, c int, s text static, {{columns}}, PRIMARY KEY (k, c));
            INSERT INTO k.t (k, c) VALUES (-1, 0);
            """);

        // Each step adds values that the previous export cannot represent: SELECT JSON gives null for NaN, as in Cassandra, and no
        // JSON can express the raw values.
        await InsertAsync(clustering: 1);
        await CheckAsync(client, "SELECT JSON", clear => ThroughJsonAsync(client, "SELECT JSON * FROM k.t", clear));
        values.HasNonFinite = true;
        await InsertAsync(clustering: 2);
        await CheckAsync(client, "--json", clear => ThroughJsonAsync(client, "SELECT * FROM k.t", clear));
        values.HasRawValues = true;
        await InsertAsync(clustering: 3);
        await cluster.ExecuteAsync("INSERT INTO k.t (k, s) VALUES (-2, 'no rows')");
        var table = new CopyTable("k", "t",
        [
            new("k", ColumnKind.PartitionKey), new("c", ColumnKind.Clustering), new("s", ColumnKind.Static),
            .. names.Select(static name => new TableColumn(name.Trim('"'), ColumnKind.Regular)),
        ]);
        foreach (var (to, from) in Forms)
        {
            await CheckAsync(client, $"COPY {to}", clear => ThroughCsvAsync(cluster.ContactPoints[0], table, to, from ?? to, clear));
        }

        async Task InsertAsync(int clustering)
        {
            var markers = string.Join(", ", names.Select(static _ => "?"));
            var insert = $"INSERT INTO k.t (k, c, {string.Join(", ", names)}) VALUES (?, {clustering}, {markers})";
            for (byte key = 0; key < Rows; key++)
            {
                await ExecuteAsync(client, new WireStatement(insert, [new byte[] { 0, 0, 0, key }, .. types.Select(values.ValueOrEmpty)]));
            }
        }
    }

    private static Task<CqlResult> QueryAsync(NodeClient client, string text) => client.QueryAsync(text, One, CancellationToken.None);

    private static Task<CqlResult> ExecuteAsync(NodeClient client, WireStatement statement) =>
        client.ExecuteAsync(statement, One, (DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);

    private static async Task<List<string>> CellsAsync(NodeClient client)
    {
        var result = await QueryAsync(client, "SELECT * FROM k.t");
        Assert.Null(result.PagingState);
        return [.. result.Rows.SelectMany(row => row.Zip(result.Columns!, static (value, column) =>
            $"{column.Name} = {ValueText.Format(column.Type, value)} ({Convert.ToHexString(value.GetValueOrDefault().Span)})"))];
    }

    private static async Task ThroughJsonAsync(NodeClient client, string select, Func<Task> clear)
    {
        await using var output = new StringWriter();
        JsonRows.Write(output, await QueryAsync(client, select));
        await clear();
        foreach (var line in output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            await ExecuteAsync(client, new WireStatement("INSERT INTO k.t JSON ?", [Encoding.UTF8.GetBytes(line)]));
        }
    }

    /// <param name="roundTrip">Exports the table, calls the function that empties it, and imports.</param>
    private static async Task CheckAsync(NodeClient client, string export, Func<Func<Task>, Task> roundTrip)
    {
        var before = await CellsAsync(client);
        var error = await Record.ExceptionAsync(() => roundTrip(() => QueryAsync(client, "TRUNCATE k.t")));
        var after = await CellsAsync(client);
        if (error is not null || !before.SequenceEqual(after))
        {
            var (was, became) = before.Zip(after).FirstOrDefault(static pair => pair.First != pair.Second);
            Assert.Fail($"{export}: {error?.Message ?? $"{after.Count} of {before.Count} cells came back; {was} became {became}"}");
        }
    }

    private async Task ThroughCsvAsync(CqlServer server, CopyTable table, string to, string from, Func<Task> clear)
    {
        var files = new List<byte[]>();
        var options = CopyOptions.ForExport(CopyStatement.Parse($"COPY t TO 'x' {to}"));
        var export = new CsvExport(server, One, table, options);
        await export.RunAsync(KeepAsync, CancellationToken.None);
        Assert.Equal(((export.Written - 1) / options.FileRowsMax) + 1, files.Count);
        await clear();
        var import = new CsvImport(server, One, table, CopyOptions.ForImport(CopyStatement.Parse($"COPY t FROM 'x' {from}")));
        foreach (var file in files)
        {
            File.Delete(_refused);
            if (await import.RunAsync(new MemoryStream(file), _refused, CancellationToken.None) is { Refused: > 0 })
            {
                Assert.Fail(string.Concat((await File.ReadAllLinesAsync(_refused))[1].Take(300)));
            }
        }

        async Task KeepAsync(Func<Stream, Task> write)
        {
            using var file = new MemoryStream();
            await write(file);
            files.Add(file.ToArray());
        }
    }
}
