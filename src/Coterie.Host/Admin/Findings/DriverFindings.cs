using Coterie.Host.Configuration;
using static Coterie.Host.Admin.Findings.FindingText;

namespace Coterie.Host.Admin.Findings;

/// <summary>Finds connected drivers that cannot work with the cluster's addresses.</summary>
internal static class DriverFindings
{
    public static IEnumerable<Finding> Of(ClusterSurvey survey)
    {
        var drivers = survey.Reports.SelectMany(static report => report.DriversIgnoringPorts ?? [])
            .Distinct().Order(StringComparer.Ordinal);
        var shared = survey.Members.Where(static member => !member.Peer.Removed)
            .GroupBy(static member => AddressName.Parse(member.Peer.CqlAddress)?.Host).FirstOrDefault(static same => same.Count() > 1);
        if (shared is null || !drivers.Any())
        {
            yield break;
        }

        yield return new Finding
        {
            Kind = FindingKinds.DriverIgnoresPorts,
            Effect = $"Clients with {List(drivers)} use one node at each IP address, and can lose all nodes when one stops or leaves",
            Cause = $"they tell nodes apart by IP address alone, and {List(shared)} share {shared.Key}",
            Next = survey.Deployment == Deployment.Kubernetes
                ? "A pod has one address. Use another driver, or move to a release with `nodesPerPod` 1 and more `replicas`."
                : "Give each node an IP address of its own, with `NodesApartBy=Address`.",
        };
    }
}
