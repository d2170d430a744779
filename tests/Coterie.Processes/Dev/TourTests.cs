using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Coterie.Processes.Fixtures;

namespace Coterie.Processes.Dev;

/// <summary>
/// Runs the commands of the tour in README.md. Only the addresses differ, so that it can run next to a user's own cluster. <c>./test.sh
/// --long Packages.clone</c> runs the tour verbatim, in a fresh clone with its own network.
/// </summary>
[Quick]
public sealed partial class TourTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string[] _commands = [.. Command().Matches(File.ReadAllText(Path.Combine(Repository.Root, "README.md"))).Select(static match => match.Groups[1].Value)];
    private readonly IPAddress _first = Addresses.First();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Three_nodes_start_and_one_dies_and_comes_back_as_the_README_says()
    {
        Assert.Equal(8, _commands.Length);
        File.CreateSymbolicLink(_directory["coterie"], CoterieCommand.Path);
        await using var dev = new CoterieProcess(Shell($"exec {Moved(_commands[0])} --address {_first} --exit-with-parent"));
        await dev.LineAsync("ready in ");
        await dev.LineAsync($"console: http://{_first}:9080");

        await RunAsync(1);
        await RunAsync(2);
        Assert.Matches(@"(?s)\|  1 \| tea    \|.*\|  2 \| coffee \|.*\(2 rows\)", await RunAsync(3));
        await Until.TrueAsync("both others see it down", async () =>
            (await CoterieCommand.RunAsync("status", "--contact", $"{_first}"))
            .Output.Contains("| no answer | down ", StringComparison.Ordinal));
        Assert.StartsWith("Unavailable: Cannot achieve consistency level ALL: 3 replicas are required, 2 are alive", await RunAsync(4, exitCode: 1), StringComparison.Ordinal);

        await using var node2 = new CoterieProcess(Shell($"exec {_commands[5].TrimEnd('&')} --exit-with-parent"));
        await node2.LineAsync(" Up: ");

        // The README polls with curl, which may not be installed.
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var readiness = Moved(_commands[6]).Split(' ', ';').Single(static word => word.StartsWith("http", StringComparison.Ordinal));
        await Until.TrueAsync("it is ready", async () => (await http.GetAsync(readiness)).IsSuccessStatusCode);
        Assert.Contains("coffee", await RunAsync(7), StringComparison.Ordinal);

        dev.Signal(PosixSignalNumber.Interrupt);
        Assert.Equal(0, await dev.ExitAsync());
    }

    /// <summary>Matches a command from its prompt to the end of the line. A quoted string may continue on the following lines.</summary>
    [GeneratedRegex("""^    \$ ((?:[^"\n]|"[^"]*")+)""", RegexOptions.Multiline)]
    private static partial Regex Command();

    private async Task<string> RunAsync(int command, int exitCode = 0)
    {
        await using var shell = new CoterieProcess(Shell(Moved(_commands[command])));
        Assert.True(await shell.ExitAsync() == exitCode, $"{_commands[command]}\n{string.Join('\n', shell.Lines)}");
        return string.Join('\n', shell.Lines);
    }

    private string Moved(string command) => command.Contains("127.0.0.2", StringComparison.Ordinal)
        ? command.Replace("127.0.0.2", $"{Addresses.Following(_first, 1)}", StringComparison.Ordinal)
        : command.Replace("coterie cql", $"coterie cql --contact {_first}", StringComparison.Ordinal);

    private ProcessStartInfo Shell(string command)
    {
        var start = CoterieCommand.StartInfo("bash", ["-c", command]);
        start.WorkingDirectory = _directory.Path;
        return start;
    }
}
