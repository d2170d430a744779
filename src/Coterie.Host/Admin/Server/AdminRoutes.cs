using System.Globalization;
using System.Text.Json;
using Coterie.Cluster.Health;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Transport;
using Coterie.Host.Admin.Drops;
using Coterie.Host.Admin.Findings;
using Coterie.Host.Admin.History;
using Coterie.Host.Admin.Partitions;
using Coterie.Host.Admin.Trees;
using Coterie.Host.Configuration;
using Coterie.Host.Network;
using Coterie.Host.Network.Tls;
using Coterie.Model.Metadata;
using Coterie.Node;
using Coterie.Server;
using Coterie.Storage;
using Coterie.Storage.Rocks;
using Microsoft.AspNetCore.Http;

namespace Coterie.Host.Admin;

/// <summary>Builds the admin address's handlers, keyed by path.</summary>
internal static class AdminRoutes
{
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long status mentions a torn log. A power cut must not leave a warning that only a command ends.</summary>
    private static readonly TimeSpan CutsShown = TimeSpan.FromDays(1);

    /// <summary>Less than <see cref="AdminClient.UsualPatience"/>, so that callers learn what could not be read.</summary>
    private static readonly TimeSpan ProcessorsTimeout = TimeSpan.FromSeconds(4);

    public static SortedDictionary<string, AdminRoute> Create(
        CoterieNode node, HostOptions options, IStorageEngine engine, NodeMeter meter, NodeCertificates? certificates,
        NodeHistory history, TimeProvider time)
    {
        var started = time.GetTimestamp();
        var store = Path.Combine(options.DataDirectory, NodeFiles.Store);
        var routes = new SortedDictionary<string, AdminRoute>(StringComparer.Ordinal)
        {
            ["/healthz"] = (_, _) => new(Healthy(node)),
            ["/readyz"] = (query, gone) => MachineReadiness.AnswerAsync(Ready(node, options, query), options, query, gone),
            ["/metrics"] = async (_, _) =>
            {
                await CheckLastBackupAsync(node);
                return meter.Export();
            },
            ["/api/status"] = async (_, gone) => Json(
                JsonSerializer.Serialize(
                    await StatusAsync(node, engine, time, started, gone) with
                    {
                        Version = ProductVersion.Text,
                        RunBy = (options.IsLab ? Deployment.Dev : Deployment.Here).Name,
                        CertificateEnds = certificates?.EndsAt,
                        CertificateProblem = certificates?.Problem,
                        Backup = BackupReport.Of(node.KnownBackups),
                        IsConfiguredAlone = !options.HasOthers && node.Metadata.CountMachines() > 1 && await options.WouldFormAloneAsync(),
                        Cores = options.IsLab ? null : options.Cores,
                        Disk = DiskState.Of(engine),
                        StoresSetAside = NodeFiles.StoresSetAside(options.DataDirectory),
                        CutFromLogs = CutBytes.KeptSince(store, time.GetUtcNow() - CutsShown),
                        DiskBytes = engine.DiskBytes,
                        FreeBytes = engine.FreeBytes,
                        GrowthBytesPerSecond = history.DiskGrowth(),
                        RepairIntervalSeconds = options.Repair.Enabled ? options.Repair.Interval.TotalSeconds : 0,
                        Requests = history.Requests,
                    },
                    AdminJson.Default.StatusReport)),
            ["/api/format"] = (_, _) => new(new FormatJobs(node, engine).Report()),
            ["/api/dropped"] = (_, _) => new(new DropRoutes(node, engine, options.Drops.KeepFor).List()),
            ["/api/recovery"] = (_, _) => new TakeOverJob(node).InspectAsync(),
            ["/api/ring"] = (_, _) => new(Ring(node, options.Datacenter)),
            ["/api/replicas"] = (query, _) => new(Replicas(node, query, options.Datacenter)),
            [PlacementReport.Path] = (_, _) => new(Placement(node, options.Datacenter)),
            [ProcessorsReport.Path] = (_, _) => ProcessorsAsync(node),
            [StalenessReport.Path] = (_, _) =>
                new(Json(JsonSerializer.Serialize(StalenessReport.Of(node.StalenessOfGroups), SurveyJson.Default.StalenessReport))),
            [NewConnectionsReport.Path] = (_, gone) => NewConnections.TryAllAsync(node, gone),
        };
        history.AddTo(routes);
        new TreeRoutes(node, options.Datacenter).AddTo(routes);
        new PartitionRoutes(node).AddTo(routes);
        return routes;
    }

    public static SortedDictionary<string, AdminJob> CreateJobs(CoterieNode node, HostOptions options, IStorageEngine engine, PeerCable? faults, RoleSetting roles, TimeProvider time)
    {
        var repairs = new RepairJobs(() => node.Repair, () => node.Metadata);
        var members = new MembershipJobs(node);
        return new SortedDictionary<string, AdminJob>(StringComparer.Ordinal)
        {
            ["/repair"] = new AdminJob { Begin = body => new(repairs.Begin(body)), Follow = repairs.Follow },
            ["/accept-loss"] = new AdminJob { Begin = new LossAcceptance(node).AcceptAsync },
            [AcceptLossesJob.Path] = new AdminJob { Begin = new AcceptLossesJob(node).RunAsync },
            ["/reset-floors"] = new AdminJob { Begin = new ResetFloorsJob(node).RunAsync },
            ["/leave"] = new AdminJob { Begin = members.LeaveAsync },
            ["/shrink"] = new AdminJob { Begin = members.ShrinkAsync },
            ["/remove"] = new AdminJob { Begin = members.RemoveAsync },
            ["/take-over"] = new AdminJob { Begin = new TakeOverJob(node).RunAsync },
            ["/recover"] = new AdminJob { Begin = new TakeOverJob(node).RecoverAsync },
            ["/undrop"] = new AdminJob { Begin = new DropRoutes(node, engine, options.Drops.KeepFor).UndropAsync },
            ["/role"] = new AdminJob { Begin = roles.SetAsync },
            ["/format/raise"] = new AdminJob { Begin = new FormatJobs(node, engine).RaiseAsync },
            ["/lab/diverge"] = new AdminJob { Begin = new LabDivergence(node, options.IsLab, time).DivergeAsync },
            ["/lab/cable"] = new AdminJob { Begin = new LabFaults(faults).SetAsync },
        };
    }

    /// <summary>Whether <c>/readyz</c> succeeds.</summary>
    public static bool IsReady(CoterieNode node, HostOptions options) =>
        Ready(node, options, QueryCollection.Empty).Status == StatusCodes.Status200OK;

    private static async Task<StatusReport> StatusAsync(CoterieNode node, IStorageEngine engine, TimeProvider time, long started, CancellationToken gone)
    {
        await CheckLastBackupAsync(node);
        var status = node.Status;
        var report = ClusterReports.Status(
            node.Metadata, LivenessOf(node), node.Id, Environment.ProcessId, status.TakesRequests, time.GetElapsedTime(started),
            engine.ApproximateBytes(), node.HintsWaiting, time.GetUtcNow());
        return report with
        {
            ServiceState = status.Name,
            ServiceDescription = status.Description,
            Serving = status.IsUp,
            TakesRequests = status.TakesRequests,
            ConnectFailures = ConnectFailureReport.Of(node.Messenger?.Peers() ?? []),
            RecoversVotes = node.RecoversVotes,
            DriversIgnoringPorts = [.. node.DriversIgnoringPorts],
            Tables = ClusterReports.Tables(node.Metadata, node.Repair?.Pairs() ?? [], node.Staleness),
            Groups = ClusterReports.Groups(node.Groups, node.DifferingIn),
            Feeds = [.. node.FeedBacklogs.Select(static feed => new FeedReport(feed.Keyspace, feed.Table, feed.Writes, feed.Age.TotalSeconds))],
            HeldSweeps = [.. node.HeldSweeps.Select(HeldSweepReport.Of)],
            Incomplete = node.Incomplete ?? 0,
            Losses = LossReport.AllOf(node.Metadata),
            DamagedStore = node.DamagedStoreObstacle,
            Moving = ClusterReports.Moving(node.Metadata, await ProgressAsync(node, gone)),
            JoinObstacle = status.Obstacle,
            OldDisk = status.State == ServiceState.Held,
            OldDiskKind = node.StoreHold?.Kind.ToString(),
            DisputedWith = [.. node.Accusers.Select(static peer => peer.ToString())],
            Sickness = node.Sickness.Names(),
            IsDiskTooSlow = node.IsDiskTooSlow,
            FloorsAhead = node.Deletes?.Index.FloorsAhead ?? 0,
            ClockIsOff = node.Sickness.HasFlag(Sickness.WrongClock),
            ClockOffsetSeconds = Math.Round(node.Time.WallClockError.TotalSeconds, 3),
        };
    }

    private static Task CheckLastBackupAsync(CoterieNode node) => node.Backups?.CheckLastAsync() ?? Task.CompletedTask;

    /// <summary>Asks this node, by a message to itself, for its range movement progress. Null if no ranges are moving or the node is still starting.</summary>
    private static async Task<RingProgress?> ProgressAsync(CoterieNode node, CancellationToken gone)
    {
        if (!Membership.IsChanging(node.Metadata) || node.Messenger is not { } messenger)
        {
            return null;
        }

        var reply = await messenger.AskAsync(node.Id, Verb.RingProgress, [], ProgressTimeout, gone);
        return reply.Status == ReplyStatus.Ok ? RingProgress.Read(reply.Body) : null;
    }

    /// <summary>Answers like <c>/api/ring</c>, with only the replicas of one token in a keyspace, in placement order.</summary>
    private static AdminAnswer Replicas(CoterieNode node, IQueryCollection query, string datacenter)
    {
        var (metadata, name) = (node.Metadata, query["keyspace"].ToString());
        if (name.Length == 0 || !long.TryParse(query["token"], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var token))
        {
            return AdminAnswer.Text(400, "the query string must have keyspace and token, a signed 64-bit number");
        }

        if (!metadata.Keyspaces.TryGetValue(name, out var keyspace))
        {
            return AdminAnswer.Text(404, $"there is no keyspace {name}");
        }

        var ring = ClusterReports.Ring(metadata, LivenessOf(node));
        var replicas = ReplicaMap.Create(metadata, keyspace, datacenter).Lookup(new Token(token)).Nodes
            .Select(id => ring.Nodes.First(one => one.Id == id.ToString()));
        return Json(JsonSerializer.Serialize(ring with { Nodes = [.. replicas] }, AdminJson.Default.RingReport));
    }

    private static AdminAnswer Placement(CoterieNode node, string datacenter)
    {
        var metadata = node.Metadata;
        return metadata.IsBootstrapped
            ? Json(JsonSerializer.Serialize(PlacementOf(node, metadata, datacenter), SurveyJson.Default.PlacementReport))
            : AdminAnswer.NotReady;
    }

    private static AdminAnswer Ring(CoterieNode node, string datacenter)
    {
        var metadata = node.Metadata;
        var (ring, placement) = (ClusterReports.Ring(metadata, LivenessOf(node)), PlacementOf(node, metadata, datacenter));
        var nodes = ring.Nodes.Select(one => one with { Stores = placement.SharesOf(one.Id) });
        return Json(JsonSerializer.Serialize(ring with { Nodes = [.. nodes] }, AdminJson.Default.RingReport));
    }

    private static PlacementReport PlacementOf(CoterieNode node, ClusterMetadata metadata, string datacenter) =>
        PlacementReport.Of(metadata, keyspace => node.Maps?.For(keyspace.Name) ?? ReplicaMap.Create(metadata, keyspace, datacenter));

    private static async ValueTask<AdminAnswer> ProcessorsAsync(CoterieNode node)
    {
        if (node.Processors is not { } survey)
        {
            return AdminAnswer.NotReady;
        }

        var (processors, unreadable) = await survey.RunAsync(ProcessorsTimeout);
        return Json(JsonSerializer.Serialize(ProcessorsReport.Of(processors, unreadable), SurveyJson.Default.ProcessorsReport));
    }

    private static AdminAnswer Healthy(CoterieNode node) =>
        node.Watchdog.Problem is { } problem ? AdminAnswer.Text(503, $"stuck: {problem}") : AdminAnswer.Text(200, "ok");

    /// <summary>A node is ready if it takes requests, and a balancer or a rolling restart can also rely on it.</summary>
    private static AdminAnswer Ready(CoterieNode node, HostOptions options, IQueryCollection query)
    {
        var needsMajority = true;
        var isLocal = query["majority"] == "local";
        if (query.TryGetValue("majority", out var given) && !isLocal && !bool.TryParse(given, out needsMajority))
        {
            return AdminAnswer.Text(400, "majority must be true, false or local");
        }

        if (node.Watchdog.Problem is not null)
        {
            return Healthy(node);
        }

        if (node.Status is { TakesRequests: false } status)
        {
            return AdminAnswer.Text(503, $"not ready: this node is {status.Description}");
        }

        if (options is { NeedsLogin: true, FirstRoleFile: not null } && node.Metadata.Roles.IsEmpty)
        {
            return AdminAnswer.Text(503, "not ready: the first role has not been created yet, so nobody can log in");
        }

        if (node.Incomplete is > 0 and var incomplete)
        {
            return AdminAnswer.Text(503, $"not ready: this node has not recovered all the data it lost, and refuses reads of {incomplete} tables and groups of replicas");
        }

        // A rolling restart must not stop the next node yet. If a member is down already, the recovery cannot end, and clients need
        // this node all the more.
        if (node.RecoversPaxosState && ClusterReports.SeesAll(node.Metadata, LivenessOf(node)))
        {
            return AdminAnswer.Text(503, "not ready: this node has not recovered the Paxos state it lost");
        }

        var hasMajority = isLocal
            ? MemberMajority.IsSeenBeside(node.Id, node.Metadata, LivenessOf(node))
            : MemberMajority.IsSeen(node.Metadata, LivenessOf(node));
        var nodes = isLocal ? "this data centre's nodes" : "the nodes";
        return !needsMajority || hasMajority
            ? AdminAnswer.Text(200, "ready")
            : AdminAnswer.Text(503, $"not ready: fewer than a majority of {nodes} are seen alive");
    }

    private static AdminAnswer Json(string body) => new(200, AdminAnswer.Json, body);

    private static ILiveness LivenessOf(CoterieNode node) => node.Liveness as ILiveness ?? new OnlySelf(node);

    /// <summary>The liveness view used before failure detection starts: only this node is alive.</summary>
    private sealed class OnlySelf(CoterieNode node) : ILiveness
    {
        public event Action<NodeId, bool>? Changed
        {
            add { }
            remove { }
        }

        public bool IsAlive(NodeId other) => other == node.Id;
    }
}
