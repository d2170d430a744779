using System.Text;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Shell;

/// <summary><c>coterie cql</c> in script mode, with statements from the command line or a pipe: output is plain and the first error ends the run.</summary>
public sealed class CqlShellTests(SharedCluster shared)
{
    [Fact]
    public async Task Several_statements_show_their_rows_with_nulls_and_collections()
    {
        var ran = await shared.Cluster.ShellAsync("--consistency", "QUORUM", "-e", """
            CREATE KEYSPACE readable WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; USE readable;
            CREATE TABLE t (id int PRIMARY KEY, name text, tags set<text>, counts map<text, int>);
            INSERT INTO t (id, name, tags, counts) VALUES (1, 'it''s tea; green', {'b', 'a'}, {'x': 1});
            INSERT INTO t (id) VALUES (2);
            SELECT * FROM t WHERE id IN (1, 2)
            """);

        Assert.True(ran.ExitCode == 0, ran.ToString());
        Assert.Equal(
            """
            +--------------------------------------------------+
            | id | counts   | name             | tags          |
            |----+----------+------------------+---------------|
            |  1 | {'x': 1} | it's tea; green  | {'a', 'b'}    |
            |  2 | null     | null             | null          |
            +--------------------------------------------------+
            (2 rows)
            """.Replace(" ", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal),
            ran.Output.Trim().Replace(" ", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_first_error_ends_a_script_and_says_where_it_is()
    {
        var ran = await CoterieCommand.RunAsync(
            ["cql", "--contact", shared.Cluster.Cql(1).ToString()],
            "SELECT key FROM system.local;\n\n-- a comment; not a statement\nSELECT key,\n  FROM system.local;\nSELECT cluster_name FROM system.local;\n",
            []);

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("(1 row)", ran.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("cluster_name", ran.Output, StringComparison.Ordinal);
        Assert.Equal(2, ran.ErrorLines.Length);
        Assert.StartsWith("SyntaxError: line 2:", ran.ErrorLines[0], StringComparison.Ordinal);
        Assert.Equal("in statement 2, starting on line 4: SELECT key, FROM system.local", ran.ErrorLines[1]);
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r")]
    public async Task A_file_runs_in_the_given_keyspace(string encoding, string lineEnd)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(
            directory["a.cql"],
            "EXPAND ON\nSELECT (text)'茶' AS tea\nFROM ready;\nSELECT nothing FROM ready".ReplaceLineEndings(lineEnd),
            Encoding.GetEncoding(encoding));

        var ran = await shared.Cluster.ShellAsync("-k", "shared", "-f", directory["a.cql"]);

        Assert.Equal((1, "Expanded output is on\n@ row 1\n tea 茶\n(1 row)\n"), (ran.ExitCode, ran.Output));
        Assert.Equal($"in statement 3 of {directory["a.cql"]}, starting on line 4: SELECT nothing FROM ready", ran.ErrorLines[1]);
    }

    [Theory]
    [InlineData("-f", "/no/such.cql", "cannot read '/no/such.cql': there is no such file")]
    [InlineData("-k", "nowhere", "nowhere")]
    public async Task A_missing_file_or_keyspace_is_reported(string option, string value, string reason)
    {
        var ran = await shared.Cluster.ShellAsync(option, value);
        Assert.Equal(1, ran.ExitCode);
        Assert.Contains(reason, Assert.Single(ran.ErrorLines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_piped_script_holds_rows_and_the_commands_of_cqlsh()
    {
        using var directory = new TemporaryDirectory();
        var ran = await CoterieCommand.RunAsync(
            ["cql", "--contact", $"{shared.Cluster.Cql(1)}", "-k", "shared", "--consistency", "ALL", "--json", "--user", "ann"],
            $"""
            the password
            PAGING 500; SHOW VERSION; SHOW HOST; ELAPSED ON; CLEAR;
            CREATE TABLE scripted_rows (k int PRIMARY KEY, v text) WITH caching = 'KEYS_ONLY';
            COPY scripted_rows (k, v) FROM STDIN WITH ENCODING = 'latin1';
            {string.Join('\n', Enumerable.Range(0, 5_000).Select(static k => $"{k},a cup of café au lait"))}
            \.
            CAPTURE '{directory["out"]}'
            SELECT v FROM scripted_rows WHERE k = 0;
            CAPTURE OFF
            SELECT count(*) FROM scripted_rows;
            LOGIN ann secret
            """,
            []);

        Assert.Equal("{\"count\":5000}\n", ran.Output);
        Assert.Equal("{\"v\":\"a cup of café au lait\"}\n", File.ReadAllText(directory["out"]));
        Assert.All(
            ["| CQL spec 3.", $" at {shared.Cluster.Cql(1)}", " ms elapsed)", "note: scripted_rows: left out caching", "on line 5009: LOGIN\n"],
            expected => Assert.Contains(expected, ran.Error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_no_break_space_is_named() =>
        Assert.Contains("no-break space", (await shared.Cluster.ShellAsync("-e", "USE\u00a0shared")).Error, StringComparison.Ordinal);

    [Fact]
    public async Task A_password_file_that_cannot_be_read_is_a_usage_error()
    {
        var ran = await shared.Cluster.ShellAsync("--user", "ann", "--password-file", "/");
        Assert.Equal((64, 1), (ran.ExitCode, ran.ErrorLines.Length));
    }

    [Fact]
    public async Task JSON_output_holds_only_rows_and_INSERT_JSON_reads_it_back()
    {
        var ran = await shared.Cluster.ShellAsync("-k", "shared", "--json", "-e", """
            CONSISTENCY ALL;
            CREATE TYPE place (street text, number int);
            CREATE TABLE typed (id int PRIMARY KEY, t text, b blob, f boolean, d decimal, n double, big varint, at timestamp, day date,
                u uuid, took duration, l list<int>, m map<int, text>, keys map<frozen<list<text>>, date>, p place, pair tuple<int, text>,
                v vector<float, 2>, nothing text);
            INSERT INTO typed (id, t, b, f, d, n, big, at, day, u, took, l, m, keys, p, pair, v) VALUES (1, 'a "茶"
            ', 0xcafe, true, 1.50, NaN, 123456789012345678901234567890, '2026-04-13 10:00:00.250Z', '2026-04-13',
                5b6962dd-3f90-4c93-8f61-eabfa4a803e2, 1h30m, [1, 2], {1: 'a'}, {['k']: '2026-01-02'}, {street: 'x'}, (1, null),
                [0.5, 1e30]);
            SELECT * FROM typed
            """);

        Assert.Equal((0, "Consistency level ALL\n"), (ran.ExitCode, ran.Error));
        Assert.Equal(
            """
            {"id":1,"at":"2026-04-13T10:00:00.250Z","b":"0xcafe","big":123456789012345678901234567890,"d":1.50,"day":"2026-04-13","f":true,
            "keys":{"[\"k\"]":"2026-01-02"},"l":[1,2],"m":{"1":"a"},"n":"NaN","nothing":null,"p":{"street":"x","number":null},
            "pair":[1,null],"t":"a \"茶\"\n","took":"1h30m","u":"5b6962dd-3f90-4c93-8f61-eabfa4a803e2","v":[0.5,1E+30]}
            """.ReplaceLineEndings("") + "\n",
            ran.Output);

        var again = await shared.Cluster.ShellAsync(
            "-k", "shared", "--json", "--consistency", "ALL", "-e",
            $"DELETE FROM typed WHERE id = 1; INSERT INTO typed JSON '{ran.Output}'; SELECT * FROM typed; SELECT JSON id FROM typed");
        Assert.Equal(ran.Output + "{\"id\": 1}\n", again.Output + again.Error);
    }

    [Fact]
    public async Task The_shell_uses_the_requested_consistency_level()
    {
        var ran = await shared.Cluster.ShellAsync("--consistency", "SERIAL", "-e", "CONSISTENCY; SELECT * FROM shared.ready WHERE id = 1; INSERT INTO shared.ready (id) VALUES (1)");
        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("Consistency level SERIAL", ran.Output, StringComparison.Ordinal);
        Assert.Contains("(1 row)", ran.Output, StringComparison.Ordinal);
        Assert.Contains("SERIAL", ran.ErrorLines[0], StringComparison.Ordinal);

        var bad = await shared.Cluster.ShellAsync("--consistency", "MOST", "-e", "CONSISTENCY");
        Assert.Equal(64, bad.ExitCode);
        Assert.Contains("MOST is not a consistency level; use one of ALL, ANY", bad.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_conditional_update_uses_the_configured_serial_level()
    {
        var ran = await shared.Cluster.ShellAsync("-e", "SERIAL CONSISTENCY LOCAL_SERIAL; UPDATE shared.ready SET at = 0 WHERE id = 99 IF EXISTS; SERIAL CONSISTENCY QUORUM");
        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("Serial consistency level LOCAL_SERIAL", ran.Output, StringComparison.Ordinal);
        Assert.Contains("[applied]", ran.Output, StringComparison.Ordinal);
        Assert.Equal("QUORUM is not a serial consistency level; use SERIAL or LOCAL_SERIAL", ran.ErrorLines[0]);
    }

    [Fact]
    public async Task Tracing_shows_the_steps_of_each_statement_until_it_is_off()
    {
        var ran = await shared.Cluster.ShellAsync("-e", "TRACING ON; SELECT * FROM shared.ready; TRACING OFF; SELECT * FROM shared.ready");
        Assert.True(ran.ExitCode == 0, ran.ToString());
        Assert.Single(ran.Output.Split('\n'), static line => line.Contains("source_elapsed", StringComparison.Ordinal));
        Assert.Contains("127.", ran.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_result_of_many_pages_is_shown_whole_in_a_pipe()
    {
        const int Rows = 12_000;
        await using var client = await shared.Cluster.ConnectAsync();
        await client.AskAsync("CREATE TABLE shared.many (p int, c int, PRIMARY KEY (p, c))");
        for (var from = 0; from < Rows; from += 2_000)
        {
            await client.AskAsync($"BEGIN UNLOGGED BATCH {string.Concat(Enumerable.Range(from, 2_000).Select(c => $"INSERT INTO shared.many (p, c) VALUES (1, {c});"))} APPLY BATCH", ConsistencyLevel.All);
        }

        var ran = await shared.Cluster.ShellAsync("-e", "SELECT c FROM shared.many WHERE p = 1");

        Assert.Equal(0, ran.ExitCode);
        Assert.Contains($"({Rows} rows)", ran.Output, StringComparison.Ordinal);
        Assert.All([0, 4_999, 5_000, Rows - 1], c => Assert.Contains(ran.Output.Split('\n'), line => line.Trim('|', ' ') == $"{c}"));
    }

    [Fact]
    public async Task Terminal_control_characters_are_shown_escaped()
    {
        await using var client = await shared.Cluster.ConnectAsync();
        await client.AskAsync("CREATE TABLE shared.steer (id int PRIMARY KEY, v text)");
        await client.AskAsync("INSERT INTO shared.steer (id, v) VALUES (1, 'a\u001b[2Jb\nc')", ConsistencyLevel.All);
        var ran = await shared.Cluster.ShellAsync("-e", "SELECT v FROM shared.steer");
        Assert.Contains(@"a\x1b[2Jb\nc", ran.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("\u001b", ran.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreachable_or_non_CQL_server_is_reported()
    {
        var nobody = Addresses.First();
        var refused = await CoterieCommand.RunAsync("cql", "--contact", nobody.ToString(), "-e", "SELECT 1");
        Assert.Equal(69, refused.ExitCode);
        Assert.Equal($"coterie: Cannot connect to {nobody}:{Addresses.CqlPort}: Connection refused", refused.ErrorLines[0]);
        Assert.Contains("coterie dev", refused.ErrorLines[1], StringComparison.Ordinal);

        var other = await CoterieCommand.RunAsync("cql", "--contact", shared.Cluster.Admin(1).ToString(), "-e", "SELECT 1");
        Assert.Equal(69, other.ExitCode);
        Assert.Contains($"The server at {shared.Cluster.Admin(1)} does not speak CQL", other.ErrorLines[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_without_TLS_is_reported()
    {
        var directory = Directory.CreateTempSubdirectory("coterie-authority-");
        try
        {
            var authority = Path.Combine(directory.FullName, "authority");
            Assert.Equal(0, (await CoterieCommand.RunAsync("cert", "authority", "--out", authority)).ExitCode);
            var refused = await shared.Cluster.ShellAsync("--authority", $"{authority}.pem", "-e", "SELECT key FROM system.local");
            Assert.Equal(69, refused.ExitCode);
            Assert.Equal(
                [$"coterie: {shared.Cluster.Cql(1)}: the server does not speak TLS", "coterie: set Cql:Tls on its nodes, or leave out --authority to connect unencrypted"],
                refused.ErrorLines);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
