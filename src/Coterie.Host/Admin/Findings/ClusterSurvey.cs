using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Host.Admin.Findings;

/// <summary>
/// The status reports of the reachable nodes. <c>coterie status</c> and the console both collect them, and compute the findings from them
/// alone. That needs no quorum: one node's reports suffice.
/// </summary>
internal sealed class ClusterSurvey
{
    /// <param name="reports">The status of each node that has answered.</param>
    /// <param name="nameOf">How text refers to a member.</param>
    public ClusterSurvey(IReadOnlyList<StatusReport> reports, Func<PeerReport, string> nameOf)
    {
        Reports = reports;
        Newest = reports.MaxBy(static report => (report.Nodes.Count > 0, report.Epoch));
        var own = reports.Where(report => report.ClusterId == Newest!.ClusterId).DistinctBy(static report => report.Node)
            .ToDictionary(static report => report.Node, StringComparer.Ordinal);

        // Take liveness from the node that sees the most members up. Nodes disagree during a network partition, and the largest
        // side is the one that clients can still use.
        var widest = own.Values.MaxBy(static report => (report.Nodes.Count(static peer => peer.Up), report.Serving != false, report.Epoch));
        var seen = (widest?.Nodes ?? []).ToDictionary(static peer => peer.Id, StringComparer.Ordinal);
        var failures = own.Values.SelectMany(static report => report.ConnectFailures ?? [])
            .ToLookup(static one => one.Node, static one => one.Failure, StringComparer.Ordinal);
        Members =
        [
            .. (Newest?.Nodes ?? [])
                .Select(peer => new Member(peer, nameOf(peer), own.GetValueOrDefault(peer.Id), seen.GetValueOrDefault(peer.Id, peer).Up)
                {
                    ConnectFailures = [.. failures[peer.Id]],
                })
                .OrderBy(static member => member.Name, StringComparer.Ordinal),
        ];
        ById = Members.ToDictionary(static member => member.Peer.Id, StringComparer.Ordinal);
    }

    public IReadOnlyList<StatusReport> Reports { get; }

    /// <summary>The report with the latest metadata. Null if no node has answered.</summary>
    public StatusReport? Newest { get; }

    /// <summary>All members, sorted by name.</summary>
    public IReadOnlyList<Member> Members { get; }

    public IReadOnlyDictionary<string, Member> ById { get; }

    /// <summary>The members that have answered, with their reports.</summary>
    public IEnumerable<(Member Member, StatusReport Report)> Answering =>
        Members.Where(static member => member.Report is not null).Select(static member => (member, member.Report!));

    /// <summary>
    /// The replicas and quorums of the keyspaces. Null if the contact node did not supply this report, as before version 0.11.0.
    /// <see cref="Recovery"/> and <see cref="Processors"/> are null for the same reason.
    /// </summary>
    public PlacementReport? Placement { get; init; }

    public RecoveryReport? Recovery { get; init; }

    public ProcessorsReport? Processors { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>
    /// How the nodes are deployed, such as on Kubernetes. Members that are down are assumed to be deployed like those that answer.
    /// </summary>
    public Deployment Deployment =>
        Deployment.Named(Reports.Select(static report => report.RunBy).FirstOrDefault(static by => by is not null));

    /// <summary>The members with these ids, sorted by name.</summary>
    public List<Member> MembersOf(IEnumerable<string> ids) =>
        [.. ids.Distinct().Select(ById.GetValueOrDefault).OfType<Member>().OrderBy(static member => member.Name, StringComparer.Ordinal)];

    /// <summary>Computes all findings, outages first. The list is empty for a healthy cluster.</summary>
    public IReadOnlyList<Finding> Findings()
    {
        if (Members.Count == 0)
        {
            return [NodeFindings.WithoutMembers(this), .. ConnectionFindings.Of(this)];
        }

        var all = ConnectionFindings.Of(this)
            .Concat(LossFindings.Of(this))
            .Concat(QuorumFindings.Of(this))
            .Concat(OldDiskFindings.Of(this))
            .Concat(NodeFindings.Of(this))
            .Concat(RequestFindings.Of(this))
            .Concat(DriverFindings.Of(this))
            .Concat(UpkeepFindings.Of(this));
        return [.. all.OrderByDescending(static finding => finding.Outage)];
    }

    /// <summary>
    /// Computes the weak points of the cluster's layout. They are separate from the findings, so that a healthy cluster has no findings.
    /// </summary>
    public IReadOnlyList<Finding> Advice() => [.. LayoutAdvice.Of(this)];
}

/// <summary>The JSON context of the reports that only findings and takeovers need.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(NewConnectionsReport))]
[JsonSerializable(typeof(PlacementReport))]
[JsonSerializable(typeof(ProcessorsReport))]
[JsonSerializable(typeof(RecoveryReport))]
[JsonSerializable(typeof(StalenessReport))]
internal sealed partial class SurveyJson : JsonSerializerContext;
