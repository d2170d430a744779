using System.CommandLine;
using System.Globalization;
using Coterie.Cli.Status;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Roles;

/// <summary><c>coterie access-key</c>: manages DynamoDB API signing keys, and the file that encrypts their secrets.</summary>
internal static class AccessKeyCommand
{
    public static Command Create() => new("access-key", "Create, list and revoke the keys that sign requests of DynamoDB's API")
    {
        CreateSubcommand(
            "create", "Create a key for a role and show its secret, this once",
            new Argument<string?>("ROLE") { Description = "The role whose permissions it has", Arity = ArgumentArity.ExactlyOne },
            CreateAsync),
        CreateSubcommand("list", "List keys, without their secrets", new Argument<string?>("ROLE") { Description = "Only this role's keys", Arity = ArgumentArity.ZeroOrOne }, ListAsync),
        CreateSubcommand("revoke", "Revoke a key for good", new Argument<string?>("ID") { Description = "The key's id", Arity = ArgumentArity.ExactlyOne }, RevokeAsync),
        CreateKeyFile(),
    };

    private static Command CreateSubcommand(string verb, string description, Argument<string?> argument, Func<AccessKeyClient, string?, Task> run)
    {
        var contact = new AdminContact();
        var data = new Option<string>("--data")
        {
            Description = "Instead of --contact and --user: the data directory of a node running on this machine",
            HelpName = "DIR",
            DefaultValueFactory = _ => Path.Combine(".coterie", "dev", "node1"),
        };
        var command = new Command(verb, description) { argument, data };
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(data) is { Implicit: false } && contact.IsGiven(result))
            {
                result.AddError("--data cannot be used with --contact or --user");
            }
        });
        command.SetAction((result, cancellationToken) => contact.IsGiven(result.CommandResult)
            ? contact.RunAsync(result, (client, admin) => AskAsync(new AccessKeyClient(client, admin, null, cancellationToken), result), cancellationToken)
            : AskHereAsync(result, cancellationToken));
        return command;

        async Task<int> AskHereAsync(ParseResult result, CancellationToken cancellationToken)
        {
            try
            {
                using var client = new AdminClient(AdminContact.MaxWait);
                return await AskAsync(AccessKeyClient.Of(result.GetValue(data)!, client, cancellationToken), result);
            }
            catch (IOException e)
            {
                await WarnAsync(e.Message);
                await WarnAsync("name a node's data directory with --data DIR, or log in with --user NAME");
                return ExitCodes.Unavailable;
            }
        }

        async Task<int> AskAsync(AccessKeyClient service, ParseResult result)
        {
            try
            {
                await run(service, result.GetValue(argument));
                return ExitCodes.Success;
            }
            catch (AdminRefusedException refusal)
            {
                await WarnAsync(refusal.Reason);
                return ExitCodes.Failure;
            }
        }
    }

    /// <summary>Creates a key. Only the two environment variables go to standard output, so it can be redirected to an env file.</summary>
    private static async Task CreateAsync(AccessKeyClient service, string? role)
    {
        var key = await service.CreateAsync(role!);
        Array.ForEach(AccessKeyClient.Variables(key), Console.WriteLine);
        await WarnAsync("keep the secret now: it is not shown again");
        await WarnAsync(key.Warning);
    }

    private static async Task ListAsync(AccessKeyClient service, string? role)
    {
        var keys = (await service.ListAsync(role)).Keys;
        if (keys.Count == 0)
        {
            Console.WriteLine("There are no access keys.");
        }

        foreach (var key in keys)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{key.Id}  {key.CreatedAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC  {key.Role}{(key.Problem is null ? "" : $"  ({key.Problem})")}"));
        }
    }

    private static async Task RevokeAsync(AccessKeyClient service, string? id)
    {
        var revoked = await service.RevokeAsync(id!);
        Console.WriteLine($"The key {id} of {revoked.Role} is revoked.");
        await WarnAsync(revoked.Warning);
    }

    private static Command CreateKeyFile()
    {
        var file = new Argument<string>("FILE") { Description = "Where to write it; an existing file is never replaced" };
        var command = new Command("key-file", $"Make the file that seals the secrets of a cluster's keys, for {KeyFile.Setting}") { file };
        command.SetAction(result =>
        {
            try
            {
                KeyFile.Create(result.GetValue(file)!);
                Console.WriteLine($"Wrote {result.GetValue(file)}. Give every node a copy, outside its data directory, and name it in {KeyFile.Setting}.");
                return ExitCodes.Success;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Console.Error.WriteLine($"coterie: {e.Message}");
                return ExitCodes.Failure;
            }
        });
        return command;
    }

    private static Task WarnAsync(string? text) => text is null ? Task.CompletedTask : Console.Error.WriteLineAsync($"coterie: {text}");
}
