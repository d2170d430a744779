using System.CommandLine;
using Coterie.Host.Start;

namespace Coterie.Cli.Tests;

/// <summary>No command line here is valid except for help, so no command runs.</summary>
public sealed class CommandsTests
{
    [Theory]
    [InlineData("help", "--help", "undrop")]
    [InlineData("help cql", "cql --help", "--keyspace")]
    [InlineData("help cert node", "cert node --help", "HOST")]
    public async Task Help_is_a_command_too(string command, string option, string word)
    {
        var help = await RunAsync(command);
        Assert.Equal((0, (await RunAsync(option)).Output, ""), help);
        Assert.Contains(word, help.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "Commands:")]
    [InlineData("cert", "Commands:")]
    [InlineData("statsu", "status")]
    [InlineData("help nothing", "there is no command 'nothing'")]
    [InlineData("status --nonsense", "See 'coterie help status'.")]
    [InlineData("cert user", "See 'coterie help cert user'.")]
    [InlineData("cert user ann --days 0", "at least 1")]
    [InlineData("cql -k", "-k")]
    [InlineData("cql -k a;b", "not the name of a keyspace")]
    [InlineData("cql -e a -f b", "cannot be used together")]
    [InlineData("feed", "See 'coterie help feed'.")]
    [InlineData("feed orders", "not of the form KEYSPACE.TABLE")]
    [InlineData("repair shop.cart more", "KEYSPACE.TABLE")]
    [InlineData("repair shop.", "KEYSPACE.TABLE")]
    [InlineData("backup --to a --keep 0", "at least 1")]
    [InlineData("backup --to a --keep many", "many")]
    public async Task A_usage_error_says_what_is_wrong_on_standard_error(string line, string reason)
    {
        var (exitCode, output, error) = await RunAsync(line);
        Assert.Equal((ExitCodes.Usage, ""), (exitCode, output));
        Assert.Contains(reason, error, StringComparison.Ordinal);
    }

    /// <summary>A validator that reads an invalid option throws, which would end the process with a stack trace.</summary>
    [Fact]
    public async Task Every_option_without_its_value_or_given_twice_is_a_usage_error()
    {
        var lines = Lines(Commands.Create(), "").ToList();
        Assert.Contains("lab failover --rounds", lines);
        var failures = new List<string>();
        foreach (var line in lines)
        {
            try
            {
                Assert.NotEmpty(Commands.Create().Parse(line).Errors);
                Assert.Equal(ExitCodes.Usage, (await RunAsync(line)).ExitCode);
            }
            catch (Exception e)
            {
                failures.Add($"{line}: {e.Message}");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));

        static IEnumerable<string> Lines(Command command, string path) => command.Options
            .Where(static option => option.Arity is { MinimumNumberOfValues: 1, MaximumNumberOfValues: 1 })
            .SelectMany(option => new[] { $"{path}{option.Name}", $"{path}{option.Name} 1 {option.Name} 1" })
            .Concat(command.Subcommands.SelectMany(inner => Lines(inner, $"{path}{inner.Name} ")));
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(string line)
    {
        await using StringWriter output = new(), error = new();
        return (await Commands.RunAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), output, error),
            output.ToString(), error.ToString());
    }
}
