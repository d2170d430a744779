using System.Text.Json;
using System.Text.Json.Serialization;
using Coterie.Model.Metadata.Ring;

namespace Coterie.Host.Admin.Findings;

/// <summary>
/// What the nodes that answer report about a cluster. <c>coterie status</c> and the console both collect it, and compute the findings from
/// it alone. It needs no quorum: one node's answers suffice.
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

        // Nodes disagree during a partition. The largest side is the one that clients can still use.
        var widest = own.Values.MaxBy(static report => (report.Nodes.Count(static peer => peer.Up), report.Serving != false, report.Epoch));
        var seen = (widest?.Nodes ?? []).ToDictionary(static peer => peer.Id, StringComparer.Ordinal);
        Members =
        [
            .. (Newest?.Nodes ?? [])
                .Select(peer => new Member(peer, nameOf(peer), own.GetValueOrDefault(peer.Id), seen.GetValueOrDefault(peer.Id, peer).Up))
                .OrderBy(static member => member.Name, StringComparer.Ordinal),
        ];
        ById = Members.ToDictionary(static member => member.Peer.Id, StringComparer.Ordinal);
    }

    public IReadOnlyList<StatusReport> Reports { get; }

    /// <summary>The report with the latest metadata. Null if no node has answered.</summary>
    public StatusReport? Newest { get; }

    /// <summary>All members, by name.</summary>
    public IReadOnlyList<Member> Members { get; }

    public IReadOnlyDictionary<string, Member> ById { get; }

    /// <summary>The members that have answered, with their reports.</summary>
    public IEnumerable<(Member Member, StatusReport Report)> Answering =>
        Members.Where(static member => member.Report is not null).Select(static member => (member, member.Report!));

    /// <summary>Null if the contact node runs a version before 0.11.0. The same holds for the next two.</summary>
    public PlacementReport? Placement { get; init; }

    public RecoveryReport? Recovery { get; init; }

    public ProcessorsReport? Processors { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>The members with these ids, by name.</summary>
    public List<Member> MembersOf(IEnumerable<string> ids) =>
        [.. ids.Distinct().Select(ById.GetValueOrDefault).OfType<Member>().OrderBy(static member => member.Name, StringComparer.Ordinal)];

    /// <summary>Computes all findings, outages first. The list is empty for a healthy cluster.</summary>
    public IReadOnlyList<Finding> Findings() => Members.Count == 0 ? [NodeFindings.WithoutMembers(this)] :
    [
        .. QuorumFindings.Of(this)
            .Concat(NodeFindings.Of(this))
            .Concat(RequestFindings.Of(this))
            .Concat(UpkeepFindings.Of(this))
            .OrderByDescending(static finding => finding.Outage),
    ];
}

/// <param name="Report">The member's own status; null if it has not answered.</param>
/// <param name="IsUp">Whether the largest side of the cluster sees the member alive.</param>
internal sealed record Member(PeerReport Peer, string Name, StatusReport? Report, bool IsUp)
{
    /// <summary>A node that is too sick to report its status may still answer heartbeats.</summary>
    public IReadOnlyList<string> Sickness => Report?.Sickness ?? (IsUp ? Peer.Sickness : null) ?? [];

    /// <summary>Whether the member has lost its store, and needs all its peers to get it back.</summary>
    public bool IsRecovering => Report is { Incomplete: > 0 } or { RecoversVotes: true };

    /// <summary>Why the member takes no part in quorums; null if it does.</summary>
    public Trouble? Absence => IsUp ? null
        : Peer.Removed ? Trouble.Removed
        : Report is null ? Trouble.Down
        : Report.Serving == false ? Trouble.Starting
        : Trouble.CutOff;

    /// <summary>Why the member acknowledges no writes; null if it does.</summary>
    public Trouble? WriteTrouble => Absence ?? (Report?.Disk == "full" ? Trouble.Full : null);

    /// <summary>Why the member refuses some or all reads; null if it answers them.</summary>
    public Trouble? ReadTrouble => Absence ?? (Report?.Incomplete > 0 ? Trouble.Incomplete : null);
}

/// <summary>A state of members, as the end of a sentence about one or several of them.</summary>
internal sealed record Trouble(string OfOne, string OfSeveral)
{
    public static Trouble Down { get; } = new("is down", "are down");

    public static Trouble Removed { get; } = new("was removed", "were removed");

    public static Trouble Starting { get; } = new("is starting", "are starting");

    public static Trouble CutOff { get; } = new("is cut off from the other nodes", "are cut off from the other nodes");

    public static Trouble Full { get; } = new("has a full disk", "have full disks");

    public static Trouble Incomplete { get; } = new("is recovering lost data", "are recovering lost data");

    public static Trouble Refusing { get; } = new("refuses writes", "refuse writes");

    public static Trouble Sick { get; } = new("is sick", "are sick");

    public static Trouble Silent { get; } = new("does not answer", "do not answer");
}

/// <summary>The JSON context of the reports that only findings need.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(PlacementReport))]
[JsonSerializable(typeof(ProcessorsReport))]
[JsonSerializable(typeof(RecoveryReport))]
internal sealed partial class SurveyJson : JsonSerializerContext;
