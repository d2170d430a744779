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

    [Fact]
    public void A_node_that_has_not_checked_its_connections_cannot_be_stopped()
    {
        var survey = new FakeCluster().Survey;

        Assert.Single(StopCheck.OfNewConnections(survey, survey.Members[0], tried: null));
        Assert.Empty(StopCheck.OfNewConnections(survey, survey.Members[0], new NewConnectionsReport([])));
    }

    [Theory]
    [InlineData("systemd", "Start node2 again: `systemctl start coterie`.")]
    [InlineData("kubernetes", "Start node2 again: `kubectl describe pod POD`")]
    [InlineData("dev", "Start node2 again: `coterie start --config FILE`")]
    [InlineData(null, "Start node2 again. ")]
    public void The_advice_is_for_the_place_where_the_nodes_run(string? runBy, string advice) => Assert.StartsWith(
        advice, new FakeCluster().Kill(2).ChangeAll(
            report => report with { RunBy = runBy }).Survey.Findings()[0].Next, StringComparison.Ordinal);

    private static FakeCluster Failing(string kind, params int[] nodes) => new FakeCluster().Kill(nodes).Change(1, report =>
        report with { ConnectFailures = [.. nodes.Select(node => new ConnectFailureReport($"id{node}", "", kind, "the reason"))] });
}
