using System.Text;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Shell;

/// <summary><c>COPY</c> in <c>coterie cql</c>: imports realistic files into real nodes and exports them again.</summary>
public sealed class CopyTests(SharedCluster shared) : IDisposable
{
    private const string Columns = "(shop text, article int, name text, price decimal, weight double, added date, seen timestamp, sold boolean, tags set<text>, PRIMARY KEY (shop, article))";

    /// <summary>A file saved by a German spreadsheet: a title, the header, decimal commas and an empty column. Four rows are invalid. A bar stands for the
    /// delimiter.</summary>
    private const string Saved = """
        Goods of all shops|||||||||
        Shop|Article|Name|Price|Weight|Added|Seen|Sold|Tags|
        Zürich|1|"Tea, ""green""; loose"|4,50|0,1|24.12.2025|24.12.2025 18:30|TRUE|{'hot', 'new'}|
        Zürich|2|"two
        lines"|12|1,25|1.2.2026||FALSE||
        Zürich|many|Cups|3,20|0,3|1.2.2026||FALSE||
        Genève|1||||||||
        Genève|2|Milk|cheap|1|1.2.2026||TRUE||
        Genève|3|Butter|2,80|0,25|30.2.2026||TRUE||
        |3|Honey|9,90|0,5|1.2.2026||TRUE||

        """;

    private static readonly string[] Written =
    [
        """{"shop": "Genève", "article": 1, "added": null, "name": null, "price": null, "seen": null, "sold": null, "tags": null, "weight": null}""",
        """{"shop": "Zürich", "article": 1, "added": "2025-12-24", "name": "Tea, \"green\"; loose", "price": 4.50, "seen": "2025-12-24 18:30:00.000Z", "sold": true, "tags": ["hot", "new"], "weight": 0.1}""",
        """{"shop": "Zürich", "article": 2, "added": "2026-02-01", "name": "two\r\nlines", "price": 12, "seen": null, "sold": false, "tags": null, "weight": 1.25}""",
    ];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("utf-8", ';')]
    [InlineData("utf-16", '\t')]
    public async Task A_spreadsheet_file_round_trips_through_import_and_export(string encoding, char delimiter)
    {
        var (goods, again) = ($"shared.goods_{encoding[4..]}", $"shared.goods_{encoding[4..]}_again");
        await SucceedAsync($"CREATE TABLE {goods} {Columns}; CREATE TABLE {again} {Columns}");
        await SaveAsync("goods.csv", encoding, delimiter);

        var copied = await RunAsync($"COPY {goods} FROM '{_directory["goods.csv"]}'");

        Assert.Equal(1, copied.ExitCode);
        Assert.Contains("4 rows were refused", copied.Error, StringComparison.Ordinal);
        Assert.Equal(Written, await RowsAsync(goods));

        await SucceedAsync($"COPY {goods} TO '{_directory["out.csv"]}' WITH HEADER = true");
        await SucceedAsync($"COPY {again} FROM '{_directory["out.csv"]}'");
        await SucceedAsync($"COPY {again} TO '{_directory["again.csv"]}' WITH HEADER = true");
        Assert.Equal(Written, await RowsAsync(again));
        Assert.Equal(await File.ReadAllTextAsync(_directory["out.csv"]), await File.ReadAllTextAsync(_directory["again.csv"]));
    }

    [Fact]
    public async Task Refused_rows_go_to_a_separate_file_that_can_be_corrected_and_imported()
    {
        await SucceedAsync($"CREATE TABLE shared.goods {Columns}");
        await SaveAsync("goods.csv", "utf-8", ';');
        Assert.Equal(1, (await RunAsync($"COPY shared.goods FROM '{_directory["goods.csv"]}'")).ExitCode);

        var refused = await File.ReadAllTextAsync(_directory["goods.refused.csv"]);

        Assert.Equal(
            """
            refused;shop;article;name;price;weight;added;seen;sold;tags;
            line 6: article: it is not a whole number: 'many';Zürich;many;Cups;3,20;0,3;1.2.2026;;FALSE;;
            line 8: price: it is not a decimal number: 'cheap';Genève;2;Milk;cheap;1;1.2.2026;;TRUE;;
            line 9: added: there is no such day: 30.2.2026: '30.2.2026';Genève;3;Butter;2,80;0,25;30.2.2026;;TRUE;;
            line 10: shop: a key column must not be empty;;3;Honey;9,90;0,5;1.2.2026;;TRUE;;

            """,
            refused);
        await File.WriteAllTextAsync(_directory["goods.refused.csv"], refused.Replace(";many;", ";3;", StringComparison.Ordinal).Replace(";cheap;", ";1,80;", StringComparison.Ordinal)
            .Replace(";30.2.2026;", ";28.2.2026;", StringComparison.Ordinal).Replace(";;3;Honey", ";Genève;4;Honey", StringComparison.Ordinal));
        await SucceedAsync($"COPY shared.goods FROM '{_directory["goods.refused.csv"]}'");
        Assert.Equal(7, (await RowsAsync("shared.goods")).Length);
    }

    [Theory]
    [InlineData("eventual")]
    [InlineData("global")]
    public async Task The_last_row_in_the_file_wins_for_a_duplicate_key(string consistency)
    {
        await SucceedAsync($$"""
            CREATE KEYSPACE copied_{{consistency}} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3} AND consistency = '{{consistency}}';
            CREATE TABLE copied_{{consistency}}.t (p int, c int, line int, line_of_partition int static, PRIMARY KEY (p, c))
            """);
        var rows = Enumerable.Range(1, 3_000).Select(static line => (Partition: line % 7, Row: line % 5, Line: line)).ToList();
        await File.WriteAllLinesAsync(_directory["t.csv"], rows.Select(static row => $"{row.Partition},{row.Row},{row.Line},{row.Line}").Prepend("p,c,line,line_of_partition"));

        await SucceedAsync($"COPY copied_{consistency}.t FROM '{_directory["t.csv"]}'");

        await using var client = await shared.Cluster.ConnectAsync();
        var written = (await client.AllRowsAsync($"SELECT p, c, line, line_of_partition FROM copied_{consistency}.t")).Select(static row => (Client.Int(row[0]), Client.Int(row[1]), Client.Int(row[2]), Client.Int(row[3])));
        var lastOfPartition = rows.GroupBy(static row => row.Partition).ToDictionary(static group => group.Key, static group => group.Max(static row => row.Line));
        var expected = rows.GroupBy(static row => (row.Partition, row.Row)).Select(group => (group.Key.Partition, group.Key.Row, group.Max(static row => row.Line), lastOfPartition[group.Key.Partition]));
        Assert.Equal(expected.Order(), written.Order());
    }

    [Fact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task An_export_stays_as_private_as_the_file_that_it_replaces_and_its_import_clears_its_nulls()
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var (first, second) = (_directory["first.csv"], _directory["second.csv"]);
        await File.WriteAllTextAsync(first, "");
        File.SetUnixFileMode(first, Private);

        await SucceedAsync($$"""
            CREATE TABLE shared.cleared (k int PRIMARY KEY, a text, b set<int>); INSERT INTO shared.cleared (k, a) VALUES (1, '=1');
            COPY shared.cleared TO '{{first}}'; UPDATE shared.cleared SET a = 'x', b = {1} WHERE k = 1;
            COPY shared.cleared FROM '{{first}}'; COPY shared.cleared TO '{{second}}'
            """);

        Assert.Equal((Private, "1,'=1,\n"), (File.GetUnixFileMode(first), await File.ReadAllTextAsync(second)));
    }

    [Fact]
    public async Task A_static_value_may_be_given_only_in_the_first_row_of_its_partition()
    {
        var (given, stored) = (_directory["given.csv"], _directory["stored.csv"]);
        await File.WriteAllTextAsync(given, "1,1,kept\n1,2,\n2,1,\n2,2,\n");

        await SucceedAsync($"""
            CREATE TABLE shared.sparse (k int, c int, s text static, PRIMARY KEY (k, c));
            INSERT INTO shared.sparse (k, s) VALUES (2, 'old');
            COPY shared.sparse FROM '{given}'; COPY shared.sparse TO '{stored}'
            """);

        Assert.Equal(["1,1,kept", "1,2,kept", "2,1,", "2,2,"], (await File.ReadAllLinesAsync(stored)).Order());
    }

    [Fact]
    public async Task An_import_into_an_add_wins_table_can_be_repeated_and_revives_no_deleted_row()
    {
        const string Kept = "00000000-0000-4000-8000-000000000001", Gone = "00000000-0000-4000-8000-000000000002";
        var (lines, left) = (_directory["lines.csv"], _directory["left.csv"]);
        await File.WriteAllTextAsync(lines, $"customer,line,quantity\nann,{Kept},1\nann,{Gone},\n", TestContext.Current.CancellationToken);

        await SucceedAsync(
            "CREATE TABLE shared.copied_cart (customer text, line uuid, quantity int, PRIMARY KEY (customer, line)) "
            + "WITH conflicts = 'add_wins';"
            + $"COPY shared.copied_cart FROM '{lines}'; DELETE FROM shared.copied_cart WHERE customer = 'ann' AND line = {Gone};"
            + $"COPY shared.copied_cart FROM '{lines}'; COPY shared.copied_cart TO '{left}' WITH HEADER = false");

        Assert.Equal([$"ann,{Kept},1"], await File.ReadAllLinesAsync(left, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Escapes_are_detected_in_a_pipe_and_in_a_script_and_parts_load_by_a_wildcard()
    {
        var (parts, whole) = (_directory["parts.csv"], _directory["whole.csv"]);
        string[] shell = ["cql", "--contact", $"{shared.Cluster.Cql(1)}", "-k", "shared", "--consistency", "QUORUM"];
        var piped = await CoterieCommand.RunAsync(
            [.. shell, "-e", "CREATE TABLE escaped (k int PRIMARY KEY, v text); COPY escaped FROM STDIN"], "1,\"a\\\\b\"\n2,12\\\"\n", []);
        Assert.True(piped.ExitCode == 0, piped.ToString());

        var script = $"""
            COPY escaped FROM STDIN;
            3,\"c
            4,"d,\""
            \.
            COPY escaped TO '{parts}' WITH MAXOUTPUTSIZE = 2 AND HEADER = true;
            TRUNCATE escaped;
            COPY escaped FROM '{parts}*' WITH HEADER = true;
            COPY escaped TO '{whole}';
            """;
        var ran = await CoterieCommand.RunAsync(shell, script, []);

        Assert.True(ran.ExitCode == 0, ran.ToString());
        Assert.Equal(3, (await File.ReadAllLinesAsync($"{parts}.1")).Length);
        Assert.Equal([@"1,a\b", "2,\"12\"\"\"", "3,\"\"\"c\"", "4,\"d,\"\"\""], (await File.ReadAllLinesAsync(whole)).Order());
    }

    /// <summary>Saves the file with a byte-order mark and CRLF line ends, as spreadsheets do.</summary>
    private Task SaveAsync(string name, string encoding, char delimiter) =>
        File.WriteAllTextAsync(_directory[name], Saved.ReplaceLineEndings("\r\n").Replace('|', delimiter), Encoding.GetEncoding(encoding));

    private Task<CommandResult> RunAsync(string statements) => shared.Cluster.ShellAsync("--consistency", "QUORUM", "-e", statements);

    private async Task SucceedAsync(string statements)
    {
        var ran = await RunAsync(statements);
        Assert.True(ran.ExitCode == 0, ran.ToString());
    }

    private async Task<string[]> RowsAsync(string table)
    {
        await using var client = await shared.Cluster.ConnectAsync(2);
        return [.. (await client.AskAsync($"SELECT JSON * FROM {table} WHERE shop IN ('Genève', 'Zürich')")).Rows.Select(static row => Client.Text(row[0]))];
    }
}
