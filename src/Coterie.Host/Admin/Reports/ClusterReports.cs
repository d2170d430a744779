using Coterie.Cluster.Health;
using Coterie.Cluster.Membership;
using Coterie.Cluster.Ring.Moves;
using Coterie.Cluster.Staleness;
using Coterie.Coordinator.Hints;
using Coterie.Model.Metadata;
using Coterie.Model.Schema;
using Coterie.Repair;
using Coterie.Replica.RaftGroups;

namespace Coterie.Host.Admin;

/// <summary>Builds the admin reports. Pure functions of the metadata and the node's liveness view.</summary>
internal static class ClusterReports
{
    private const double RingLength = 18446744073709551616.0;

    public static StatusReport Status(
        ClusterMetadata metadata, ILiveness liveness, NodeId self, int processId, bool cqlOpen, TimeSpan uptime, long loadBytes,
        IReadOnlyList<HintsWaiting> hints, DateTimeOffset now)
    {
        var nodes = metadata.Nodes.Values
            .Select(node => new PeerReport(
                node.Id.ToString(),
                node.Datacenter,
                node.Rack,
                node.PeerAddress.ToString(),
                node.CqlAddress.ToString(),
                node.AdminAddress.ToString(),
                liveness.IsAlive(node.Id),
                HintsFor(node.Id, hints, now))
            {
                Membership = Membership.Of(node, metadata),
                Removed = metadata.Ring.Gone.Contains(node.Id),
                Machine = node.Machine.ToString(),
                Sickness = liveness.SicknessOf(node.Id).Names(),
                Name = node.Name?.ToString(),
                ShortName = NodeNames.Shortest(node, metadata.Nodes.Values),
            })
            .ToList();
        return new StatusReport(
            metadata.ClusterName,
            metadata.ClusterId.ToString(),
            metadata.Epoch.Value,
            self.ToString(),
            processId,
            cqlOpen && MemberMajority.IsSeen(metadata, liveness),
            uptime.TotalSeconds,
            loadBytes,
            nodes);
    }

    /// <param name="progress">The reporting node's progress, or null if the node has not begun to start.</param>
    public static MovingReport? Moving(ClusterMetadata metadata, RingProgress? progress) =>
        Membership.IsChanging(metadata)
            ? new MovingReport(
                StepOf(metadata),
                progress?.All ?? 0,
                progress is null ? 0 : Math.Max(0, progress.All - progress.Unready))
            : null;

    private static string StepOf(ClusterMetadata metadata) =>
        metadata.Ring.Change is { } change ? change.Step.ToString()
        : Membership.AreRaftMembersMoving(metadata) ? MovingReport.Seats
        : metadata.Ring.Departing.IsEmpty ? "None"
        : MovingReport.Handover;

    private static HintsReport? HintsFor(NodeId node, IReadOnlyList<HintsWaiting> hints, DateTimeOffset now)
    {
        foreach (var one in hints)
        {
            if (one.Target == node)
            {
                return new HintsReport(one.Count, one.Bytes, one.AgeAt(now).TotalSeconds);
            }
        }

        return null;
    }

    public static IReadOnlyList<TableReport> Tables(
        ClusterMetadata metadata, IReadOnlyList<RepairPair> pairs, IReadOnlyList<PeerBound> staleness)
    {
        var bounds = staleness.ToLookup(static bound => (bound.Keyspace, bound.Table), BoundReport.Of);
        var byTable = pairs.ToLookup(static pair => (pair.Keyspace, pair.Table));
        return
        [
            .. from keyspace in metadata.Keyspaces.Values
               from table in keyspace.Tables.Values
               select new TableReport(
                   table.Keyspace,
                   table.Name,
                   [.. byTable[(table.Keyspace, table.Name)].Select(static pair => new PairReport(pair.Peer.ToString(), pair.Failure))])
               {
                   Bounds = [.. bounds[(table.Keyspace, table.Name)]],
                   IsReplicated = IsReplicated(keyspace),
                   IsLeaderBased = keyspace.IsLeaderBased,
               },
        ];

        bool IsReplicated(KeyspaceSchema keyspace) =>
            metadata.Nodes.Count > 1 && keyspace.Replication.FactorsSeenFrom("").Values.Sum() > 1;
    }

    public static IReadOnlyList<GroupReport> Groups(IReadOnlyList<GroupStatus> groups, Func<GroupId, IReadOnlyList<string>> differingIn) =>
    [
        .. from one in groups
           select new GroupReport(
               one.Group.Id.ToString(),
               [.. one.Group.Nodes.Select(static node => node.ToString())],
               one.Role.ToString(),
               one.Leader?.ToString(),
               one.Term,
               one.Committed,
               one.Applied,
               one.LogBytes,
               one.LeaderChanges)
           {
               Differing = differingIn(one.Group.Id),
           },
    ];

    public static RingReport Ring(ClusterMetadata metadata, ILiveness liveness)
    {
        var owned = Ownership(metadata);
        var nodes = metadata.Nodes.Values
            .Select(node => new RingNode(
                node.Id.ToString(),
                node.Datacenter,
                node.Rack,
                node.CqlAddress.ToString(),
                liveness.IsAlive(node.Id),
                owned[node.Id],
                [.. node.Tokens.Order().Select(token => token.ToString())])
            {
                Membership = Membership.Of(node, metadata),
                Name = node.Name?.ToString(),
                ShortName = NodeNames.Shortest(node, metadata.Nodes.Values),
            })
            .ToList();
        return new RingReport(metadata.ClusterName, metadata.Epoch.Value, nodes);
    }

    public static bool SeesAll(ClusterMetadata metadata, ILiveness liveness) =>
        metadata.Nodes.Keys.Except(metadata.Ring.Gone).All(liveness.IsAlive);

    /// <summary>Returns each node's share of the ring. A token owns the range from the previous token (exclusive) to itself.</summary>
    internal static SortedDictionary<NodeId, double> Ownership(ClusterMetadata metadata)
    {
        var owned = new SortedDictionary<NodeId, double>();
        foreach (var node in metadata.Nodes.Keys)
        {
            owned[node] = 0;
        }

        var ring = metadata.Nodes.Values.SelectMany(node => node.Tokens.Select(token => (Token: token.Value, node.Id))).Order().ToList();
        for (var i = 0; i < ring.Count; i++)
        {
            var before = ring[(i + ring.Count - 1) % ring.Count].Token;
            var length = unchecked((ulong)(ring[i].Token - before));
            owned[ring[i].Id] += ring.Count == 1 ? 1 : length / RingLength;
        }

        return owned;
    }
}
