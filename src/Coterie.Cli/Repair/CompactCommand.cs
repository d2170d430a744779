using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Repair;

/// <summary><c>coterie compact</c> rewrites the files of one node after the other. See docs/guide/events/erased-bytes.md.</summary>
internal static class CompactCommand
{
    private static readonly JobPoller Poller = new(TimeSpan.FromMilliseconds(500), retriesRefusals: true, TimeProvider.System);

    public static Command Create()
    {
        var node = new Option<string?>("--node") { Description = "Only on this node (id, name or address)", HelpName = "NODE" };
        var contact = new AdminContact();
        var command = new Command("compact", "Rewrite the nodes' files, so that swept and overwritten data leaves them") { node };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => RunAsync(client, admin, result.GetValue(node), result.InvocationConfiguration, cancellationToken),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        AdminClient client, IPEndPoint contact, string? named, InvocationConfiguration console, CancellationToken cancellationToken)
    {
        var nodes = (await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Nodes;
        var only = named is null ? null : NamedNode.Find(nodes, named);
        if (named is not null && only is null)
        {
            return await FailAsync(NamedNode.Unknown(nodes, named));
        }

        if (nodes.FirstOrDefault(static node => !node.Up) is { } down)
        {
            return await FailAsync($"{down.Label} is down, and would need the others' Raft logs to catch up. Start or remove it first");
        }

        var exitCode = ExitCodes.Success;
        foreach (var node in only is null ? nodes : [only])
        {
            console.Output.WriteLine($"{node.Label}: compacting");
            if (await CompactAsync(client, new AdminTarget(contact, node), cancellationToken) is { } problem)
            {
                exitCode = await FailAsync($"{node.Label}: {problem}");
            }
            else
            {
                console.Output.WriteLine($"{node.Label}: done");
            }
        }

        return exitCode;

        async Task<int> FailAsync(string reason)
        {
            console.Error.WriteLine($"coterie: {reason}");
            return ExitCodes.Failure;
        }
    }

    /// <returns>Why old data may be left; null on success.</returns>
    private static async Task<string?> CompactAsync(AdminClient client, AdminTarget node, CancellationToken cancellationToken)
    {
        var json = CompactionJson.Default;
        try
        {
            var begun = await client.PostAsync(
                node, CompactionJobs.Path, new CompactionRequest(), json.CompactionRequest, json.CompactionProgress, cancellationToken);
            var ended = await Poller.FollowAsync(
                () => client.GetAsync(node, $"{CompactionJobs.Path}/{begun.Id}", json.CompactionProgress, cancellationToken),
                static progress => progress.Done,
                static _ => { },
                cancellationToken);
            return ended.Problem;
        }
        catch (IOException e) when (e is not AdminRefusedException { IsOfAccess: true })
        {
            return (e as AdminRefusedException)?.Reason ?? e.Message;
        }
    }
}
