using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Start;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Members;

/// <summary>
/// <c>coterie take-over [NODE...]</c>: makes the cluster continue from its surviving copies, when most voters of the metadata or of a Raft
/// group are gone or have lost their disks.
/// </summary>
internal static class TakeOverCommand
{
    /// <summary>Longer than the contact node tries.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    public static Command Create()
    {
        var named = new Argument<string[]>("NODE")
        {
            Description = "All nodes that will not come back, each by id, name or address. Leave out those that run with an empty disk",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var yes = new Option<bool>("--yes") { Description = "Do not ask before giving up data that only the lost disks may have" };
        var datacenter = new Option<string?>("--datacenter")
        {
            Description = "Give up this data centre: remove all its nodes, and its copies from every keyspace",
            HelpName = "NAME",
        };
        var contact = new AdminContact();
        var command = new Command("take-over", "Continue from the surviving copies after most nodes or disks are lost")
        {
            named, datacenter, yes,
        };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) =>
                RunAsync(client, admin, result.GetValue(named) ?? [], result.GetValue(datacenter), result.GetValue(yes), cancellationToken),
            cancellationToken,
            MaxWait));
        return command;
    }

    private static async Task<int> RunAsync(
        AdminClient client, IPEndPoint contact, string[] named, string? datacenter, bool isConfirmed, CancellationToken cancellationToken)
    {
        var began = DateTimeOffset.UtcNow;
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        if (Array.Find(named, name => NamedNode.Find(status.Nodes, name) is null) is { } unknown)
        {
            return await Removal.RefuseAsync(NamedNode.Unknown(status.Nodes, unknown), ExitCodes.Failure);
        }

        var lost = status.Nodes.Where(node => node.Datacenter == datacenter).ToList();
        if (datacenter is not null && lost.Count == 0)
        {
            return await Removal.RefuseAsync($"the cluster has no node in data centre {datacenter}", ExitCodes.Usage);
        }

        var gone = named.Select(name => NamedNode.Find(status.Nodes, name)!).Union(lost).ToList();
        var request = new RecoverRequest(gone.ConvertAll(static node => node.Id)) { Datacenter = datacenter };
        try
        {
            var restartsGroups = await RestartsGroupsAsync(client, contact, cancellationToken);
            if (!restartsGroups && gone.Count == 0)
            {
                return await Removal.RefuseAsync(
                    $"name the nodes that are gone: a takeover without names needs format level {RestartGroups.Level}",
                    ExitCodes.Usage);
            }

            var asked = await AskAsync(client, contact, request, restartsGroups, cancellationToken);
            if (restartsGroups && datacenter is null && asked is { Groups: 0, Unfenced.Count: 0 }
                && gone.TrueForAll(static node => node.Removed))
            {
                Console.WriteLine("There is nothing to take over: the metadata and every Raft group have a majority");
                asked.LostTables.ToList().ForEach(static table => Console.WriteLine($"Rows of {table} may have had no copy left"));
                return ExitCodes.Success;
            }

            Console.WriteLine(string.Join(Environment.NewLine, TakeOverLosses.Of(asked, status.Nodes, gone, datacenter)));
            var survivors = await Task.WhenAll(
                from node in status.Nodes.Except(gone)
                where !node.Removed
                let target = node.Id == status.Node ? contact : new AdminTarget(contact, node)
                select client.TryGetAsync(target, StalenessReport.Path, SurveyJson.Default.StalenessReport, cancellationToken));
            if (TakeOverLosses.Since(asked, survivors, gone, began) is { } since)
            {
                Console.WriteLine(since);
            }

            StillRunning(status, gone).ToList().ForEach(Console.WriteLine);
            if (await Removal.ConfirmAsync(isConfirmed, "Continue without them?") is { } exitCode)
            {
                return exitCode;
            }

            Console.WriteLine("Waiting for all remaining nodes to agree, for a minute at most");
            await AskAsync(client, contact, request with { Accepted = asked }, restartsGroups, cancellationToken);
            Console.WriteLine("The other nodes have taken over and are rebuilding the missing copies; 'coterie status' shows the progress");
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal) when (!refusal.IsOfAccess)
        {
            return await Removal.RefuseAsync(refusal.Reason, ExitCodes.Failure);
        }
    }

    /// <summary>
    /// Warns of members that seem down only because connections to them fail. It is no refusal, because a proxy or another cluster's node
    /// at a dead member's address looks the same.
    /// </summary>
    private static IEnumerable<string> StillRunning(StatusReport status, List<PeerReport> gone) =>
        from node in gone
        join one in status.ConnectFailures ?? [] on node.Id equals one.Node
        where one.IsFromPeer
        select $"WARNING: {node.Label} seems to be running: {one.Detail}. If so, mend that instead, and nothing is lost";

    /// <summary>False if the contact node's version or the cluster's format level can take over only the metadata.</summary>
    private static async Task<bool> RestartsGroupsAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        try
        {
            await client.GetTextAsync(contact, "/api/recovery", cancellationToken);
            return true;
        }
        catch (AdminRefusedException refusal) when (refusal.Status == (int)HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    private static async Task<RecoveryReport> AskAsync(
        AdminClient client, IPEndPoint contact, RecoverRequest request, bool restartsGroups, CancellationToken cancellationToken)
    {
        if (restartsGroups)
        {
            var json = RecoveryJson.Default;
            return await client.PostAsync(contact, "/recover", request, json.RecoverRequest, json.RecoveryReport, cancellationToken);
        }

        var older = new TakeOverRequest(request.Gone) { Confirmed = request.Accepted is not null };
        var answer = await client.PostAsync(
            contact, "/take-over", older, RepairJson.Default.TakeOverRequest, RepairJson.Default.TakeOverAnswer, cancellationToken);
        return RecoveryReport.None with { LostTables = answer.LostTables };
    }
}
