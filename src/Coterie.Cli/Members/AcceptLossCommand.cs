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
        var warnings = new Option<bool>("--only-warnings") { Description = "Dismiss the warnings about writes, and give up no lost rows" };
        var contact = new AdminContact();
        var command = new Command("accept-loss", "Go on without the rows or writes that status reports as lost") { yes, warnings };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => RunAsync(client, admin, result.GetValue(yes), result.GetValue(warnings), cancellationToken),
            cancellationToken,
            MaxWait));
        return command;
    }

    private static async Task<int> RunAsync(
        AdminClient client, IPEndPoint contact, bool isConfirmed, bool onlyWarnings, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        if (status.Losses?.Where(IsMeant).ToList() is not [_, ..] losses)
        {
            Console.WriteLine("There is nothing to accept: no such loss is recorded. That needs most nodes, and can take a minute");
            return ExitCodes.Success;
        }

        Console.WriteLine("These will be given up:");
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
            if (remaining.Losses.Any(IsMeant))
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

        bool IsMeant(LossReport loss) => !onlyWarnings || !loss.HasNoCopy;
    }
}
