using Coterie.Host.Admin;
using Coterie.Host.Admin.Findings;

namespace Coterie.Host.Tests.Findings;

public sealed class ConnectionFindingsTests
{
    [Theory]
    [InlineData("Certificate", "coterie cert node")]
    [InlineData("Closed", "Peer:Tls")]
    [InlineData("Version", "coterie format")]
    [InlineData("Clock", "timedatectl")]
    public void Members_that_answer_are_not_called_down_and_not_given_up(string kind, string remedy)
    {
        var findings = Failing(kind, 2, 3).Survey.Findings();

        Assert.Equal("node1 cannot connect to node2 and node3: at node2, for example, the reason", findings[0].Headline);
        Assert.Contains(remedy, findings[0].Next, StringComparison.Ordinal);
        Assert.Equal("node2 and node3 are running but not connected", findings[1].Cause);
        Assert.DoesNotContain(findings, static finding => finding.Next.Contains("take-over", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("NameLookup", "DNS")]
    [InlineData("OtherCluster", "ClusterName")]
    [InlineData("OtherNode", "empty disk")]
    public void A_member_that_is_not_found_is_down_and_the_reason_is_given(string kind, string remedy)
    {
        var findings = Failing(kind, 2).Survey.Findings();

        Assert.Equal(["the reason", "node2 is down"], findings.Select(static finding => finding.Cause));
        Assert.Contains(remedy, findings[0].Next, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NoAnswer")]
    [InlineData("AKindOfALaterVersion")]
    public void A_silent_member_is_only_down(string kind) =>
        Assert.Equal("node-down", Assert.Single(Failing(kind, 2).Survey.Findings()).Kind);

    [Fact]
    public void No_takeover_is_suggested_if_mending_a_connection_restores_the_majority()
    {
        Finding[] findings =
            [.. Failing("Certificate", 2).Kill(3).Survey.Findings(), .. new FakeCluster().Kill(3).Cut(1, 2).Survey.Findings()];

        Assert.Contains(findings, static finding => finding.Outage);
        Assert.DoesNotContain(findings, static finding => finding.Next.Contains("take-over", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_has_not_joined_names_the_address_that_refuses_it()
    {
        var cluster = new FakeCluster(1).ChangeAll(static report =>
            report with { Nodes = [], ConnectFailures = [new(null, "10.0.0.9:7000", "Certificate", "the reason")] });

        Assert.Equal("the node cannot connect to 10.0.0.9:7000: the reason", cluster.Headlines[1]);
    }

    [Theory]
    [InlineData(1, -1, false)]
    [InlineData(2, -1, false)]
    [InlineData(2, 5, false)]
    [InlineData(2, 60, true)]
    public void No_node_can_be_stopped_once_any_certificate_has_expired(int node, int minutesLeft, bool canStop)
    {
        var cluster = new FakeCluster().Change(node, report => report with { CertificateEnds = FakeCluster.Now.AddMinutes(minutesLeft) });

        Assert.Equal(canStop, cluster.ReasonsNotToStop(1) is []);
    }

    [Theory]
    [InlineData(1, 3, "After a restart, node1 could not connect to node3: the reason")]
    [InlineData(2, 1, "After a restart, node2 could not connect to node1: the reason")]
    [InlineData(2, 3, null)]
    public async Task New_connections_from_and_to_the_node_that_stops_must_work(int from, int to, string? reason)
    {
        var survey = new FakeCluster().ChangeAll(static report => report with { Version = "0.12.0" }).Survey;
        ConnectFailureReport failure = new($"id{to}", "", "Certificate", "the reason");

        var reasons = await ReconnectCheck.RunAsync(survey, [survey.ById["id1"]], tester =>
            Task.FromResult<NewConnectionsReport?>(new(tester.Peer.Id == $"id{from}" ? [failure] : [])));

        Assert.Equal(reason, reasons.SingleOrDefault()?.Headline);
    }

    [Fact]
    public async Task A_running_node_that_does_not_answer_may_not_come_back()
    {
        Assert.Single(await UnansweredAsync(new FakeCluster().Silence(2)));

        // Neither a node that is down nor one of an earlier version is asked.
        Assert.Empty(await UnansweredAsync(new FakeCluster().Kill(2)));
        Assert.Empty(await UnansweredAsync(new FakeCluster()));

        static Task<IReadOnlyList<Finding>> UnansweredAsync(FakeCluster cluster)
        {
            var survey = cluster.Survey;
            return ReconnectCheck.RunAsync(survey, [survey.ById["id2"]], static _ => Task.FromResult<NewConnectionsReport?>(null));
        }
    }

    [Theory]
    [InlineData("systemd", "Start node2 again: `systemctl start coterie`.")]
    [InlineData("kubernetes", "Start node2 again: `kubectl describe pod POD`")]
    [InlineData("dev", "Start node2 again: `coterie start --config FILE`")]
    [InlineData(null, "Start node2 again. ")]
    public void The_advice_is_for_the_place_where_the_nodes_run(string? runBy, string advice) => Assert.StartsWith(
        advice, new FakeCluster().Kill(2).ChangeAll(
            report => report with { RunBy = runBy }).Survey.Findings()[0].Next, StringComparison.Ordinal);

    [Theory]
    [InlineData("systemd", "coterie cert node")]
    [InlineData("kubernetes", "tls.generation")]
    public void The_advice_on_a_certificate_is_for_the_place_where_the_nodes_run(string runBy, string advice)
    {
        var survey = Failing("Certificate", 2)
            .Change(1, report => report with { RunBy = runBy, CertificateEnds = DateTimeOffset.UnixEpoch, CertificateProblem = "no key" })
            .Survey;
        var findings = survey.Findings().Where(static finding => finding.Kind != FindingKinds.NodeDown).ToList();

        Assert.Equal(3, findings.Count);
        Assert.All(findings, finding => Assert.Contains(advice, finding.Next, StringComparison.Ordinal));
    }

    private static FakeCluster Failing(string kind, params int[] nodes) => new FakeCluster().Kill(nodes).Change(1, report =>
        report with { ConnectFailures = [.. nodes.Select(node => new ConnectFailureReport($"id{node}", "", kind, "the reason"))] });
}
