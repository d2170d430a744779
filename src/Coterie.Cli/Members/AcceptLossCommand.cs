using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary>
/// <c>coterie accept-loss</c>: lets the ranges that have lost all their copies go on empty, and dismisses the warning about tables that may
/// lack writes.
/// </summary>
internal static class AcceptLossCommand
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask before giving up the rows and writes that it lists" };
        var contact = new AdminContact();
        var command = new Command("accept-loss", "Go on without the rows or writes that status reports as lost") { yes };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => RunAsync(client, admin, result.GetValue(yes), cancellationToken), cancellationToken, MaxWait));
        return command;
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, bool isConfirmed, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        if (status.Losses is not [_, ..] losses)
        {
            Console.WriteLine("There is nothing to accept: no loss is recorded");
            return ExitCodes.Success;
        }

        Console.WriteLine("These will be given up. A disk that turns up afterwards counts as an old one:");
        foreach (var loss in losses)
        {
            var nodes = loss.Nodes.Select(id => status.Nodes.FirstOrDefault(node => node.Id == id)?.Label ?? "a former member");
            var what = loss.HasNoCopy ? "the rows of" : "any writes to";
            var where = string.Join(", ", nodes.Order(StringComparer.Ordinal));
            Console.WriteLine($"- {what} {string.Join(", ", loss.Tables)} that were only on {where}");
        }

        if (await Removal.ConfirmAsync(isConfirmed, "Continue without them?", "nothing was given up") is { } exitCode)
        {
            return exitCode;
        }

        try
        {
            var json = LossesJson.Default.LossList;
            var remaining = await client.PostAsync(contact, AcceptLossesJob.Path, new LossList(losses), json, json, cancellationToken);
            if (remaining.Losses.Count > 0)
            {
                return await Removal.RefuseAsync("further losses were found meanwhile. Repeat the command to see them", ExitCodes.Failure);
            }

            Console.WriteLine("The loss is accepted. Restore what these tables lack from a backup");
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            return await Removal.RefuseAsync(refusal.Reason, ExitCodes.Failure);
        }
    }
}
