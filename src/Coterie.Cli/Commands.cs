using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using Coterie.Cli.Backups;
using Coterie.Cli.Bench;
using Coterie.Cli.Certificates;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Cli.Exports;
using Coterie.Cli.Feeds;
using Coterie.Cli.Formats;
using Coterie.Cli.Lab;
using Coterie.Cli.Members;
using Coterie.Cli.Migrate;
using Coterie.Cli.Quorum;
using Coterie.Cli.Repair;
using Coterie.Cli.Roles;
using Coterie.Cli.Snapshots;
using Coterie.Cli.Start;
using Coterie.Cli.Status;
using Coterie.Cli.Undrop;
using Coterie.Host.Start;

namespace Coterie.Cli;

/// <summary>Parses the command line and runs its command. Every usage error ends with <see cref="ExitCodes.Usage"/>.</summary>
internal static class Commands
{
    public static RootCommand Create() => new("Coterie: a leaderless database that speaks CQL")
    {
        DevCommand.Create(),
        StartCommand.Create(),
        StartCommand.CreateReplace(),
        StartCommand.CreateCheck(),
        ZoneCommand.Create(),
        StatusCommand.Create(),
        RingCommand.Create(),
        LeaveCommand.Create(),
        ShrinkCommand.Create(),
        RemoveCommand.Create(),
        TakeOverCommand.Create(),
        AcceptLossCommand.Create(),
        RepairCommand.Create(),
        ResetFloorsCommand.Create(),
        CompactCommand.Create(),
        SnapshotCommand.Create(),
        DeclareRollbackCommand.Create(),
        UndropCommand.Create(),
        BackupCommand.Create(),
        RestoreCommand.Create(),
        TransferCommands.CreateImport(),
        TransferCommands.CreateExport(),
        FormatCommand.Create(),
        QuorumCommand.Create(),
        CqlCommand.Create(),
        FeedCommand.Create(),
        RoleCommand.Create(),
        AccessKeyCommand.Create(),
        CertCommand.Create(),
        MigrateCommand.Create(),
        BenchCommand.Create(),
        LabCommand.Create(),
        LimitCommands.CreateNode(),
        LimitCommands.CreateEcho(),
        HelpCommand.Create(),
    };

    /// <param name="output">Receives help.</param>
    /// <param name="error">Receives usage errors.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, TextWriter output, TextWriter error)
    {
        // Long-running commands handle Ctrl-C and SIGTERM themselves, so that they can drain.
        var configuration = new InvocationConfiguration { ProcessTerminationTimeout = null, Output = output, Error = error };
        var parsed = Create().Parse(arguments);
        if (parsed.Action is not ParseErrorAction refusal)
        {
            var exitCode = await parsed.InvokeAsync(configuration);
            if (parsed.Action is { } action && parsed.RootCommandResult.Command.Options.OfType<VersionOption>().Single().Action == action)
            {
                // On a line of its own, because scripts read the first.
                await output.WriteLineAsync($"{RuntimeInformation.FrameworkDescription} ({RuntimeInformation.RuntimeIdentifier})");
            }

            return exitCode;
        }

        // The whole help would push the error off the screen, so it is shown only if a command is missing.
        refusal.ShowHelp = parsed.CommandResult.Command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0;
        configuration.Output = error;
        await parsed.InvokeAsync(configuration);
        if (!refusal.ShowHelp)
        {
            var names = parsed.Tokens.Where(static token => token.Type == TokenType.Command).Select(static token => $" {token.Value}");
            await error.WriteLineAsync($"See 'coterie help{string.Concat(names)}'.");
        }

        return ExitCodes.Usage;
    }
}
