using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Status;

/// <summary><c>coterie status</c>: shows what is wrong with the cluster, its nodes, and how each of them sees the others.</summary>
internal static class StatusCommand
{
    public static Command Create()
    {
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var ready = new Option<bool>("--ready") { Description = "Only check whether the contact node is ready; the exit status is non-zero if it is not" };
        var machine = new Option<bool>("--machine") { Description = "With --ready or --can-stop: include all nodes of the same machine" };
        var canStop = new CanStopOptions(machine);
        var contact = new AdminContact();
        var command = new Command("status", "Show what is wrong, and the nodes as each node sees them") { json, ready, machine };
        canStop.AddTo(command);
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(ready) is { Implicit: false } && canStop.IsAsked(result))
            {
                result.AddError("--ready and --can-stop are separate checks: give one of them");
            }
            else if (result.GetResult(machine) is { Implicit: false } && result.GetResult(ready) is not { Implicit: false }
                && !canStop.IsAsked(result))
            {
                result.AddError("--machine says what --ready or --can-stop checks: add one of them");
            }
        });
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => result.GetValue(ready) ? SayReadyAsync(client, admin, result.GetValue(machine), cancellationToken)
                : canStop.IsAsked(result.CommandResult) ? SayCanStopAsync(result, client, admin, cancellationToken)
                : RunAsync(client, admin, result.GetValue(json), cancellationToken),
            cancellationToken,
            AdminClient.UsualPatience));
        return command;

        async Task<int> SayCanStopAsync(ParseResult result, AdminClient client, IPEndPoint admin, CancellationToken cancellationToken)
        {
            var (first, _, survey) = await SurveyAsync(client, admin, cancellationToken);
            return await canStop.AnswerAsync(result, survey, first.Node, result.GetValue(json));
        }
    }

    private static async Task<int> SayReadyAsync(AdminClient client, IPEndPoint contact, bool ofMachine, CancellationToken cancellationToken)
    {
        try
        {
            Console.Write(await client.GetTextAsync(contact, ofMachine ? "/readyz?machine=true" : "/readyz", cancellationToken));
            return ExitCodes.Success;
        }
        catch (AdminRefusedException refusal)
        {
            Console.WriteLine(refusal.Reason);
            return ExitCodes.Unavailable;
        }
    }

    private static async Task<int> RunAsync(AdminClient client, IPEndPoint contact, bool json, CancellationToken cancellationToken)
    {
        var (first, views, survey) = await SurveyAsync(client, contact, cancellationToken);
        var tables = TableEquality.Of(views, NamedNode.Naming(json));
        var groups = GroupView.Of(views, NamedNode.Naming(json));
        if (json)
        {
            var status = new ClusterStatus(
                first.Cluster, first.ClusterId, views, tables, groups, survey.Recovery, survey.Findings(), survey.Processors?.Processors,
                survey.Advice());
            Console.WriteLine(JsonSerializer.Serialize(status, StatusJson.Default.ClusterStatus));
            return ExitCodes.Success;
        }

        if (first.Nodes.Count > 0)
        {
            Show(first, views, survey);
            GroupTable.Show(groups);
            EqualityTable.Show(tables, [.. views.Where(static view => view.Report is null).Select(static view => view.Node.Label)]);
        }

        // The findings come last, so that a long list of tables does not push them off the screen.
        Print(FindingLines.OfAdvice(survey.Advice()));
        Print(FindingLines.Of(survey.Findings()).DefaultIfEmpty("No problems found"));
        return ExitCodes.Success;
    }

    /// <returns>The contact node's status, every member's, and all that the findings need.</returns>
    private static async Task<(StatusReport First, NodeView[] Views, ClusterSurvey Survey)> SurveyAsync(
        AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        var first = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        var placement = client.TryGetAsync(contact, PlacementReport.Path, SurveyJson.Default.PlacementReport, cancellationToken);
        var processors = client.TryGetAsync(contact, ProcessorsReport.Path, SurveyJson.Default.ProcessorsReport, cancellationToken);
        var recovery = client.TryGetAsync(contact, "/api/recovery", SurveyJson.Default.RecoveryReport, cancellationToken);
        var views = await NodeView.AllAsync(client, contact, first, cancellationToken);
        var reports = views.Select(static view => view.Report).OfType<StatusReport>().ToList();
        var own = reports.Find(report => report.Node == first.Node) ?? first;
        var survey = new ClusterSurvey([own, .. reports.Where(report => report.Node != own.Node)], static node => node.Label)
        {
            Placement = await placement,
            Processors = await processors,
            Recovery = await recovery,
            Now = DateTimeOffset.UtcNow,
        };
        return (first, views, survey);
    }

    private static void Show(StatusReport first, NodeView[] views, ClusterSurvey survey)
    {
        var ready = views.Count(static view => view.Report is { Ready: true, IsRecovering: false, FloorsAhead: 0 });
        var machines = first.Nodes.DistinctBy(static node => node.MachineId).Count();
        var shared = machines < views.Length ? $", on {FindingText.Count(machines, "machine")}" : "";
        Console.WriteLine($"Cluster {first.Cluster} ({first.ClusterId}): {ready} of {views.Length} nodes ready{shared}");
        NodeTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), views);
        if (MovingRanges.Describe(survey.Reports) is { } moving)
        {
            Console.WriteLine(moving);
        }

        Print(views.SelectMany(view => Hints(view.Node, view.Report)).Concat(FeedLines.Of(views)));
        if (UpkeepFindings.LatestBackup(survey.Reports) is { } backup)
        {
            Console.WriteLine(backup.Last is null
                ? $"No complete backup of this cluster is known in {backup.To}"
                : $"The last complete backup, {backup.Last}{(backup.To is null ? "" : $" in {backup.To}")}, "
                    + $"began {Duration.Describe(TimeSpan.FromSeconds(backup.AgeSeconds))} ago");
            if (survey.Reports.Min(static report => report.Backup?.VerifiedAgeSeconds) is { } verified)
            {
                Console.WriteLine($"The last verified backup began {Duration.Describe(TimeSpan.FromSeconds(verified))} ago");
            }
        }
    }

    private static void Print(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Console.WriteLine(line);
        }
    }

    private static IEnumerable<string> Hints(PeerReport node, StatusReport? report) =>
        from peer in report?.Nodes ?? []
        where peer.Hints is { Count: > 0 }
        select string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Label} keeps {peer.Hints!.Count} {(peer.Hints.Count == 1 ? "write" : "writes")} that {peer.Label} missed: "
                + $"{ByteSize.Describe(peer.Hints.Bytes)}, "
                + $"the oldest {Duration.Describe(TimeSpan.FromSeconds(peer.Hints.OldestSeconds))} old");
}

/// <summary>The report that <c>coterie status --json</c> prints.</summary>
internal sealed record ClusterStatus(
    string Cluster, string ClusterId, IReadOnlyList<NodeView> Nodes, IReadOnlyList<TableEquality> Tables, IReadOnlyList<GroupView> Groups,
    RecoveryReport? Recovery, IReadOnlyList<Finding> Findings, IReadOnlyList<ProcessorReport>? Processors, IReadOnlyList<Finding> Advice);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(RingReport))]
[JsonSerializable(typeof(StopAnswer))]
internal sealed partial class StatusJson : JsonSerializerContext;
