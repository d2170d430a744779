using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Access;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Roles;

/// <summary><c>coterie role</c>: creates the first role or resets a lost password, on a node's machine. All else is done in CQL.</summary>
internal static class RoleCommand
{
    public static Command Create() => new("role", "Create a cluster's first role or reset a lost password; run it on a node's machine")
    {
        CreateOne("create", "Create a role that can log in. A cluster's first role is a superuser", isNew: true),
        CreateOne("password", "Reset a role's password", isNew: false),
    };

    private static Command CreateOne(string verb, string description, bool isNew)
    {
        var name = new Argument<string>("NAME") { Description = "The role's name" };
        var data = new Option<string>("--data")
        {
            Description = "The data directory of a node running on this machine",
            HelpName = "DIR",
            DefaultValueFactory = _ => Path.Combine(".coterie", "dev", "node1"),
        };
        var file = new Option<string?>("--password-file") { Description = "Read the password from the first line of this file instead of prompting for it", HelpName = "FILE" };
        var superuser = new Option<bool>("--superuser") { Description = "Allow the role to do everything" };
        var command = new Command(verb, description) { name, data, file, superuser };
        command.SetAction((result, cancellationToken) => RunAsync(
            new SetRoleRequest(null, result.GetValue(name), null, isNew, result.GetValue(superuser)), result.GetValue(data)!, result.GetValue(file), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(SetRoleRequest request, string data, string? passwordFile, CancellationToken cancellationToken)
    {
        try
        {
            var node = OperatorFile.Read(data);
            var password = PasswordInput.Read(passwordFile, isNew: true);
            using var client = new AdminClient(AdminContact.MaxWait);
            var answer = await client.PostAsync(
                IPEndPoint.Parse(node.Admin),
                "/role",
                request with { Secret = node.Secret, Password = password },
                RepairJson.Default.SetRoleRequest,
                RepairJson.Default.SetRoleAnswer,
                cancellationToken);
            Console.WriteLine($"{request.Name} can log in with this password{(answer.Superuser ? ", and is a superuser" : "")}.");
            if (answer.Warning is { } warning)
            {
                Console.Error.WriteLine($"coterie: {warning}");
            }

            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal)
        {
            Console.Error.WriteLine($"coterie: {refusal.Reason}");
            return ExitCodes.Failure;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"coterie: {e.Message}");
            return ExitCodes.Unavailable;
        }
    }
}
