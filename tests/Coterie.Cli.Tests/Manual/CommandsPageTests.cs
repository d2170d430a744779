using System.CommandLine;
using System.Text.RegularExpressions;

namespace Coterie.Cli.Tests.Manual;

/// <summary>Checks the page of commands against the program.</summary>
public sealed partial class CommandsPageTests
{
    /// <summary>The commands that accept any configuration setting as an option.</summary>
    private static readonly string[] TakeSettings = ["start", "replace", "check-config"];

    private static readonly RootCommand Root = Commands.Create();

    /// <summary>The words of each command line on the page, without the program's name.</summary>
    private static readonly string[][] Lines =
    [
        .. CommandLine().Matches(File.ReadAllText(RepositoryFiles.PathOf("docs/commands.md")))
            .Select(static match => match.Groups[1].Value.Split(' ')),
    ];

    [Fact]
    public void Every_command_is_on_the_page() => Assert.Empty(
        Root.Subcommands.Where(static command => !command.Hidden).Select(static command => command.Name)
            .Except(Lines.Select(static words => words[0])));

    [Fact]
    public void Every_command_and_option_on_the_page_exists()
    {
        foreach (var words in Lines)
        {
            var command = Assert.Single(Root.Subcommands, command => command.Name == words[0]);
            var options = command.Subcommands.Append(command).SelectMany(static one => one.Options).Select(static option => option.Name);
            var used = words.Where(static word => word.StartsWith("--", StringComparison.Ordinal));
            Assert.DoesNotContain(used.Except(options), option => !TakeSettings.Contains(command.Name) || !char.IsUpper(option[2]));
        }
    }

    [GeneratedRegex("`(?:\\./)?coterie ([^`]+)`")]
    private static partial Regex CommandLine();
}
