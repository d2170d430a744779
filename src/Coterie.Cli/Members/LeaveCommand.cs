using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary><c>coterie leave</c>: the contact node hands its data to the others and exits. <c>--cancel</c> cancels the departure.</summary>
internal static class LeaveCommand
{
    private const string Gone = "A node that has left stays out; it can rejoin with an empty data directory";

    public static Command Create()
    {
        var contact = new AdminContact { IsAboutContact = static _ => true };
        var cancel = new Option<string?>("--cancel")
        {
            Description = "Cancel the departure, so that the node stays. For a node other than the contact node (it may be down), give its id or one of its addresses",
            HelpName = "NODE",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var noWait = Departure.CreateNoWait();
        var command = new Command("leave", "Take the contact node out of its cluster: it hands its data to the other nodes, then exits") { cancel, noWait };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => AnswerAsync(() => result.GetResult(cancel) is null
                ? LeaveAsync(client, admin, !result.GetValue(noWait), cancellationToken)
                : StayAsync(client, admin, result.GetValue(cancel), cancellationToken)),
            cancellationToken));
        return command;
    }

    private static async Task<int> AnswerAsync(Func<Task<int>> run)
    {
        try
        {
            return await run();
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            await Console.Error.WriteLineAsync($"coterie: {refusal.Reason}");
            return ExitCodes.Failure;
        }
    }

    private static async Task<int> LeaveAsync(AdminClient client, IPEndPoint contact, bool waits, CancellationToken cancellationToken)
    {
        var status = await client.TryGetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        var isShared = status?.Nodes.FirstOrDefault(node => node.Id == status.Node) is { } own && Machines.Of(status.Nodes, own).Count > 1;

        // The first node's data directory holds those of its neighbours.
        var next = isShared ? "Keep its data directory if it holds those of other nodes" : "Its data directory can be removed";
        var answer = await AskAsync(client, contact, new LeaveRequest(), cancellationToken);
        return await new Departure(client, contact, answer.Node).RunAsync(
            waits, "The node is leaving", $"The node has left, and its process is exiting. {next}", cancellationToken);
    }

    /// <param name="named">The id or address of the node whose departure to cancel, or null for the contact node.</param>
    private static async Task<int> StayAsync(AdminClient client, IPEndPoint contact, string? named, CancellationToken cancellationToken)
    {
        string? id = null;
        if (named is not null)
        {
            var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
            if (NamedNode.Find(status.Nodes, named) is not { } node)
            {
                Console.Error.WriteLine($"coterie: {NamedNode.Unknown(status.Nodes, named)}. {Gone}");
                return ExitCodes.Failure;
            }

            id = node.Id;
        }

        try
        {
            var answer = await AskAsync(client, contact, new LeaveRequest(Cancel: true, id), cancellationToken);
            Console.WriteLine(answer.Changed ? "The node is staying, and gets its share back once ranges stop moving" : "The node is not leaving: there is nothing to cancel");
            return ExitCodes.Success;
        }
        catch (IOException) when (named is null)
        {
            Console.Error.WriteLine($"coterie: {Gone}");
            throw;
        }
    }

    private static Task<LeaveAnswer> AskAsync(AdminClient client, IPEndPoint contact, LeaveRequest request, CancellationToken cancellationToken) =>
        client.PostAsync(contact, "/leave", request, RepairJson.Default.LeaveRequest, RepairJson.Default.LeaveAnswer, cancellationToken);
}
