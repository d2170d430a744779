using System.CommandLine;
using System.Globalization;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Snapshots;

/// <summary><c>coterie snapshot</c>: takes a snapshot of every node's data, so that the whole cluster can be rolled back to it.</summary>
internal static class SnapshotCommand
{
    // The timeout is long because a node first flushes its in-memory data to disk.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(5);

    public static Command Create()
    {
        var name = new Option<string?>("--name") { Description = "The name of the snapshot (default: the current time)", HelpName = "NAME" };
        var list = new Option<bool>("--list") { Description = "List the snapshots instead of taking one" };
        var clear = new Option<string?>("--clear") { Description = "Remove this snapshot instead of taking one", HelpName = "NAME" };
        var node = new Option<string?>("--node") { Description = "Only on this node (id, name or address)", HelpName = "NODE" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var contact = new AdminContact();
        var command = new Command("snapshot", "Take a snapshot on all nodes; it is kept next to their data, without copying it") { name, list, clear, node, json };
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if ((result.GetResult(name) is null ? 0 : 1) + (result.GetValue(list) ? 1 : 0) + (result.GetResult(clear) is null ? 0 : 1) > 1)
            {
                result.AddError("--name, --list and --clear cannot be used together");
            }
        });
        command.SetAction((result, cancellationToken) =>
        {
            var task = result.GetValue(list) ? SnapshotTask.List
                : result.GetValue(clear) is { } gone ? SnapshotTask.Clear(gone)
                : SnapshotTask.Take(result.GetValue(name) ?? DefaultName());
            return contact.RunAsync(
                result, (client, admin) => RunAsync(client, admin, result.GetValue(node), task, result.GetValue(json), cancellationToken), cancellationToken, MaxWait);
        });
        return command;
    }

    /// <summary>Returns the default name of a snapshot or backup: the current UTC time, so that names sort chronologically.</summary>
    public static string DefaultName() => TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, string? named, SnapshotTask task, bool json, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        var nodes = status.Nodes;
        if (named is not null)
        {
            if (NamedNode.Find(nodes, named) is not { } only)
            {
                Console.Error.WriteLine($"coterie: the cluster has no node {named}; its nodes are {string.Join(", ", nodes.Select(static one => one.Label))}");
                return ExitCodes.Failure;
            }

            nodes = [only];
        }

        // Ask all nodes at once, so that as few writes as possible are in some replicas' snapshots but not in the others.
        var before = await EpochsAsync(client, contact, nodes, cancellationToken);
        var answers = await Task.WhenAll(nodes.Select(node => task.AskAsync(client, contact, node, cancellationToken)));
        SnapshotOutput.Show(task, [.. answers.Zip(nodes, (answer, node) => answer with { Node = NamedNode.Naming(json)(node) })], json);
        if (answers.Any(static answer => answer.Problem is not null))
        {
            return ExitCodes.Failure;
        }

        // Nodes restored to different epochs could each decide the next epoch differently, leaving the cluster with two schemas.
        if (task.IsTake && before.Concat(await EpochsAsync(client, contact, nodes, cancellationToken)).Distinct().Count() > 1)
        {
            Console.Error.WriteLine($"coterie: the schema changed during the snapshot, so it must not be restored: run coterie snapshot --clear {task.Name}, and take another");
            return ExitCodes.Failure;
        }

        return ExitCodes.Success;
    }

    private static async Task<long[]> EpochsAsync(AdminClient client, IPEndPoint contact, IReadOnlyList<PeerReport> nodes, CancellationToken cancellationToken) =>
        await Task.WhenAll(nodes.Select(async node =>
        {
            try
            {
                return (await client.GetAsync(new AdminTarget(contact, node), "/api/status", AdminJson.Default.StatusReport, cancellationToken)).Epoch;
            }
            catch (IOException)
            {
                // An unreachable node is reported by the snapshot request itself.
                return -1;
            }
        }));
}
