using Coterie.Model.Time;

namespace Coterie.Coordinator;

/// <summary>
/// The replica report: which replicas answered a request, when and with which timestamp, and which were stale or repaired. It is collected
/// only if the client asks for it, and returned in the custom payload.
/// </summary>
public sealed class ReplicaReport
{
    public const string WriteRole = "write";
    public const string DataRole = "data";
    public const string DigestRole = "digest";

    public required IReadOnlyList<ReplicaReportEntry> Replicas { get; init; }

    /// <summary>The number of replicas that had to answer each part of the request.</summary>
    public required int Required { get; init; }

    /// <summary>
    /// The number of requests to replica sets that this report combines: one for each partition of a batch or IN, each token range of a
    /// scan, and each follow-up read. The sets may overlap.
    /// </summary>
    public int Parts { get; init; } = 1;

    /// <summary>Whether the keyspace is leader-based, in which case entries show the Raft leader and each replica's lag.</summary>
    public bool IsLeaderBased { get; init; }

    /// <summary>How stale the answer can be, if one replica gave it because the read accepts an age; otherwise null.</summary>
    public TimeSpan? Staleness { get; set; }

    /// <summary>Combines the reports of a request's parts: each replica's slowest reply, newest timestamp and any staleness.</summary>
    /// <param name="reports">The parts' reports; null for a part that has none.</param>
    public static ReplicaReport? Join(params ReadOnlySpan<ReplicaReport?> reports)
    {
        ReplicaReport? joined = null;
        foreach (var report in reports)
        {
            joined = joined is null || report is null ? joined ?? report : new ReplicaReport
            {
                Required = Math.Max(joined.Required, report.Required),
                Parts = joined.Parts + report.Parts,
                Staleness = new[] { joined.Staleness, report.Staleness }.Max(),
                IsLeaderBased = joined.IsLeaderBased || report.IsLeaderBased,
                Replicas = [.. joined.Replicas.Concat(report.Replicas).GroupBy(static entry => entry.Node).Select(static of => of.Aggregate(ReplicaReportEntry.Join))],
            };
        }

        return joined;
    }
}

/// <param name="Node">The replica.</param>
/// <param name="Asked">Whether the replica was sent a request.</param>
/// <param name="Role">The kind of request: a write, a data read or a digest read.</param>
/// <param name="AnsweredAfter">The replica's latency; null if it had not replied when the client was answered.</param>
/// <param name="Newest">
/// The newest timestamp that the replica returned or acknowledged. Null if there is none, and for leader-based writes, whose timestamp the
/// leader assigns.
/// </param>
/// <param name="Stale">Whether the replica was missing data that another one had.</param>
/// <param name="Repaired">Whether the missing data was written to it before the answer (BLOCKING), or a repair was started (ASYNC).</param>
public sealed record ReplicaReportEntry(NodeId Node, bool Asked, string Role, TimeSpan? AnsweredAfter, WriteTimestamp? Newest, bool Stale, bool Repaired)
{
    /// <summary>Whether the replica was the Raft leader.</summary>
    public bool Leads { get; init; }

    /// <summary>For a read from any replica, an upper bound on the number of committed Raft entries that this replica had not applied. Null if the replica was
    /// not queried or there was no leader to compare with.</summary>
    public long? Behind { get; init; }

    public static ReplicaReportEntry Join(ReplicaReportEntry one, ReplicaReportEntry other) => new(
        one.Node,
        one.Asked || other.Asked,
        other.Role == ReplicaReport.DataRole ? other.Role : one.Role,
        Latest(one.AnsweredAfter, other.AnsweredAfter),
        Latest(one.Newest, other.Newest),
        one.Stale || other.Stale,
        one.Repaired || other.Repaired)
    {
        Leads = one.Leads || other.Leads,
        Behind = Latest(one.Behind, other.Behind),
    };

    /// <summary>The greater of two values, where null is the least.</summary>
    private static T? Latest<T>(T? one, T? other)
        where T : struct => Comparer<T?>.Default.Compare(one, other) >= 0 ? one : other;
}
