using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Start;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Status;

/// <summary><c>coterie status</c>: shows what is wrong with the cluster, its nodes, and how each of them sees the others.</summary>
internal static class StatusCommand
{
    private const string Warning = "warning";

    public static Command Create()
    {
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var ready = new Option<bool>("--ready") { Description = "Only check whether the contact node is ready; the exit status is non-zero if it is not" };
        var machine = new Option<bool>("--machine") { Description = "With --ready or --can-stop: include all nodes of the same machine" };
        var canStop = new CanStopOptions(machine);
        var failOn = new Option<string?>("--fail-on") { Description = "Exit with status 1 if a finding has at least this severity" };
        failOn.AcceptOnlyFromAmong("outage", Warning);
        var contact = new AdminContact { IsAboutContact = result => IsGiven(result, ready) || canStop.IsAboutContact(result) };
        var command = new Command("status", "Show what is wrong, and the nodes as each node sees them") { json, failOn, ready, machine };
        canStop.AddTo(command);
        contact.AddTo(command);
        command.Validators.Add(result =>
        {
            if (IsGiven(result, ready) && canStop.IsAsked(result))
            {
                result.AddError("--ready and --can-stop are separate checks: give one of them");
            }
            else if (IsGiven(result, failOn) && (IsGiven(result, ready) || canStop.IsAsked(result)))
            {
                result.AddError("--ready and --can-stop have their own exit status: leave out --fail-on");
            }
            else if (IsGiven(result, machine) && !IsGiven(result, ready) && !canStop.IsAsked(result))
            {
                result.AddError("--machine says what --ready or --can-stop checks: add one of them");
            }
        });
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => result.GetValue(ready) ? SayReadyAsync(client, admin, result.GetValue(machine), cancellationToken)
                : canStop.IsAsked(result.CommandResult) ? SayCanStopAsync(result, client, admin, cancellationToken)
                : RunAsync(client, admin, result.GetValue(json), result.GetValue(failOn), cancellationToken),
            cancellationToken,
            AdminClient.UsualPatience,
            unanswered: error =>
            {
                if (result.GetValue(json) && !result.GetValue(ready))
                {
                    PrintUnanswered(error, canStop.IsAsked(result.CommandResult));
                }
            }));
        return command;

        async Task<int> SayCanStopAsync(ParseResult result, AdminClient client, IPEndPoint admin, CancellationToken cancellationToken)
        {
            var (first, _, survey) = await SurveyAsync(client, admin, cancellationToken);
            return await canStop.AnswerAsync(result, survey, first.Node, TryConnectionsAsync, result.GetValue(json));

            Task<NewConnectionsReport?> TryConnectionsAsync(PeerReport node) => client.TryGetAsync(
                node.Id == first.Node ? admin : new AdminTarget(admin, node),
                NewConnectionsReport.Path,
                SurveyJson.Default.NewConnectionsReport,
                cancellationToken);
        }
    }

    private static bool IsGiven(CommandResult result, Option option) => result.GetResult(option) is { Implicit: false };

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

    /// <param name="failsOn">The least severity of a finding that makes the exit status 1, or null if none does.</param>
    private static async Task<int> RunAsync(
        AdminClient client, IPEndPoint contact, bool json, string? failsOn, CancellationToken cancellationToken)
    {
        var (first, views, survey) = await SurveyAsync(client, contact, cancellationToken);
        var findings = survey.Findings();
        if (json)
        {
            var nameOf = NamedNode.Naming(json);
            PrintJson(new ClusterStatus(
                first.Cluster, first.ClusterId, views, TableStaleness.Of(views, nameOf), GroupView.Of(views, nameOf), survey.Recovery,
                findings, survey.Processors?.Processors, survey.Advice(), KeyspaceAvailability.Of(survey)));
        }
        else
        {
            StatusText.Show(first, views, survey, findings);
        }

        var fails = failsOn is not null && findings.Any(finding => finding.Outage || failsOn == Warning);
        return fails ? ExitCodes.Failure : ExitCodes.Success;
    }

    /// <summary>Prints JSON of the usual shape when no node answers, so that a script needs only one parser.</summary>
    private static void PrintUnanswered(string error, bool asksCanStop)
    {
        Finding[] findings = [NodeFindings.NoAnswer with { Cause = error }];
        if (asksCanStop)
        {
            Console.WriteLine(JsonSerializer.Serialize(new StopAnswer(null, CanStop: false, findings, []), StatusJson.Default.StopAnswer));
        }
        else
        {
            PrintJson(new ClusterStatus(null, null, [], [], [], null, findings, null, [], []));
        }
    }

    private static void PrintJson(ClusterStatus status) =>
        Console.WriteLine(JsonSerializer.Serialize(status, StatusJson.Default.ClusterStatus));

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
}

/// <summary>The report that <c>coterie status --json</c> prints.</summary>
/// <param name="Cluster">Null if no node answers, as is the id.</param>
internal sealed record ClusterStatus(
    string? Cluster,
    string? ClusterId,
    IReadOnlyList<NodeView> Nodes,
    IReadOnlyList<TableStaleness> Tables,
    IReadOnlyList<GroupView> Groups,
    RecoveryReport? Recovery,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<ProcessorReport>? Processors,
    IReadOnlyList<Finding> Advice,
    IReadOnlyList<KeyspaceAvailability> Availability);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(RingReport))]
[JsonSerializable(typeof(StopAnswer))]
internal sealed partial class StatusJson : JsonSerializerContext;
