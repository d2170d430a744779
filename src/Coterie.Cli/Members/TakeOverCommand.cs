using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Members;

/// <summary>
/// <c>coterie take-over NODE...</c>: makes the remaining members continue without the named nodes, when so many metadata voters are
/// permanently lost that no node can join or be removed.
/// </summary>
internal static class TakeOverCommand
{
    public static Command Create()
    {
        var named = new Argument<string[]>("NODE") { Description = "All nodes that will not come back, each by id, name or address", Arity = ArgumentArity.OneOrMore };
        var yes = new Option<bool>("--yes") { Description = "Do not ask before giving up data that only these nodes may have" };
        var contact = new AdminContact();
        var command = new Command("take-over", "Continue without nodes that are gone for good, when too many are gone to remove them one by one") { named, yes };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result, (client, admin) => RunAsync(client, admin, result.GetValue(named)!, result.GetValue(yes), cancellationToken), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, string[] named, bool isConfirmed, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        var gone = named.Select(name => NamedNode.Find(status.Nodes, name)).ToList();
        if (gone.IndexOf(null) is >= 0 and var unknown)
        {
            return await Removal.RefuseAsync(NamedNode.Unknown(status.Nodes, named[unknown]), ExitCodes.Failure);
        }

        var ids = gone.Select(static node => node!.Id).Distinct().ToList();
        try
        {
            var asked = await AskAsync(client, contact, new TakeOverRequest(ids), cancellationToken);
            Console.WriteLine(
                $"The other {status.Nodes.Count - ids.Count} of {status.Nodes.Count} nodes will continue without "
                    + $"{string.Join(", ", gone.Select(static node => NamedNode.Describe(node!)))}.");
            Console.WriteLine("These nodes will be removed for good: make sure they are off. Data that only they may have will be lost:");
            Console.WriteLine("- writes that no other replica has acknowledged, hints that they kept for other nodes, and schema changes that no other node has received");
            foreach (var table in asked.LostTables)
            {
                Console.WriteLine($"- rows of {table}: some have no copy on any other node");
            }

            if (await Removal.ConfirmAsync(isConfirmed, "Continue without them?") is { } exitCode)
            {
                return exitCode;
            }

            await AskAsync(client, contact, new TakeOverRequest(ids, Confirmed: true), cancellationToken);
            Console.WriteLine("The other nodes have taken over and are rebuilding the missing copies; 'coterie status' shows the progress");
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            return await Removal.RefuseAsync(refusal.Reason, ExitCodes.Failure);
        }
    }

    private static Task<TakeOverAnswer> AskAsync(AdminClient client, IPEndPoint contact, TakeOverRequest request, CancellationToken cancellationToken) =>
        client.PostAsync(contact, "/take-over", request, RepairJson.Default.TakeOverRequest, RepairJson.Default.TakeOverAnswer, cancellationToken);
}
