using System.Globalization;
using Coterie.Cluster.Transport;
using Coterie.Host.Network.Tls;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Finds why connections between nodes fail, or soon will: certificates, versions, clocks, names and other clusters.</summary>
internal static class ConnectionFindings
{
    public const string MendFirst = "First mend the connections that fail.";

    public static IEnumerable<Finding> Of(ClusterSurvey survey) =>
        Failures(survey).Concat(survey.Reports.SelectMany(report => Certificates(survey, report)));

    /// <summary>
    /// Describes connection failures of one kind: the peers, the cause and the remedy. Each failure can have different details,
    /// such as the subject of a certificate, so the first peer's serve as an example.
    /// </summary>
    public static (string Peers, string Cause, string Next) Explain(ClusterSurvey survey, IEnumerable<ConnectFailureReport> failures)
    {
        var byPeer = failures.Select(one => (Peer: NameOf(survey, one), one.Failure)).DistinctBy(static one => one.Peer)
            .OrderBy(static one => one.Peer, StringComparer.Ordinal).ToList();
        var (peer, failure) = byPeer[0];
        var cause = byPeer.Count == 1 ? failure.Detail : $"at {peer}, for example, {failure.Detail}";
        return (List(byPeer.Select(static one => one.Peer)), cause, Remedy(failure.Kind, survey.Deployment));
    }

    /// <summary>
    /// Returns a finding for each kind of connection failure. Peers that simply do not answer are left out, because
    /// <see cref="QuorumFindings"/> reports them as down.
    /// </summary>
    private static IEnumerable<Finding> Failures(ClusterSurvey survey) =>
        from report in survey.Reports
        from one in report.ConnectFailures ?? []
        where one.Failure.Kind != ConnectFailureKind.NoAnswer && IsNeeded(report, one)
        group (By: NameOf(survey, report), Failure: one) by one.Failure.Kind into same
        let explained = Explain(survey, same.Select(static one => one.Failure))
        select new Finding
        {
            Kind = FindingKinds.CannotConnect,
            Outage = same.Any(static one => one.Failure.IsFromPeer) && QuorumFindings.IsAnyLost(survey),
            Effect = $"{List(same.Select(static one => one.By).Order(StringComparer.Ordinal))} cannot connect to {explained.Peers}",
            Cause = explained.Cause,
            Next = explained.Next,
        };

    /// <summary>
    /// Whether a failed connection matters: the reporting node has not joined a cluster yet, or the peer is a
    /// member that it sees as down.
    /// </summary>
    private static bool IsNeeded(StatusReport report, ConnectFailureReport failure) =>
        report.Nodes.Count == 0 || report.Nodes.Any(peer => peer.Id == failure.Node && peer is { Up: false, Removed: false });

    private static string Remedy(ConnectFailureKind kind, Deployment deployment) => kind switch
    {
        ConnectFailureKind.Certificate =>
            $"Renew the certificate that is not accepted. {deployment.Renew} "
            + "If it is valid, compare the clocks and `Tls:Authorities` on these nodes.",
        ConnectFailureKind.Closed => $"Compare `Peer:Tls` on these nodes, and read the log of the node that closes them{deployment.Log}. "
            + "If a proxy accepts its connections, that node may be down instead.",
        ConnectFailureKind.Version => "Start the older node with the version that the others run. `coterie format` shows the levels.",
        ConnectFailureKind.Clock => "Correct the wrong clock: `timedatectl set-ntp true`. The node needs no restart.",
        ConnectFailureKind.NameLookup when deployment == Deployment.Kubernetes =>
            "A pod has no name while it does not run. If it runs, check the headless service and the cluster's DNS.",
        ConnectFailureKind.NameLookup => "The node may well be running. Check the name with `getent hosts NAME`, and mend DNS.",
        ConnectFailureKind.OtherCluster => "Check the `ClusterName`, `DataDirectory` and `InitialNodes` of the node at that address. "
            + "If it has formed a new cluster on an empty disk, stop it, move its data away, and start it with `Join`.",
        ConnectFailureKind.Abandoned => OldDiskFindings.ForAbandoned,
        ConnectFailureKind.OtherHistory =>
            $"If a rollback is under way, start the remaining nodes on its snapshot. Otherwise: {OldDiskFindings.ForDispute}",
        ConnectFailureKind.OtherNode => "Ask the node at that address for its status. "
            + "One that has started with an empty disk takes its old identity back by itself.",
        _ => "Check the firewall and the routes for the peer port, in both directions.",
    };

    private static IEnumerable<Finding> Certificates(ClusterSurvey survey, StatusReport report)
    {
        var (name, now) = (NameOf(survey, report), survey.Now);
        if (report.CertificateEnds is { } end && end - now < TlsOptions.WarnsBefore)
        {
            var (hasExpired, day) = (end <= now, end.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));
            yield return new Finding
            {
                Kind = FindingKinds.CertificateExpires,
                Outage = hasExpired,
                Effect = $"New connections to {name} {(hasExpired ? "fail" : $"will fail in {Age((end - now).TotalSeconds)}")}",
                Cause = $"it has a certificate that {(hasExpired ? "expired" : "expires")} on {day} (its own or an issuer's)",
                Next = $"{survey.Deployment.Renew} If the authority expires, all nodes need a new one first.",
            };
        }

        if (report.CertificateProblem is { } problem)
        {
            yield return new Finding
            {
                Kind = FindingKinds.CertificateUnusable,
                Effect = $"{name} could not rejoin the cluster after a restart",
                Cause = problem,
                Next = survey.Deployment.Renew,
            };
        }
    }

    private static string NameOf(ClusterSurvey survey, StatusReport report) =>
        survey.ById.GetValueOrDefault(report.Node)?.Name ?? "the node";

    private static string NameOf(ClusterSurvey survey, ConnectFailureReport failure) =>
        survey.ById.GetValueOrDefault(failure.Node ?? "")?.Name ?? failure.Address;
}
