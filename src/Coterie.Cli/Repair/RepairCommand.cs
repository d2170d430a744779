using System.CommandLine;
using System.Net;
using Coterie.Cli.Status;
using Coterie.Host.Admin;
using Coterie.Host.Start;

namespace Coterie.Cli.Repair;

/// <summary><c>coterie repair</c>: compares replicas immediately, without waiting for scheduled repair, and reports the result.</summary>
internal static class RepairCommand
{
    public static Command Create()
    {
        var keyspace = new Argument<string?>("keyspace")
        {
            Description = "Only this keyspace, or only this KEYSPACE.TABLE", Arity = ArgumentArity.ZeroOrOne,
        };
        var table = new Argument<string?>("table") { Description = "Only this table in the keyspace", Arity = ArgumentArity.ZeroOrOne };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only compare: nothing is sent" };
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var gone = new Option<string?>("--accept-loss")
        {
            Description = "Do not compare: declare this node (id, name or address) gone for good, and give up the data that only it had",
            HelpName = "NODE",
        };
        var contact = new AdminContact();
        var command = new Command("repair", "Compare replicas now and send each the rows it lacks (this also happens automatically)")
        {
            keyspace, table, dryRun, json, gone,
        };
        contact.AddTo(command, "--address");
        command.Validators.Add(result =>
        {
            if (result.GetResult(gone) is not null
                && (result.GetValue(keyspace) is not null || result.GetValue(dryRun) || result.GetValue(json)))
            {
                result.AddError("--accept-loss must be used on its own: it applies to all tables and compares nothing");
            }
            else if (Names(result.GetValue(keyspace), result.GetValue(table)) is { Length: > 2 } or ["", ..] or [_, ""])
            {
                result.AddError("Specify KEYSPACE, KEYSPACE.TABLE or KEYSPACE TABLE");
            }
        });
        command.SetAction((result, cancellationToken) =>
        {
            if (result.GetValue(gone) is { } node)
            {
                return contact.RunAsync(
                    result, (client, admin) => new LossAcceptance(client, admin).RunAsync(node, cancellationToken), cancellationToken);
            }

            var names = Names(result.GetValue(keyspace), result.GetValue(table));
            var request = new RepairRequest(names.ElementAtOrDefault(0), names.ElementAtOrDefault(1), result.GetValue(dryRun));
            return contact.RunAsync(
                result, (client, admin) => RunAsync(client, admin, request, result.GetValue(json), cancellationToken), cancellationToken);
        });
        return command;
    }

    private static string[] Names(string? keyspace, string? table) =>
        [.. keyspace?.Split('.') ?? [], .. table is null ? [] : new[] { table }];

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, RepairRequest request, bool json, CancellationToken cancellationToken)
    {
        var status = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        if (Unknown(status, request) is { } unknown)
        {
            Console.Error.WriteLine($"coterie: {unknown}");
            return ExitCodes.Failure;
        }

        var repair = new ClusterRepair(client, contact, status.Nodes, request, NamedNode.Naming(json));
        var output = new RepairOutput(json);
        using var signals = new StopSignals();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, signals.Token);
        RepairReport report;
        try
        {
            report = await output.WatchAsync(status.Nodes, progress => repair.RunAsync(progress, stop.Token));
        }
        catch (OperationCanceledException)
        {
            Console.Error.WriteLine(DescribeInterruption(repair.State));
            return ExitCodes.Failure;
        }

        var format = json || report.Peers.Count > 0
            ? null
            : await client.TryGetAsync(contact, "/api/format", AdminJson.Default.FormatReport, cancellationToken);
        output.Show(report, format?.Level);
        return report.Complete ? ExitCodes.Success : ExitCodes.Failure;
    }

    private static string? Unknown(StatusReport status, RepairRequest request) =>
        request.Keyspace is null || status.Tables.Any(table => table.Keyspace == request.Keyspace && (request.Table is null || table.Table == request.Table))
            ? null
            : request.Table is not null && status.Tables.Any(table => table.Keyspace == request.Keyspace)
                ? $"there is no table {request.Keyspace}.{request.Table}"
                : $"there is no keyspace {request.Keyspace}, or it has no tables";

    private static string DescribeInterruption((PeerReport? Current, IReadOnlyList<PeerReport> Waiting) state)
    {
        var current = state.Current is { } node ? $"the run on {node.Label} continues in the background" : "no run is under way";
        return state.Waiting.Count == 0
            ? $"coterie: {current}"
            : $"coterie: {current}; not asked: {string.Join(", ", state.Waiting.Select(static one => one.Label))}";
    }
}
