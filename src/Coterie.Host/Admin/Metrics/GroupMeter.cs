using System.Diagnostics.Metrics;
using Coterie.Node;
using Coterie.Raft;
using Coterie.Replica.RaftGroups;

namespace Coterie.Host.Admin;

/// <summary>Metrics for the Raft groups of leader-based keyspaces: one series per group that the node belongs to.</summary>
internal static class GroupMeter
{
    public static void Add(Meter meter, CoterieNode node)
    {
        Gauge("leads", "Whether this node leads the group", static one => one.Role == RaftRole.Leader ? 1 : 0);
        Gauge("role", "0 follower, 1 pre-candidate, 2 candidate, 3 leader", static one => (long)one.Role);
        Gauge("has_leader", "Whether this member knows of a leader", static one => one.Leader is null ? 0 : 1);
        Gauge("term", "The term that this member is in", static one => one.Term);
        Gauge("committed", "Index of the last entry known to be committed", static one => one.Committed);
        Gauge("applied", "Index of the last entry that is in the tables", static one => one.Applied);
        Gauge("log_bytes", "Bytes of the entries kept", static one => one.LogBytes);

        // One series for the node, so that the alert's metric exists without any group too.
        meter.CreateObservableGauge(
            "coterie.group_tables_differing", () => node.Groups.Sum(one => (long)node.DifferingIn(one.Group.Id).Count), null,
            "Tables found to differ among the members of a group, over all groups");
        meter.CreateObservableCounter(
            "coterie.group_leader_changes", () => Series(node, static one => one.LeaderChanges), null, "Leader changes seen by this member");

        void Gauge(string name, string description, Func<GroupStatus, long> read) =>
            meter.CreateObservableGauge($"coterie.group_{name}", () => Series(node, read), null, description);
    }

    private static IEnumerable<Measurement<long>> Series(CoterieNode node, Func<GroupStatus, long> read) =>
        node.Groups.Select(one => new Measurement<long>(read(one), new KeyValuePair<string, object?>("group", one.Group.Id.ToString())));
}
