using System.Diagnostics;
using System.Globalization;

namespace Coterie.Bench;

/// <summary>Debian's PostgreSQL as a primary and two standbys. A commit waits until the primary and one standby have synced it.</summary>
internal sealed class PostgresCluster : IAsyncDisposable
{
    private const string Versions = "/usr/lib/postgresql";
    private const string Port = "15432";

    private readonly string _programs = Directory.Exists(Versions)
        ? Path.Combine(Directory.GetDirectories(Versions).Max(StringComparer.Ordinal)!, "bin")
        : throw new InvalidOperationException("Install Debian's package postgresql");

    private readonly string _directory = Path.Combine(Path.GetTempPath(), $"coterie-postgres-{Guid.NewGuid():N}");
    private readonly List<int> _postmasters = [];

    /// <summary>Statements are prepared, as Coterie's client does. Npgsql's default is to have each one planned again.</summary>
    public string ConnectionString { get; } = $"Host={AddressOf(0)};Port={Port};Username=postgres;Max Auto Prepare=50";

    private static string[] ToPrimary => ["-h", AddressOf(0), "-p", Port, "-U", "postgres"];

    public async Task StartAsync()
    {
        await RunAsync("initdb", "-D", DataOf(0), "-U", "postgres", "--auth=trust", "--no-locale", "--encoding=UTF8", "--no-sync");
        await File.AppendAllLinesAsync(
            Path.Combine(DataOf(0), "postgresql.conf"),
            [$"port = {Port}", "unix_socket_directories = ''", "synchronous_standby_names = 'ANY 1 (*)'"]);
        await StartServerAsync(0);
        for (var standby = 1; standby <= 2; standby++)
        {
            await RunAsync("pg_basebackup", [.. ToPrimary, "-D", DataOf(standby), "--write-recovery-conf", "--checkpoint=fast"]);
            await StartServerAsync(standby);
        }

        string[] count = [.. ToPrimary, "-XAtc", "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"];
        await Polling.UntilAsync("both standbys follow", TimeSpan.FromMilliseconds(100), async () => await RunAsync("psql", count) == "2");
        Console.WriteLine(await RunAsync("postgres", "--version"));
    }

    /// <summary>The CPU time of the postmasters and their children, including those that have ended.</summary>
    public double CpuSeconds()
    {
        var ticks = 0L;
        foreach (var process in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(process), out var id) && StatusOf(process) is [_, var parent, ..] fields
                && (_postmasters.Contains(id) || _postmasters.Contains(Number(parent))))
            {
                ticks += fields[11..15].Sum(Number);
            }
        }

        return ticks / 100.0;
    }

    public async ValueTask DisposeAsync()
    {
        for (var server = 0; server < _postmasters.Count; server++)
        {
            await RunAsync("pg_ctl", "stop", "-D", DataOf(server), "--mode=immediate");
        }

        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private static string AddressOf(int server) => $"127.0.71.{server + 1}";

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>The fields of a process's <c>stat</c> after its name; none if it has ended.</summary>
    private static string[] StatusOf(string process)
    {
        try
        {
            return File.ReadAllText($"{process}/stat").Split(") ")[^1].Split(' ');
        }
        catch (IOException)
        {
            return [];
        }
    }

    private string DataOf(int server) => Path.Combine(_directory, $"server{server}");

    private async Task StartServerAsync(int server)
    {
        await RunAsync("pg_ctl", "start", "-D", DataOf(server), "-l", $"{DataOf(server)}.log", "-o", $"-h {AddressOf(server)}");
        _postmasters.Add(Number(File.ReadLines(Path.Combine(DataOf(server), "postmaster.pid")).First()));
    }

    private async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(Path.Combine(_programs, program), arguments)
        {
            // PostgreSQL does not run as root.
            UserName = Environment.IsPrivilegedProcess ? "postgres" : "",
            WorkingDirectory = "/",
            RedirectStandardOutput = true,
        })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output.Trim() : throw new InvalidOperationException($"{program} failed: {output}");
    }
}
