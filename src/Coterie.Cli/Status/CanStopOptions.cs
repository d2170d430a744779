using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Coterie.Cli.Cql;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Start;

namespace Coterie.Cli.Status;

/// <summary>
/// Implements <c>coterie status --can-stop</c>, which checks whether some nodes, a machine, a rack or a data centre can be stopped now.
/// </summary>
/// <param name="machine">The option that makes each named node stand for all nodes of its machine.</param>
internal sealed class CanStopOptions(Option<bool> machine)
{
    private readonly Option<string[]> _nodes = new("--can-stop")
    {
        Description = "Only check whether those nodes or hosts, or else the contact node's machine, can be stopped now; "
            + "the exit status is 1 if not",
        HelpName = "NODE",
        Arity = ArgumentArity.ZeroOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<string?> _datacenter = new("--datacenter")
    {
        Description = "With --can-stop: all nodes of this data centre",
        HelpName = "NAME",
    };

    private readonly Option<string?> _rack = new("--rack")
    {
        Description = "With --can-stop: all nodes of this rack, in --datacenter or else in the contact node's",
        HelpName = "NAME",
    };

    public void AddTo(Command command)
    {
        command.Add(_nodes);
        command.Add(_datacenter);
        command.Add(_rack);
        command.Validators.Add(result =>
        {
            if (!IsAsked(result) && (result.GetResult(_datacenter) ?? result.GetResult(_rack)) is not null)
            {
                result.AddError("--datacenter and --rack name what --can-stop checks: add --can-stop");
            }
        });
    }

    public bool IsAsked(CommandResult result) => result.GetResult(_nodes) is not null;

    /// <summary>Whether the nodes to check depend on which node is the contact node.</summary>
    public bool IsAboutContact(CommandResult result) => result.GetResult(_nodes) is { } nodes && result.GetResult(_datacenter) is null
        && (nodes.Tokens.Count == 0 || result.GetResult(_rack) is not null);

    /// <summary>Checks whether the nodes that the options name can be stopped now, and prints the answer.</summary>
    /// <param name="contact">The contact node's id.</param>
    /// <param name="tryConnections">Asks a node to open new connections to its peers. Returns null if the node does not answer.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> AnswerAsync(
        ParseResult result, ClusterSurvey survey, string contact, Func<PeerReport, Task<NewConnectionsReport?>> tryConnections, bool json)
    {
        var peers = survey.Newest!.Nodes;
        var (names, datacenter, rack) = (result.GetValue(_nodes) ?? [], result.GetValue(_datacenter), result.GetValue(_rack));
        if (Array.Find(names, name => Named(peers, name, isMachine: false).Count == 0) is { } unknown)
        {
            return await CqlContact.FailAsync(NamedNode.Unknown(peers, unknown), ExitCodes.Usage);
        }

        if (NamedNode.Find(peers, contact) is not { } own)
        {
            return await CqlContact.FailAsync("the contact node is not a member of a cluster yet", ExitCodes.Unavailable);
        }

        var chosen = names.SelectMany(name => Named(peers, name, result.GetValue(machine))).ToList();
        if ((datacenter ?? rack) is not null)
        {
            datacenter ??= own.Datacenter;
            var placed = peers.Where(peer => peer.Datacenter == datacenter && (rack is null || peer.Rack == rack)).ToList();
            if (placed.Count == 0)
            {
                var place = rack is null ? $"data centre {datacenter}" : $"rack {rack} of {datacenter}";
                return await CqlContact.FailAsync($"the cluster has no node in {place}", ExitCodes.Usage);
            }

            chosen.AddRange(placed);
        }

        // If no node is named, check the contact node's whole machine. The user is then about to stop the service, which runs
        // all nodes of that machine.
        var stopped = (chosen.Count > 0 ? chosen : Machines.Of(peers, own).Prepend(own)).DistinctBy(static peer => peer.Id).ToList();
        var members = survey.MembersOf(stopped.Select(static peer => peer.Id));
        var reasons = StopCheck.Of(survey, members);

        // A contact node of version 0.11.0 or older, which reports no version, cannot forward the check of new connections.
        if (reasons.Count == 0 && survey.ById[contact].Report?.Version is not null)
        {
            reasons = await ReconnectCheck.RunAsync(survey, members, member => tryConnections(member.Peer));
        }

        return Print(stopped, reasons, json);
    }

    /// <summary>The nodes that a name stands for: one node, or all nodes of a machine. Empty if it is unknown.</summary>
    /// <param name="isMachine">Whether a node's name stands for its machine. A bare host always does.</param>
    internal static List<PeerReport> Named(IReadOnlyList<PeerReport> peers, string name, bool isMachine) =>
        Machines.At(peers, name) is [_, ..] atHost ? atHost
        : NamedNode.Find(peers, name) is not { } node ? []
        : isMachine ? Machines.Of(peers, node) : [node];

    private static int Print(List<PeerReport> stopped, IReadOnlyList<Finding> reasons, bool json)
    {
        var ids = stopped.ConvertAll(static peer => peer.Id);
        var labels = FindingText.List(stopped.Select(static peer => peer.Label));
        IEnumerable<string> lines = json
            ? [JsonSerializer.Serialize(new StopAnswer(ids[0], reasons.Count == 0, reasons, ids), StatusJson.Default.StopAnswer)]
            : [reasons.Count == 0 ? $"{labels} can be stopped now" : $"Do not stop {labels} now", .. FindingLines.Of(reasons)];
        Console.WriteLine(string.Join(Environment.NewLine, lines));
        return reasons.Count == 0 ? ExitCodes.Success : ExitCodes.Failure;
    }
}

/// <summary>The report that <c>coterie status --can-stop --json</c> prints.</summary>
/// <param name="Node">The first of the nodes. Null if the contact node does not answer.</param>
/// <param name="Findings">The reasons not to stop the nodes.</param>
internal sealed record StopAnswer(string? Node, bool CanStop, IReadOnlyList<Finding> Findings, IReadOnlyList<string> Nodes);
