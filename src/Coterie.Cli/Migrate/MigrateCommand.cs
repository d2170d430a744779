using System.CommandLine;
using System.Globalization;
using System.Net;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Cli.Migrate.Links;
using Coterie.Cli.Migrate.Rows;
using Coterie.Clients.Cql;
using Coterie.Host.Start;
using Coterie.Tools.Copy;

namespace Coterie.Cli.Migrate;

/// <summary><c>coterie migrate</c>: copies schema and rows from a running Cassandra cluster to Coterie, using only CQL.</summary>
internal static class MigrateCommand
{
    private const int ParallelDefault = 4;
    private const int ParallelMax = 64;

    public static Command Create()
    {
        var from = new Option<string>("--from") { Description = "A node of the Cassandra cluster (3.0 or later)", HelpName = "HOST[:PORT]", Required = true };
        var user = new Option<string?>("--from-user") { Description = "A role of the Cassandra cluster that can read everything you want to copy", HelpName = "NAME" };
        var password = new Option<string?>("--from-password-file") { Description = "Its password: the first line of this file", HelpName = "FILE" };
        var to = new Option<string>("--to") { Description = "A node of the Coterie cluster", HelpName = "HOST[:PORT]", DefaultValueFactory = _ => "127.0.0.1" };
        var keyspaces = new Option<string[]>("--keyspace")
        {
            Description = "Only this keyspace; can be repeated",
            HelpName = "NAME",
            DefaultValueFactory = _ => [],
            AllowMultipleArgumentsPerToken = true,
        };
        var skipped = new Option<string[]>("--skip-table")
        {
            Description = "Leave this table behind; can be repeated. Any other table that cannot be copied makes the run fail",
            HelpName = "KEYSPACE.TABLE",
            DefaultValueFactory = _ => [],
            AllowMultipleArgumentsPerToken = true,
        };
        var replication = new Option<string[]>("--replication")
        {
            Description = "The replication factor of new keyspaces in a target data centre; required if the target has several data centres and they differ from the source's",
            HelpName = "DATACENTER:COPIES",
            DefaultValueFactory = _ => [],
            AllowMultipleArgumentsPerToken = true,
        };
        var rate = new Option<double?>("--rate") { Description = "Read at most this many rows per second from the source", HelpName = "ROWS" };
        var parallel = new Option<int>("--parallel") { Description = "How many token ranges to work on at once", HelpName = "COUNT", DefaultValueFactory = _ => ParallelDefault };
        var state = new Option<string>("--state")
        {
            Description = "The file that records progress. The next run resumes from it, or copies what has changed since. Keep it until the application has moved",
            HelpName = "FILE",
            DefaultValueFactory = _ => "coterie-migrate.state",
        };
        var hidden = new Option<HiddenTimeToLive?>("--hidden-ttl")
        {
            Description = "Whether data expires if the source does not show its TTL; a run says when this is needed",
            HelpName = "expire|keep",
        };
        var verify = new Option<bool>("--verify") { Description = "Copy nothing, only compare" };
        var command = new Command("migrate", "Copy the schema and rows of a running Cassandra cluster; repeat until the application has moved")
        {
            from, user, password, to, keyspaces, skipped, replication, rate, parallel, state, hidden, verify,
        };
        var target = new ServerOptions("to-");
        target.AddTo(command);
        command.SetAction((result, cancellationToken) => RunAsync(
            () => new MigrateSettings(
                result.GetValue(from)!, result.GetValue(user), result.GetValue(password), result.GetValue(to)!, result.GetValue(keyspaces)!,
                Factors(result.GetValue(replication)!), result.GetValue(rate), result.GetValue(parallel), result.GetValue(state)!, result.GetValue(verify))
            {
                SkippedTables = result.GetValue(skipped)!,
                HiddenTimeToLive = result.GetValue(hidden),
            },
            () => target.Read(result),
            cancellationToken));
        return command;
    }

    /// <exception cref="FormatException">A value is not of the form DATACENTER:COPIES.</exception>
    private static Dictionary<string, int> Factors(IEnumerable<string> texts)
    {
        var factors = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var text in texts)
        {
            var colon = text.LastIndexOf(':');
            factors[text[..Math.Max(0, colon)]] = colon > 0 && int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var copies) && copies > 0
                ? copies
                : throw new FormatException($"'{text}' is not of the form DATACENTER:COPIES");
        }

        return factors;
    }

    /// <exception cref="FormatException">Only one of the user and the password file was given.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    private static CqlCredentials? Credentials(MigrateSettings settings) => (settings.User, settings.PasswordFile) switch
    {
        (null, null) => null,
        ({ } user, { } file) => new CqlCredentials(user, File.ReadLines(file).FirstOrDefault() ?? ""),
        _ => throw new FormatException("--from-user and --from-password-file must be given together"),
    };

    private static async Task<int> RunAsync(Func<MigrateSettings> read, Func<Func<IPEndPoint, CqlServer>> target, CancellationToken cancellationToken)
    {
        using var signals = new StopSignals();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, signals.Token);
        try
        {
            var settings = read();
            if (settings.RowsPerSecond <= 0 || settings.Parallel is < 1 or > ParallelMax)
            {
                throw new FormatException($"--rate must be greater than 0, and --parallel from 1 to {ParallelMax}");
            }

            var time = TimeProvider.System;
            var links = new MigrationLinks(
                new CqlServer(await Contact.ResolveAsync(settings.From, DevPlan.CqlPort, stop.Token)) { Credentials = Credentials(settings) },
                target()(await Contact.ResolveAsync(settings.To, DevPlan.CqlPort, stop.Token)),
                new Retries(time),
                new RowRate(settings.RowsPerSecond, time));
            await links.ReachAsync(stop.Token);
            await using var migration = new Migration(settings, links, new MigrateOutput(Console.Out, !Console.IsOutputRedirected, time), time);
            return await migration.RunAsync(stop.Token) ? ExitCodes.Success : ExitCodes.Failure;
        }
        catch (OperationCanceledException)
        {
            return await FailAsync("stopped before it finished; run the same command to resume", ExitCodes.Failure);
        }
        catch (FormatException e)
        {
            return await FailAsync(e.Message, ExitCodes.Usage);
        }
        catch (CqlErrorException e)
        {
            return await FailAsync(e.Message, ExitCodes.Failure);
        }
        catch (InvalidDataException e)
        {
            return await FailAsync(e.Message, ExitCodes.Configuration);
        }
        catch (CredentialsNeededException)
        {
            return await FailAsync("a cluster requires a name and a password: give them with --from-user and --from-password-file, or with --to-user and --to-password-file", ExitCodes.Usage);
        }
        catch (IOException e)
        {
            return await FailAsync($"{e.Message}; run the same command to resume", ExitCodes.Unavailable);
        }
    }

    private static async Task<int> FailAsync(string message, int exitCode)
    {
        await Console.Error.WriteLineAsync($"coterie: {message}");
        return exitCode;
    }
}
