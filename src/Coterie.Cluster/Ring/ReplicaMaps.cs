using Coterie.Cluster.Metadata.View;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Ring;

/// <summary>
/// The replica maps of all keyspaces. The first lookup after a metadata change, detected by comparing one reference, rebuilds them, so a
/// map is never older than the current metadata.
/// </summary>
public sealed class ReplicaMaps(IMetadataView view, string localDatacenter)
{
    private readonly TrackedLock _rebuilding = new();
    private volatile Snapshot _snapshot = new(ClusterMetadata.Empty, []);

    /// <summary>The metadata from which the maps are built.</summary>
    public ClusterMetadata Metadata => view.Current;

    /// <summary>The keyspace's map; null if it does not exist or is a system keyspace, which is not replicated.</summary>
    public ReplicaMap? For(string keyspace) => Latest().ByKeyspace.GetValueOrDefault(keyspace);

    /// <summary>The members of a Raft group; null if the group does not exist or holds no ranges.</summary>
    public ReplicaSet? MembersOf(GroupId group) => Latest().ByGroup.GetValueOrDefault(group);

    /// <summary>The replica groups of leaderless keyspaces whose ranges are moving, except moves suspended for an unreachable node.</summary>
    public IReadOnlyList<ReplicaGroup> MovingGroups() =>
        Metadata.Ring.Change is null
            ? []
            : [.. Metadata.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased)
                .SelectMany(keyspace => For(keyspace.Name)?.Groups ?? [])
                .Where(static group => group is { IsMoving: true, IsHeldBack: false })];

    private Snapshot Latest() => _snapshot is var snapshot && ReferenceEquals(snapshot.Metadata, view.Current) ? snapshot : Rebuild();

    private Snapshot Rebuild()
    {
        using (_rebuilding.Enter())
        {
            var old = _snapshot;
            var metadata = view.Current;
            if (ReferenceEquals(old.Metadata, metadata))
            {
                return old;
            }

            var maps = new Dictionary<string, ReplicaMap>(StringComparer.Ordinal);
            foreach (var (name, keyspace) in metadata.Stored)
            {
                // Most changes touch one table, so reuse the maps of unaffected keyspaces.
                var unchanged = ReferenceEquals(old.Metadata.Nodes, metadata.Nodes) && ReferenceEquals(old.Metadata.Ring, metadata.Ring)
                    && old.Metadata.Stored.TryGetValue(name, out var before)
                    && ReferenceEquals(before.Replication, keyspace.Replication);
                maps[name] = unchanged ? old.ByKeyspace[name] : ReplicaMap.Create(metadata, keyspace, localDatacenter);
            }

            return _snapshot = new Snapshot(metadata, maps);
        }
    }

    private sealed record Snapshot(ClusterMetadata Metadata, Dictionary<string, ReplicaMap> ByKeyspace)
    {
        private Dictionary<GroupId, ReplicaSet>? _byGroup;

        /// <summary>The members of each Raft group. Built lazily, because it is rarely needed.</summary>
        public Dictionary<GroupId, ReplicaSet> ByGroup => _byGroup ??= Metadata.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased)
            .SelectMany(keyspace => ByKeyspace[keyspace.Name].Ranges.Select(static range => range.Replicas))
                .DistinctBy(static members => members.Group).ToDictionary(static members => members.Group);
    }
}
