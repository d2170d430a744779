using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Network.Tls;
using Coterie.Host.Configuration;
using Coterie.Host.Start;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Cli.Status;

/// <summary><c>coterie status</c>: shows the nodes of the cluster, and how each of them sees the others.</summary>
internal static class StatusCommand
{
    public static Command Create()
    {
        var json = new Option<bool>("--json") { Description = "Print JSON" };
        var ready = new Option<bool>("--ready") { Description = "Only check whether the contact node is ready; the exit status is non-zero if it is not" };
        var contact = new AdminContact();
        var command = new Command("status", "Show the nodes as each node sees them") { json, ready };
        contact.AddTo(command);
        command.SetAction((result, cancellationToken) => contact.RunAsync(
            result,
            (client, admin) => result.GetValue(ready) ? SayReadyAsync(client, admin, cancellationToken) : RunAsync(client, admin, result.GetValue(json), cancellationToken),
            cancellationToken,
            AdminClient.UsualPatience));
        return command;
    }

    private static async Task<int> SayReadyAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        try
        {
            Console.Write(await client.GetTextAsync(contact, "/readyz", cancellationToken));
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
        var first = await client.GetAsync(contact, "/api/status", AdminJson.Default.StatusReport, cancellationToken);
        var recovery = RecoveryAsync(client, contact, cancellationToken);
        var views = await NodeView.AllAsync(client, contact, first, cancellationToken);
        var tables = TableEquality.Of(views, NamedNode.Naming(json));
        var groups = GroupView.Of(views, NamedNode.Naming(json));
        if (json)
        {
            var status = new ClusterStatus(first.Cluster, first.ClusterId, views, tables, groups, await recovery);
            Console.WriteLine(JsonSerializer.Serialize(status, StatusJson.Default.ClusterStatus));
        }
        else
        {
            Show(first, views, await recovery ?? RecoveryReport.None);
            GroupTable.Show(groups);
            EqualityTable.Show(tables, [.. views.Where(static view => view.Report is null).Select(static view => view.Node.Label)]);
        }

        return ExitCodes.Success;
    }

    /// <summary>Null if the contact node cannot tell, as while it starts or below format level 10.</summary>
    private static async Task<RecoveryReport?> RecoveryAsync(AdminClient client, IPEndPoint contact, CancellationToken cancellationToken)
    {
        try
        {
            return await client.GetAsync(contact, "/api/recovery", StatusJson.Default.RecoveryReport, cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static void Show(StatusReport first, NodeView[] views, RecoveryReport recovery)
    {
        if (first.Nodes.Count == 0)
        {
            Console.WriteLine($"The contact node is not a member of a cluster yet{(first.JoinObstacle is { } obstacle ? $": {obstacle}" : "")}");
            return;
        }

        var ready = views.Count(static view => view.Report is { Ready: true, Incomplete: 0, FloorsAhead: 0 });
        Console.WriteLine($"Cluster {first.Cluster} ({first.ClusterId}): {ready} of {views.Length} nodes ready");
        NodeTable.Write(ResultTable.CreateConsole(!Console.IsOutputRedirected), views);
        foreach (var line in AbsenceLines.Of(views).Concat(MajorityLines.Of(recovery, first.Nodes)))
        {
            Console.WriteLine(line);
        }

        if (first.JoinObstacle is { } lonely)
        {
            Console.WriteLine($"The contact node is not serving clients: {lonely}");
        }

        if (MovingRanges.Describe(views.Select(static view => view.Report).OfType<StatusReport>()) is { } moving)
        {
            Console.WriteLine(moving);
        }

        foreach (var (node, report) in views.Where(static view => view.Report?.Incomplete > 0))
        {
            Console.WriteLine(
                $"{node.Label} has not recovered all the data it lost, and refuses reads of {report!.Incomplete} tables "
                    + "and groups of replicas: do not remove any other node's data until it has");
        }

        foreach (var (node, report) in views.Where(static view => view.Report?.Disk is not null))
        {
            Console.WriteLine($"{node.Label} has a disk that is {report!.Disk}: free space, clear snapshots, drop a table or add a node");
        }

        foreach (var (node, _) in views.Where(static view => view.Report?.IsConfiguredAlone == true))
        {
            Console.WriteLine($"{node.Label} names only itself in InitialNodes, and would start a second cluster if it lost its disk: replace that key with Join, and name other members");
        }

        foreach (var line in views.SelectMany(SicknessLines.Of))
        {
            Console.WriteLine(line);
        }

        foreach (var (node, report) in views.Where(static view => view.Report?.CertificateEnds - DateTimeOffset.UtcNow < TlsOptions.WarnsBefore))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Label} has a certificate that expires on {report!.CertificateEnds:yyyy-MM-dd} "
                    + $"(its own or an issuer's): connections to it will fail after that"));
        }

        foreach (var line in views.SelectMany(view => Hints(view.Node, view.Report)).Concat(FeedLines.Of(views)).Concat(BackupLines.Of(views)))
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
    RecoveryReport? Recovery);

/// <summary>A node and its own status report, which is null if the node does not respond.</summary>
internal sealed record NodeView(PeerReport Node, StatusReport? Report)
{
    /// <summary>Fetches the status of every node that the contact node knows.</summary>
    /// <param name="first">The contact node's status report.</param>
    public static Task<NodeView[]> AllAsync(AdminClient client, IPEndPoint contact, StatusReport first, CancellationToken cancellationToken) =>
        Task.WhenAll(first.Nodes.Select(async node =>
        {
            try
            {
                return new NodeView(node, node.Id == first.Node
                    ? first
                    : await client.GetAsync(new AdminTarget(contact, node), "/api/status", AdminJson.Default.StatusReport, cancellationToken));
            }
            catch (IOException)
            {
                return new NodeView(node, null);
            }
        }));
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(RingReport))]
[JsonSerializable(typeof(RecoveryReport))]
internal sealed partial class StatusJson : JsonSerializerContext;
