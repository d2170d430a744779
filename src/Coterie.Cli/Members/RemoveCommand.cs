using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary><c>coterie remove NODE</c>: removes a permanently dead node. The other nodes rebuild its replicas.</summary>
internal static class RemoveCommand
{
    public static Command Create()
    {
        var named = new Argument<string>("NODE") { Description = "The id or name of the node, or one of its addresses" };
        var yes = new Option<bool>("--yes") { Description = "Do not ask before giving up data that only this node may have" };
        var noWait = Departure.CreateNoWait();
        var contact = new AdminContact();
        var command = new Command("remove", "Remove a dead node that will not come back; the other nodes rebuild its copies") { named, yes, noWait };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => RunAsync(client, admin, result.GetValue(named)!, result.GetValue(yes), !result.GetValue(noWait), cancellationToken), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, string named, bool isConfirmed, bool waits, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        if (NamedNode.Find(status.Nodes, named) is not { } gone)
        {
            return await Removal.RefuseAsync(NamedNode.Unknown(status.Nodes, named), ExitCodes.Failure);
        }

        try
        {
            var asked = await AskAsync(client, contact, gone, isConfirmed: false, cancellationToken);
            Console.WriteLine($"{NamedNode.Describe(gone)} will be removed for good. Data that only it may have will be lost:");
            var views = await NodeView.AllAsync(client, contact, status, cancellationToken);
            foreach (var line in RemovalLosses.Describe(asked, views.Where(view => view.Node.Id != gone.Id)))
            {
                Console.WriteLine($"- {line}");
            }

            if (await Removal.ConfirmAsync(isConfirmed, "Remove it?") is { } exitCode)
            {
                return exitCode;
            }

            await AskAsync(client, contact, gone, isConfirmed: true, cancellationToken);
            return await new Departure(client, contact, gone.Id).RunAsync(waits, "The node is being removed", "The node has been removed, and other nodes now hold its copies", cancellationToken);
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            return await Removal.RefuseAsync(refusal.Reason, ExitCodes.Failure);
        }
    }

    private static Task<RemoveNodeAnswer> AskAsync(AdminClient client, IPEndPoint contact, PeerReport gone, bool isConfirmed, CancellationToken cancellationToken) => client.PostAsync(
        contact, "/remove", new RemoveNodeRequest(gone.Id, isConfirmed), RepairJson.Default.RemoveNodeRequest, RepairJson.Default.RemoveNodeAnswer, cancellationToken);
}
