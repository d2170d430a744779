using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;

namespace Coterie.Host.Tests.Findings;

/// <summary>Tests the finding for each fault of a running node, and that the closest healthy state causes none.</summary>
public sealed partial class FaultFindingsTests
{
    [Theory]
    [InlineData(1, 20, true)]
    [InlineData(3, 20, false)]
    [InlineData(90, 4_000, true)]
    [InlineData(300, 4_000, false)]
    public void A_disk_runs_low_at_a_tenth_of_its_size_unless_much_is_left(long freeGiB, long sizeGiB, bool isLow) =>
        Assert.Equal(isLow, DiskState.IsLow(freeGiB << 30, sizeGiB << 30));

    [Fact]
    public void A_disk_that_runs_low_is_a_warning_with_its_free_space() => Assert.Equal(
        ["node2 will refuse writes when its disk is full: node2 has a disk that is running low (1 GiB of 20 GiB are free)"],
        new FakeCluster().Change(2, static report => report with { Disk = DiskState.Low, FreeBytes = 1L << 30, DiskBytes = 20L << 30 })
            .Headlines);

    private static readonly BackupReport Hourly = Backup(3_000, null);

    private static readonly ProcessorReport Invoices = new() { Name = "invoices", Keyspace = "shop", Table = "orders", Leases = "shop.l" };

    private static readonly Dictionary<string, (Func<StatusReport, StatusReport> Change, string? Headline)> Cases = new()
    {
        ["slow disk"] = (static r => r with { Sickness = ["slow disk"] }, "node1 is sick: slow disk$"),
        ["slow disk like its peers'"] = (static r => r with { IsDiskTooSlow = true }, "can time out: node1 has a slow disk$"),
        ["wrong clock"] = (
            static r => r with { Sickness = ["wrong clock"], ClockOffsetSeconds = -7_200 }, "node1 is sick: wrong clock, 2h 0min behind"),
        ["floors"] = (static r => r with { FloorsAhead = 3 }, "^Writes to 3 tables are refused by node1: a wrong clock"),
        ["full"] = (static r => r with { Disk = "full" }, "^Writes that need node1 fail.*has a disk that is full$"),
        ["nearly full"] = (static r => r with { Disk = "nearly full" }, "soon be refused: node1 has a disk that is nearly full$"),
        ["torn log"] = (static r => r with { CutFromLogs = ["/d/cut-1"] }, "^If there was no power cut.*may have lost.* /d/cut-1$"),
        ["whole log"] = (static r => r with { CutFromLogs = [] }, null),
        ["incomplete"] = (static r => r with { Incomplete = 4 }, "node1 has not recovered all the data it lost"),
        ["rows lost"] = (
            static r => r with { Epoch = r.Epoch + 1, Losses = [new(HasNoCopy: true, ["id2"], ["shop.cart"])] },
            "^Reads and writes of some rows of shop.cart fail: all their copies were lost with the data of node2$"),
        ["quorum of copies lost"] = (
            static r => r with { Epoch = r.Epoch + 1, Losses = [new(HasNoCopy: false, ["id2", "id3"], ["shop.cart"])] },
            "^Acknowledged writes to shop.cart may be missing: .* of node2 and node3$"),
        ["damaged store"] = (static r => r with { DamagedStore = "it is the only node" }, "stays in service because it is the only node$"),
        ["lost votes"] = (static r => r with { RecoversVotes = true }, "^Conditional writes .*its Paxos state remains"),
        ["starting"] = (static r => r with { Serving = false }, "^Clients cannot connect to node1: it is starting"),
        ["old disk"] = (
            static r => r with { Serving = false, OldDisk = true, JoinObstacle = "its disk is an earlier copy" },
            "^node1 serves no clients .*: its disk is an earlier copy$"),
        ["alone"] = (static r => r with { IsConfiguredAlone = true }, "names only itself in InitialNodes"),
        ["new certificate"] = (static r => r with { CertificateEnds = FakeCluster.Now.AddDays(31) }, null),
        ["old certificate"] = (
            static r => r with { CertificateEnds = FakeCluster.Now.AddDays(9) }, "will fail in 9d 0h: .* expires on 2030-01-10"),
        ["expired certificate"] = (static r => r with { CertificateEnds = FakeCluster.Now }, "^New connections to node1 fail: .* expired"),
        ["few failures"] = (static r => r with { Requests = Requests(100, "Failed", 4) }, null),
        ["one failure"] = (static r => r with { Requests = Requests(1, "Failed", 1) }, null),
        ["one client times out"] = (static r => r with { Requests = Requests(4, "Failed", 4) }, "100 % of the requests through node1"),
        ["rare failures"] = (static r => r with { Requests = Requests(10_000, "Failed", 99) }, null),
        ["overload"] = (
            static r => r with { Requests = Requests(1_000, "Overloaded", 250) },
            "25 % of the requests through node1 .*overloaded"),
        ["compared"] = (static r => Compared(r, new("id2", 800), "node2 is ahead"), null),
        ["new table"] = (static r => Compared(r, new("id2", null) { SecondsUnknown = 5 }), null),
        ["never compared"] = (
            static r => Compared(r, new("id2", null) { SecondsUnknown = 1_000 }),
            "^Replicas of shop.cart .* 16min 40s$"),
        ["comparison fails"] = (
            static r => Compared(r, new("id2", 1_000), "id2 refused"), @"node1 and node2 have not .* \(node2 refused\)$"),
        ["equal Raft members"] = (static r => InGroup(r), null),
        ["different Raft members"] = (
            static r => InGroup(r, "bank.accounts"),
            "^Reads of bank.accounts can be wrong .* node1, node2 and node3 do not have the same rows"),
        ["repair off"] = (static r => r with { RepairIntervalSeconds = 0 }, "Repair:Enabled is false on node1"),
        ["busy feed"] = (static r => r with { Feeds = [new FeedReport("shop", "orders", 9_000, 5)] }, null),
        ["stalled feed"] = (
            static r => r with { Feeds = [new FeedReport("shop", "orders", 1_200, 200)] },
            "shop.orders get writes 3min 20s late: 1,200 writes"),
        ["moving"] = (static r => r with { Moving = new MovingReport("Filling", 9, 1) }, null),
        ["recent backup"] = (static r => r with { Backup = Hourly }, null),
        ["old backup"] = (static r => r with { Backup = Backup(10_000, null) }, "^Backups fail, .* the last 2h 46min"),
        ["failed backup"] = (static r => r with { Backup = Backup(60, "access denied") }, @"access denied \(seen by node1\)$"),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [InlineData(1_000.0, ", and at the present rate the disk of node2 is full in 2h 0min")]
    [InlineData(0.001, "")]
    [InlineData(0.0, "")]
    [InlineData(-1_000.0, "")]
    [InlineData(null, "")]
    public void Held_sweeps_name_the_node_that_they_wait_for_and_the_first_disk_to_fill(double? growth, string forecast)
    {
        var cluster = new FakeCluster().Kill(3)
            .ChangeAll(r => r with { HeldSweeps = [new("shop", "log", ["id3"])], FreeBytes = 72_000_000, GrowthBytesPerSecond = growth })
            .Change(2, static r => r with { FreeBytes = 7_200_000 });

        Assert.Contains(
            $"Expired and deleted rows of shop.log stay on disk{forecast}: their sweeps are held up by node3", cluster.Headlines);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_fault_has_one_finding_and_a_healthy_state_has_none(string name)
    {
        var (change, expected) = Cases[name];

        var headlines = new FakeCluster().Change(1, change).Headlines;

        Assert.Equal(expected is null ? 0 : 1, headlines.Length);
        Assert.All(headlines, headline => Assert.Matches(expected!, headline));
    }

    [Theory]
    [InlineData(4, "`coterie repair --accept-loss NODE`.")]
    [InlineData(0, "`coterie replace` or `coterie remove`.")]
    public void A_recovery_names_the_command_that_ends_its_wait_for_a_lost_node(int incomplete, string command)
    {
        var cluster = new FakeCluster().Change(1, report => report with { Incomplete = incomplete, RecoversVotes = true });

        Assert.EndsWith(command, Assert.Single(cluster.Survey.Findings()).Next, StringComparison.Ordinal);
    }

    [Fact]
    public void Heartbeats_give_a_sickness_only_if_the_node_does_not_answer()
    {
        var cluster = new FakeCluster().ChangePeer(2, static peer => peer with { Sickness = ["bad network"] });

        Assert.Empty(cluster.Headlines);
        Assert.Equal(["Requests through node2 can time out: node2 is sick: bad network"], cluster.Silence(2).Headlines);
    }

    [Fact]
    public void A_lack_of_CPU_time_is_not_called_a_bad_network() => Assert.Equal(
        ["Requests through node1 are slow, and can time out: node1 is sick: too little CPU time"],
        new FakeCluster().Change(1, static report => report with { Sickness = ["too little CPU time"] }).Headlines);

    [Fact]
    public void A_cut_link_is_named_by_its_other_end() => Assert.Equal(
        ["Requests through node1 can time out: node1 is sick: bad network, and it cannot reach node3"],
        new FakeCluster().Cut(1, 3).Change(1, static report => report with { Sickness = ["bad network"] }).Headlines);

    [Fact]
    public void Replicas_are_not_overdue_while_one_is_down_or_has_just_returned()
    {
        FakeCluster Overdue() => new FakeCluster().Change(1, static report => Compared(report, new("id2", 5_000)));

        Assert.Equal(FindingKinds.NodeDown, Assert.Single(Overdue().Kill(2).Survey.Findings()).Kind);
        Assert.Empty(Overdue().Change(2, static report => report with { UptimeSeconds = 30 }).Headlines);
    }

    [Fact]
    public void A_move_is_stuck_while_a_member_is_down() => Assert.Contains(
        "Data cannot finish moving for the join of node4: node2 is down",
        new FakeCluster(4).Kill(2).ChangePeer(4, static peer => peer with { Membership = Membership.Joining })
            .ChangeAll(static report => report with { Moving = new MovingReport("Filling", 9, 1) }).Headlines);

    [Fact]
    public void One_recent_backup_suffices_even_if_another_node_has_not_heard_of_it() => Assert.Empty(new FakeCluster()
        .Change(1, static report => report with { Backup = Backup(90_000, null) })
        .Change(2, static report => report with { Backup = Hourly }).Headlines);

    [Fact]
    public void A_dead_node_does_not_hide_failing_backups() => Assert.Matches(
        "^Backups fail, .*access denied",
        new FakeCluster().Kill(2).Change(1, static report => report with { Backup = Backup(60, "access denied") }).Headlines[^1]);

    [Fact]
    public void A_processor_is_behind_after_a_minute_whether_it_runs_or_not()
    {
        var behind = Invoices with { LagRecords = 1_500, LagSeconds = 90 };

        Assert.Empty(new FakeCluster { Processor = behind with { LagSeconds = 5 } }.Headlines);
        Assert.Equal(
            ["The processor 'invoices' is 1min 30s behind shop.orders, by 1,500 records: no instance of it is running"],
            new FakeCluster { Processor = behind }.Headlines);
        Assert.Matches("has not caught up", Assert.Single(new FakeCluster { Processor = behind with { Instances = 2 } }.Headlines));
    }

    [Fact]
    public void A_long_rebuild_is_a_finding_only_if_it_cannot_end()
    {
        var rebuild = Invoices with { Rebuilding = true, LagSeconds = 900, Instances = 1 };

        Assert.Empty(new FakeCluster { Processor = rebuild }.Headlines);
        Assert.Matches("which needs all replicas$", new FakeCluster { Processor = rebuild }.Kill(2).Headlines[^1]);
    }

    [Fact]
    public void Processors_that_cannot_be_checked_are_a_finding_unless_a_dead_node_or_a_lost_quorum_explains_it()
    {
        Assert.Matches("shop.l could not be checked", Assert.Single(new FakeCluster { UnreadableLeases = ["shop.l"] }.Headlines));
        Assert.Matches("node2 is down$", Assert.Single(new FakeCluster { UnreadableLeases = ["shop.l"] }.Kill(2).Headlines));
        Assert.Matches("there is only 1$", Assert.Single(new FakeCluster(1) { UnreadableLeases = ["shop.l"] }.Headlines));
    }

    [Fact]
    public void Outages_come_before_warnings() => Assert.Equal(
        [FindingKinds.FloorsAhead, FindingKinds.NodeDown],
        new FakeCluster().Kill(2).Change(1, static report => report with { FloorsAhead = 1 }).Survey.Findings().Select(static f => f.Kind));

    [Fact]
    public void Every_kind_of_finding_and_every_alert_links_to_a_heading_of_the_troubleshooting_guide()
    {
        var headings = File.ReadLines(InRepository("docs/guide/troubleshooting.md")).Where(static line => line.StartsWith('#'))
            .Select(static line => line.TrimStart('#', ' ').ToLowerInvariant().Replace(' ', '-')).ToHashSet();
        var kinds = typeof(FindingKinds).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(static kind => $"{kind.GetValue(null)}");
        var alerts = File.ReadAllText(InRepository("packaging/monitoring/coterie-alerts.yml")).Split("- alert: ").Skip(1);

        Assert.All(kinds, kind => Assert.Contains(kind, headings));
        Assert.All(alerts, alert => Assert.Contains(GuideLink().Match(alert).Groups[1].Value, headings));
    }

    /// <summary><c>tests/Packages</c> runs that file with promtool.</summary>
    [Fact]
    public void The_test_of_the_alerts_has_each_reason_for_failing_requests() => Assert.All(
        Enum.GetNames<Server.FailureReason>(),
        static reason => Assert.Contains(
            $"coterie_cql_failures_total{{instance=\"{reason}\", reason=\"{reason}\"}}",
            File.ReadAllText(InRepository("tests/Packages/alerts.yml")),
            StringComparison.Ordinal));

    private static string InRepository(string path, [CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", path);

    private static BackupReport Backup(double age, string? problem) =>
        new() { To = "s3://b", EverySeconds = 3_600, Last = "b1", AgeSeconds = age, Problem = problem };

    private static RequestsReport Requests(long count, string reason, long failed) =>
        new(count, new Dictionary<string, long> { [reason] = failed });

    private static StatusReport InGroup(StatusReport report, params string[] differing) =>
        report with { Groups = [new GroupReport("g", ["id1", "id2", "id3"], "Leader", "id1", 1, 5, 5, 0, 1) { Differing = differing }] };

    private static StatusReport Compared(StatusReport report, BoundReport bound, string? failure = null) =>
        report with { Tables = [new("shop", "cart", [new PairReport(bound.Peer, failure)]) { Bounds = [bound] }] };

    [GeneratedRegex("runbook: docs/guide/troubleshooting.md#([a-z-]+)")]
    private static partial Regex GuideLink();
}
