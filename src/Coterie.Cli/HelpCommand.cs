using System.CommandLine;
using Coterie.Host.Start;

namespace Coterie.Cli;

/// <summary><c>coterie help [COMMAND...]</c>: the same as <c>--help</c> after that command.</summary>
internal static class HelpCommand
{
    public static Command Create()
    {
        var names = new Argument<string[]>("COMMAND") { Description = "Such as cql, or cert node", Arity = ArgumentArity.ZeroOrMore };
        var help = new Command("help", "Show the commands, or the options of one") { names };
        help.SetAction(result =>
        {
            var (root, path) = (result.RootCommandResult.Command, result.GetValue(names) ?? []);
            var named = path.Aggregate((Command?)root, static (outer, name) => outer?.Subcommands.FirstOrDefault(one => one.Name == name));
            if (named is null)
            {
                result.InvocationConfiguration.Error.WriteLine(
                    $"coterie: there is no command '{string.Join(' ', path)}'; 'coterie help' lists the commands");
                return ExitCodes.Usage;
            }

            return root.Parse([.. path, "--help"]).Invoke(result.InvocationConfiguration);
        });
        return help;
    }
}
