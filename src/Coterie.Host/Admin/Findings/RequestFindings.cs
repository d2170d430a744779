using Coterie.Server;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>
/// Reports failing client requests, from the errors that the nodes have counted. This also covers causes that no other finding detects.
/// </summary>
internal static class RequestFindings
{
    // The least number and share of failed requests for which a node is reported. Single requests fail in a healthy cluster too, as
    // when conditional writes contend.
    private const int FailuresMin = 5;
    private const double ShareMin = 0.01;

    /// <summary>
    /// The least number of failures to report if most requests fail. It is lower, because a client that waits for each
    /// timeout sends few requests.
    /// </summary>
    private const int FailuresMinIfMostFail = 2;

    public static IEnumerable<Finding> Of(ClusterSurvey survey)
    {
        var counted = survey.Answering.Where(static one => one.Report.Requests is not null)
            .Select(static one => (one.Member, Requests: one.Report.Requests!)).ToList();
        foreach (var reason in Enum.GetValues<FailureReason>())
        {
            var failing = counted.FindAll(one => AreTooMany(FailuresOf(one.Requests), one.Requests.Count));
            if (failing.Count == 0)
            {
                continue;
            }

            var failures = failing.Sum(one => FailuresOf(one.Requests));
            var share = Math.Min(1, (double)failures / Math.Max(1, failing.Sum(static one => one.Requests.Count)));
            var nodes = List(failing.Select(static one => one.Member));
            var (cause, next) = Explain(reason, survey.Deployment);
            yield return new Finding
            {
                Kind = FindingKinds.RequestsFail,
                Outage = true,
                Effect = $"A few seconds ago, {Percent(share)} of the requests through {nodes} failed",
                Cause = cause,
                Next = $"This ends within 20 seconds after its cause. If it lasts and nothing else is listed, {next}",
            };

            long FailuresOf(RequestsReport requests) => requests.Failures.GetValueOrDefault(reason.ToString());
        }
    }

    private static bool AreTooMany(long failures, long requests) =>
        failures >= (2 * failures > requests ? FailuresMinIfMostFail : Math.Max(FailuresMin, ShareMin * requests));

    private static (string Cause, string Next) Explain(FailureReason reason, Deployment deployment) => reason switch
    {
        FailureReason.Unavailable => (
            "too few replicas were alive for their consistency level",
            "compare the clients' level with `DESCRIBE KEYSPACE`."),
        FailureReason.Overloaded => (
            "the nodes were overloaded, or a role was over its limits",
            "reduce the load or add nodes. The metric `coterie_cql_role_refused_total` names a role that is over its limits."),
        _ => (
            "replicas timed out or failed",
            $"look for slow requests and hot partitions in the log{deployment.Log}."),
    };
}
