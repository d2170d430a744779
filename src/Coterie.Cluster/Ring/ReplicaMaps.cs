using Coterie.Cluster.Metadata;
using Coterie.Model.Ids;
using Coterie.Model.Metadata;
using Coterie.Model.Threading;

namespace Coterie.Cluster.Ring;

/// <summary>
/// The replica maps of all keyspaces as of the current metadata. Follows the view without being told: a look-up compares one reference,
/// and the first to see a new value builds its maps, so that a map is never behind the metadata it is asked with.
/// </summary>
public sealed class ReplicaMaps(IMetadataView view, string localDatacenter)
{
    private readonly TrackedLock _rebuilding = new();
    private volatile Snapshot _snapshot = new(ClusterMetadata.Empty, []);

    /// <summary>What the maps are made from.</summary>
    public ClusterMetadata Metadata => view.Current;

    /// <summary>The keyspace's map, or null: no such keyspace. System keyspaces are not replicated and have none.</summary>
    public ReplicaMap? For(string keyspace) => Latest().ByKeyspace.GetValueOrDefault(keyspace);

    /// <summary>Who is in a group that agrees by Raft; null: it keeps nothing, or there is no such group.</summary>
    public ReplicaSet? MembersOf(GroupId group) => Latest().ByGroup.GetValueOrDefault(group);

    /// <summary>All groups of leaderless keyspaces whose ranges are on their way to other replicas, and wait for nobody who is absent.</summary>
    public IReadOnlyList<ReplicaGroup> MovingGroups() =>
        Metadata.Ring.Change is null ? [] : [.. Metadata.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased).SelectMany(keyspace => For(keyspace.Name)?.Groups ?? []).Where(static group => group is { IsMoving: true, IsHeldBack: false })];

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
                // Most changes touch one table; whatever they leave alone keeps its map.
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

        /// <summary>Seldom asked for, so it is made by who asks first.</summary>
        public Dictionary<GroupId, ReplicaSet> ByGroup => _byGroup ??= Metadata.Stored.Values.Where(static keyspace => keyspace.IsLeaderBased)
            .SelectMany(keyspace => ByKeyspace[keyspace.Name].Ranges.Select(static range => range.Replicas)).DistinctBy(static members => members.Group).ToDictionary(static members => members.Group);
    }
}
