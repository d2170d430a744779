using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;
using Coterie.WebConsole.Metrics;

namespace Coterie.WebConsole.Cluster;

/// <summary>Combines the nodes' replies into the cluster report. It has no side effects.</summary>
internal static class ClusterView
{
    /// <summary>The maximum number of tables listed, worst first.</summary>
    public const int TablesMax = 1_000;

    private const string Requests = "coterie_cql_requests_total";
    private const string Errors = "coterie_cql_errors_total";
    private const string Times = "coterie_cql_request_seconds";
    private const string Reads = "kind=\"read\"";
    private const string Writes = "kind=\"write\"";

    public static ClusterReport Of(ClusterSnapshot moment)
    {
        var survey = SurveyOf(moment);
        var reports = survey.Reports;
        var newest = reports.MaxBy(static report => report.Epoch);
        var names = Names(moment, newest);
        var leaders = new GroupLeaders(reports);
        var rings = moment.Ring is { } ring ? RingLayout.Of(ring) : [];
        var nodes = Nodes(moment, survey, newest, rings, leaders);
        var views = nodes.Select(by => new NodeView(by.Name, [.. nodes.Select(of => OpinionOf(moment, by, of))])).ToList();
        var tables = Tables(moment, names);
        return new ClusterReport(
            newest?.Cluster,
            newest?.Epoch,
            ClusterSentence.Of(nodes, views),
            nodes.Count > 0 && nodes.All(static node => node.Sickness.Count == 0)
                && views.All(static view => view.Of.All(static opinion => opinion == Opinion.Up)),
            moment.NotAsked,
            nodes,
            views,
            Hints(moment, names),
            leaders.Groups,
            leaders.Led,
            [.. tables.Take(TablesMax)],
            tables.Count,
            tables.Count(static table => table.IsUnknown),
            rings)
        {
            Moving = MovingRanges.Describe(reports),
            Findings = survey.Findings(),
            StillWorks = [.. KeyspaceAvailability.Describe(survey)],
            Availability = KeyspaceAvailability.Of(survey),
            Advice = survey.Advice(),
            Clients = Clients(moment.Answers, nodes),
            Backup = UpkeepFindings.LatestBackup(reports),
            Feeds = Feeds(reports, moment.Processors),
            ProcessorsKnown = moment.Processors is { Unreadable: [] },
        };
    }

    /// <summary>Collects what findings are computed from, with the names that the pages use.</summary>
    public static ClusterSurvey SurveyOf(ClusterSnapshot moment)
    {
        var reports = moment.Answers.Select(static answer => answer.Status).OfType<StatusReport>().ToList();
        var names = Names(moment, reports.MaxBy(static report => report.Epoch));
        return new ClusterSurvey(reports, peer => names.GetValueOrDefault(peer.Id, peer.Label))
        {
            // The placement is kept from an earlier poll. It cannot be evaluated unless some node reports the members.
            Placement = reports.Exists(static report => report.Nodes.Count > 0) ? moment.Placement : null,
            Recovery = moment.Recovery,
            Processors = moment.Processors,
            Now = moment.Now,
        };
    }

    private static ClientFigures? Clients(IReadOnlyList<NodeAnswer> answers, List<ClusterNode> nodes) =>
        nodes.TrueForAll(static node => node.RequestsPerSecond is null) ? null : new ClientFigures(
            nodes.Sum(static node => node.RequestsPerSecond ?? 0),
            nodes.Sum(static node => node.ErrorsPerSecond),
            LatencyOf(answers, Reads),
            LatencyOf(answers, Writes));

    private static List<FeedLine> Feeds(IReadOnlyList<StatusReport> reports, ProcessorsReport? found)
    {
        var processors = (found?.Processors ?? []).ToLookup(static processor => (processor.Keyspace, processor.Table));
        return
        [
            .. reports.SelectMany(static report => report.Feeds ?? []).Select(static feed => (feed.Keyspace, feed.Table))
                .Union(processors.Select(static table => table.Key))
                .Select(table => new FeedLine(table.Keyspace, table.Table, [.. processors[table]]))
                .OrderByDescending(static feed => feed.Processors.Any(static one => one.LagSeconds > UpkeepFindings.LagSecondsMax))
                .ThenBy(static feed => $"{feed.Keyspace}.{feed.Table}", StringComparer.Ordinal),
        ];
    }

    /// <summary>Returns the nodes' display names by node id.</summary>
    private static Dictionary<string, string> Names(ClusterSnapshot moment, StatusReport? newest)
    {
        var names = (newest?.Nodes ?? []).ToDictionary(static node => node.Id, static node => node.Label, StringComparer.Ordinal);
        foreach (var answer in moment.Answers)
        {
            if (IdOf(answer, newest) is { } id)
            {
                names[id] = answer.Name;
            }
        }

        return names;
    }

    /// <summary>Returns the node's id. If it did not reply, the id comes from its peers' reports, directly or by admin address.</summary>
    public static string? IdOf(NodeAnswer answer, StatusReport? newest) =>
        answer.Status?.Node ?? answer.Target.Peer?.Id ?? newest?.Nodes.FirstOrDefault(node => node.AdminAddress == answer.Admin)?.Id;

    private static List<ClusterNode> Nodes(
        ClusterSnapshot moment, ClusterSurvey survey, StatusReport? newest, IReadOnlyList<Ring> rings, GroupLeaders leaders)
    {
        var owners = rings.SelectMany(static ring => ring.Owners).ToDictionary(static owner => owner.Node, StringComparer.Ordinal);
        var machines = Machines.Labels(newest?.Nodes ?? []);
        var machineStops = machines.Where(_ => moment.NotAsked == 0).GroupBy(static node => node.Value, static node => node.Key)
            .ToDictionary(static same => same.Key, same => StopCheck.Of(survey, survey.MembersOf(same)), StringComparer.Ordinal);
        return [.. moment.Answers.Select((answer, number) =>
        {
            var id = IdOf(answer, newest);
            var known = newest?.Nodes.FirstOrDefault(node => node.Id == id);
            var owner = id is null ? null : owners.GetValueOrDefault(id);
            var report = answer.Status;
            var machine = machines.GetValueOrDefault(id ?? "");
            return new ClusterNode(
                answer.Name,
                id,
                number,
                known?.Datacenter,
                known?.Rack,
                known is { HasAddress: true } ? known.CqlAddress : null,
                answer.Admin,
                answer.Problem,
                report?.Ready ?? false,
                report?.UptimeSeconds,
                report?.LoadBytes,
                Rate(answer, Requests),
                LatencyOf([answer], Reads),
                LatencyOf([answer], Writes),
                report is null ? 0 : leaders.LedBy(report),
                owner?.Ownership,
                owner?.Tokens)
            {
                Membership = known?.Membership ?? Membership.Member,
                Machine = machine,
                MachineStopFindings = machineStops.GetValueOrDefault(machine ?? ""),
                ServesWithoutMajority = report is { ServesWithoutMajority: true },
                Version = report?.Version,
                Disk = report?.Disk,
                FreeBytes = report?.FreeBytes,
                DiskBytes = report?.DiskBytes,
                Sickness = report?.Sickness ?? (known is { Up: true } ? known.Sickness : null) ?? [],
                ErrorsPerSecond = Rate(answer, Errors),
                StopFindings = moment.NotAsked == 0 && survey.ById.TryGetValue(id ?? "", out var member) ? StopCheck.Of(survey, member) : null,
            };
        })];
    }

    private static double? Rate(NodeAnswer answer, string counter) =>
        answer.SecondsSinceBefore is { } seconds && answer.Metrics?.Single(counter) is { } now
        && answer.Before!.Metrics?.Single(counter) is { } before && now >= before
            ? (now - before) / seconds
            : null;

    /// <summary>The rate and latency of one kind of request, over all these nodes.</summary>
    private static Latency? LatencyOf(IEnumerable<NodeAnswer> answers, string kind)
    {
        var windows = (from answer in answers
                       where answer is { SecondsSinceBefore: not null, Metrics: not null }
                       let window = LatencyWindow.Between(answer.Before!.Metrics, answer.Metrics!, Times, kind)
                       where window is not null
                       select (Window: window.Value, Seconds: answer.SecondsSinceBefore!.Value)).ToList();
        if (windows.Count == 0)
        {
            return null;
        }

        var all = LatencyWindow.Sum(windows.Select(static one => one.Window));
        return new Latency(windows.Sum(static one => one.Window.Count / one.Seconds), all.P50 * 1_000, all.P99 * 1_000);
    }

    private static Opinion OpinionOf(ClusterSnapshot moment, ClusterNode by, ClusterNode of)
    {
        if (moment.Answers[by.Number].Status is not { } report)
        {
            return Opinion.Silent;
        }

        return report.Nodes.FirstOrDefault(node => node.Id == of.Id) is { } peer ? peer.Up ? Opinion.Up : Opinion.Down : Opinion.Unknown;
    }

    private static List<HintLine> Hints(ClusterSnapshot moment, Dictionary<string, string> names) =>
    [
        .. from answer in moment.Answers
           where answer.Status is not null
           from peer in answer.Status!.Nodes
           where peer.Hints is not null
           group (answer.Name, peer.Hints) by peer.Id into kept
           select new HintLine(
               names.GetValueOrDefault(kept.Key, kept.Key),
               [.. kept.Select(static one => one.Name)],
               kept.Sum(static one => one.Hints!.Count),
               kept.Sum(static one => one.Hints!.Bytes),
               kept.Max(static one => one.Hints!.OldestSeconds)),
    ];

    private static List<TableLine> Tables(ClusterSnapshot moment, Dictionary<string, string> names) =>
    [
        .. TablePairs.Of(
                moment.Answers.Where(static answer => answer.Status is not null).Select(static answer => (answer.Name, answer.Status!)),
                peer => names.GetValueOrDefault(peer.Id, peer.Label))
            .Select(pairs => TableOf(pairs, names))
            .OrderByDescending(static table => table.Failure is not null)
            .ThenByDescending(static table => table.IsUnknown)
            .ThenByDescending(static table => table.SecondsStale ?? -1)
            .ThenBy(static table => table.Keyspace, StringComparer.Ordinal)
            .ThenBy(static table => table.Table, StringComparer.Ordinal),
    ];

    private static TableLine TableOf(TablePairs pairs, Dictionary<string, string> names) => new(
        pairs.Keyspace,
        pairs.Table,
        pairs.SecondsStale,
        pairs.Regions,
        pairs.Failed.FirstOrDefault() is { Pair: { } failed } first ? TablePairs.Named($"{first.By} could not compare with {failed.Peer}: {failed.Failure}", names) : null)
    {
        WhyNoPairs = pairs.WhyNoPairs,
    };
}
