using System.Net.Sockets;
using System.Text;
using Coterie.Model.Consistency;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Shell;

/// <summary><c>coterie cql</c> as a person uses it, on a terminal.</summary>
public sealed class CqlTerminalTests(SharedCluster shared) : IDisposable
{
    private const string Up = "\u001b[A";
    private const string ControlC = "\u0003";
    private const string ControlD = "\u0004";
    private const string ControlR = "\u0012";
    private const string ControlU = "\u0015";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_shell_supports_multiline_statements_and_history_and_survives_errors()
    {
        await using var terminal = await StartAsync(columns: 100);
        await terminal.TypeAsync("USE shared;\r", "cql:shared> ");
        await terminal.TypeAsync("SELECT id\r", "   ... ");
        await terminal.TypeAsync("  FROM ready;\r", "(1 row)");
        await terminal.TypeAsync("SELECT nothing FROM ready;\r", "Undefined column name nothing");
        await terminal.TypeAsync(Up, "SELECT nothing FROM ready;");
        await terminal.TypeAsync("\r", "Undefined column name nothing");
        await terminal.TypeAsync("SELECT id FROM", "FROM");
        await terminal.TypeAsync(ControlC, "^C");
        await terminal.TypeAsync("CONSISTENCY QUORUM\r", "Consistency level QUORUM");
        await terminal.TypeAsync("HELP\r", "leave the shell (or press Ctrl-D)");
        await terminal.TypeAsync(ControlD, "\n");
        Assert.Equal(0, await terminal.ExitAsync());
    }

    [Fact]
    [Quick]
    public async Task A_completed_statement_is_recalled_whole_and_found_by_the_next_shell()
    {
        await using (var first = await StartAsync(columns: 100))
        {
            await first.TypeAsync("sel\t* f\tshared.rea\t\r", "   ... ");
            await first.TypeAsync("wh\ti\t= 1;\r", "(1 row)");
            await first.TypeAsync("\e[200~EXPAND ON\rSELECT\t* FROM shared.ready;\e[201~\r", "@ row 1");
            await first.TypeAsync("ALTER ROLE nobody WITH PASSWORD = 'secret';\rexit\r", "exit");
            Assert.Equal(0, await first.ExitAsync());
        }

        await using var second = await StartAsync(columns: 100);
        await second.TypeAsync($"{ControlR}where", "(search) 'where': SELECT * FROM shared.ready");
        Assert.Contains("   ... WHERE id = 1;", await second.TypeAsync("\r", "(1 row)"), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", File.ReadAllText(_directory["history"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_blocks_neither_completion_nor_Ctrl_C()
    {
        Assert.SkipUnless(Terminal.IsAvailable, "needs 'script' of util-linux to make a terminal");
        using var listener = new TcpListener(Addresses.First(), 0);
        listener.Start();
        await using var terminal = new Terminal(100, _directory["history"], ["cql", "--contact", $"{listener.LocalEndpoint}"]);

        // Answer STARTUP with READY on its stream, and nothing after that.
        using var node = await listener.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        var received = new byte[4096];
        await node.GetStream().ReadExactlyAsync(received.AsMemory(0, 9), TestContext.Current.CancellationToken);
        await node.GetStream().WriteAsync(new byte[] { 0x84, 0, received[2], received[3], 2, 0, 0, 0, 0 },
            TestContext.Current.CancellationToken);
        await terminal.ExpectAsync("cql> ");

        await terminal.TypeAsync("SELECT * f\t", "SELECT * FROM");
        await terminal.TypeAsync("stuck;\r", "stuck;");
        using var requests = new StreamReader(node.GetStream(), Encoding.Latin1);
        for (var (seen, letter) = ("", new char[1]); !seen.EndsWith("stuck", StringComparison.Ordinal); seen += letter[0])
        {
            Assert.Equal(1, await requests.ReadAsync(letter, TestContext.Current.CancellationToken));
        }

        await terminal.TypeAsync(ControlC, "interrupted; the statement may have run");
        await terminal.TypeAsync("EXIT\r", "EXIT");
        Assert.Equal(0, await terminal.ExitAsync());
    }

    [Fact]
    public async Task Names_are_completed_once_a_slow_node_answers_again()
    {
        Assert.SkipUnless(Terminal.IsAvailable, "needs 'script' of util-linux to make a terminal");
        var token = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(Addresses.First(), 0);
        listener.Start();
        await using var terminal = new Terminal(100, _directory["history"], ["cql", "--contact", $"{listener.LocalEndpoint}"]);
        using var shell = await listener.AcceptTcpClientAsync(token);
        using var node = new TcpClient();
        await node.ConnectAsync(shared.Cluster.Cql(1), token);
        _ = node.GetStream().CopyToAsync(shell.GetStream(), token);

        // Relay the shell's requests, except during its first completion.
        using var pause = new CancellationTokenSource();
        var requests = shell.GetStream().CopyToAsync(node.GetStream(), pause.Token);
        await terminal.ExpectAsync("cql> ");
        await pause.CancelAsync();
        await requests.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.False(await CompletesTableAsync());

        _ = shell.GetStream().CopyToAsync(node.GetStream(), token);
        await Until.TrueAsync("the table's name is completed", CompletesTableAsync);

        async Task<bool> CompletesTableAsync() =>
            (await terminal.TypeAsync($"{ControlU}SELECT * FROM shared.rea\t#", "#")).Contains("shared.ready", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_row_too_wide_for_the_screen_is_shown_one_value_a_line()
    {
        await using var terminal = await StartAsync(columns: 60);
        var shown = await terminal.TypeAsync("SELECT * FROM system.local;\r", "(1 row)");
        Assert.Contains("@ row 1", shown, StringComparison.Ordinal);
        Assert.Contains("org.apache.cassandra.dht.Murmur3Partitioner", shown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Many_rows_come_a_page_at_a_time_until_q()
    {
        await using var client = await shared.Cluster.ConnectAsync();
        await client.AskAsync("CREATE TABLE shared.paged (p int, c int, PRIMARY KEY (p, c))");
        await client.AskAsync($"BEGIN UNLOGGED BATCH {string.Concat(Enumerable.Range(0, 350).Select(c => $"INSERT INTO shared.paged (p, c) VALUES (1, {c});"))} APPLY BATCH", ConsistencyLevel.All);
        await using var terminal = await StartAsync(columns: 100);
        await terminal.TypeAsync("SELECT c FROM shared.paged WHERE p = 1;\r", "-- 100 rows so far; any key for more, q to stop --");
        await terminal.TypeAsync(" ", "-- 200 rows so far; any key for more, q to stop --");
        await terminal.TypeAsync("q", "(200 rows)");
        await terminal.TypeAsync("PAGING 30; SELECT c FROM shared.paged WHERE p = 1;\r", "-- 30 rows so far");
        await terminal.TypeAsync("q", "(30 rows)");
        await terminal.TypeAsync("HISTORY 1\r", "PAGING 30; SELECT");
        await terminal.TypeAsync("EXIT\r", "\n");
        Assert.Equal(0, await terminal.ExitAsync());
    }

    [Fact]
    public async Task Control_characters_are_escaped_on_a_terminal_and_kept_in_a_pipe()
    {
        const string Text = "<\e]0;x\a\u009b>";
        var made = await shared.Cluster.ShellAsync("-k", "shared", "--consistency", "ALL", "-e", $$"""
            CREATE TYPE titled ("{{Text}}" int);
            CREATE TABLE titles (k text PRIMARY KEY, u titled, "{{Text}}" int) WITH comment = '{{Text}}';
            INSERT INTO titles (k, u) VALUES ('{{Text}}', {"{{Text}}": 1});
            COPY titles (k) TO STDOUT; DESCRIBE TABLE titles
            """);
        Assert.StartsWith(Text, made.Output.TrimStart('"'), StringComparison.Ordinal);
        Assert.Contains($"comment = '{Text}'", made.Output, StringComparison.Ordinal);

        await using var terminal = await StartAsync(columns: 200);
        var shown = await terminal.TypeAsync(
            "USE shared; DESCRIBE TABLE titles; DESCRIBE TYPE titled; COPY titles TO STDOUT WITH HEADER = true; SELECT * FROM titles; "
                + "COPY titles TO '/dev/tty'; "
                + "EXPAND ON; SELECT * FROM titles; JSON ON; SELECT JSON * FROM titles; COPY titles (nothing) TO STDOUT;\r",
            "stopped at statement 11");

        Assert.Contains(@"comment = '<\x1b]0;x\x07\u009b>'", shown, StringComparison.Ordinal);
        Assert.All(["\e]", "\a", "\u009b", @"\x1b["], wrong => Assert.DoesNotContain(wrong, shown, StringComparison.Ordinal));
    }

    private async Task<Terminal> StartAsync(int columns)
    {
        Assert.SkipUnless(Terminal.IsAvailable, "needs 'script' of util-linux to make a terminal");
        var terminal = new Terminal(columns, _directory["history"], ["cql", "--contact", shared.Cluster.Cql(1).ToString()]);
        await terminal.ExpectAsync("cql> ");
        return terminal;
    }
}
