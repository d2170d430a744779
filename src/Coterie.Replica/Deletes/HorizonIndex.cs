using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Model.Deletes;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Replica.Tables;

namespace Coterie.Replica.Deletes;

/// <summary>Looks up a table's floor, and a token's horizon and group state, without locking or allocating. Every read and write uses this
/// index, which is rebuilt when the cluster metadata changes.</summary>
/// <remarks>All changes here, in <see cref="HorizonStore.States"/> and in <see cref="DataLossState"/> are made under the lock <see cref="Gate"/>. The request
/// path takes that lock once after each metadata change.</remarks>
public sealed class HorizonIndex
{
    private readonly NodeId _self;
    private readonly IMetadataView _metadata;
    private readonly ReplicaMaps _maps;
    private readonly TimeProvider _time;
    private readonly TimeSpan _clockSkewMax;
    private readonly HorizonStore _store;
    private readonly DataLossState _losses;
    private volatile Snapshot _snapshot = new(ClusterMetadata.Empty, []);

    internal HorizonIndex(NodeId self, IMetadataView metadata, ReplicaMaps maps, TimeProvider time, TimeSpan clockSkewMax, HorizonStore store, DataLossState losses)
    {
        _self = self;
        _metadata = metadata;
        _maps = maps;
        _time = time;
        _clockSkewMax = clockSkewMax;
        _store = store;
        _losses = losses;
    }

    internal TrackedLock Gate { get; } = new();

    /// <summary>This node's time, in Unix milliseconds.</summary>
    internal long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns false if this node is not a replica of the partition, or is not yet ready to accept its data.</summary>
    public bool Keeps(StorageId table, Token token) => Holds(Of(table, token));

    /// <summary>Whether the partition is moving to other replicas.</summary>
    public bool IsMoving(StorageId table, Token token) => Of(table, token)?.Group.IsMoving == true;

    /// <summary>The partition's horizon. Tombstones created before it may be swept, and are left out of replies and comparisons.</summary>
    public CreationTime HorizonOf(StorageId table, Token token) => Of(table, token)?.State.Deletes.Horizon ?? default;

    /// <summary>The lowest horizon of the tokens above <paramref name="after"/> and up to <paramref name="end"/>.</summary>
    public CreationTime HorizonOf(StorageId table, Token after, Token end)
    {
        var least = Of(table, end)?.State.Deletes.Horizon ?? default;
        foreach (var entry in Of(table)?.Entries ?? [])
        {
            if (entry.Group.Overlaps(after, end) && entry.State.Deletes.Horizon.CompareTo(least) < 0)
            {
                least = entry.State.Deletes.Horizon;
            }
        }

        return least;
    }

    /// <summary>
    /// The time before which this replica has every mutation that any replica of the partition has. Those mutations were refused from the
    /// start of its last exchange with each peer. Unlike the horizon, it follows the floor without a lag. In a table with <c>max_ttl</c>,
    /// no mutation from before the horizon is missed either, since all its cells have expired.
    /// </summary>
    public CreationTime CompleteBefore(StorageId table, Token token)
    {
        if (Of(table) is not { } deletes || deletes.Of(token) is not { IsMember: true } entry)
        {
            return default;
        }

        using (Gate.Enter())
        {
            var compared = entry.Group.Nodes.Length == 1
                ? new CreationTime(Math.Max(deletes.Floor.Milliseconds, deletes.Rules.FloorOf(new CreationTime(Now)).Milliseconds))
                : entry.Group.Nodes.Where(node => node != _self).Min(peer => entry.ComparedBefore.GetValueOrDefault(peer));
            return deletes.Rules.IsTimed && entry.State.Deletes.Horizon.CompareTo(compared) > 0 ? entry.State.Deletes.Horizon : compared;
        }
    }

    /// <summary>Whether the table's floor is in the future, so that every write is refused until the floors are reset.</summary>
    public bool IsFloorAhead(StorageId table) =>
        Of(table) is { } deletes && deletes.Floor.Milliseconds > Now + (long)ResetFloors.Delay.TotalMilliseconds;

    /// <summary>The number of tables whose floor is in the future.</summary>
    public int FloorsAhead => Members().Select(static entry => entry.Table).Distinct().Count(IsFloorAhead);

    /// <summary>Whether the floors were reset after that epoch, which voids its horizons and the rows read under them.</summary>
    public bool WasResetSince(Epoch epoch) => epoch < _metadata.Current.FloorReset.Epoch;

    /// <summary>This node's incarnation for the token: it changes with each loss of writes and never repeats. 0 if none.</summary>
    public long IncarnationOf(StorageId table, Token token) =>
        Of(table, token) is { IsMember: true } entry ? entry.State.IncarnationOf(_self) : 0;

    public GroupState? StateOf(StorageId table, ReplicaGroup group) => Find(table, group.Name)?.State;

    /// <summary>The table's replica group of that name, if it includes this node.</summary>
    public ReplicaGroup? GroupOf(StorageId table, UInt128 name) => Find(table, name) is { IsMember: true, IsOpen: true } entry ? entry.Group : null;

    /// <summary>The table's replica groups that include this node, each with its state.</summary>
    public IReadOnlyList<(ReplicaGroup Group, GroupState State)> StatesOf(StorageId table) =>
        [.. (Of(table)?.Entries ?? []).Where(entry => entry.IsMember && entry.IsOpen).Select(entry => (entry.Group, entry.State))];

    /// <summary>For each table, this node's lowest horizon and the pair of replicas whose exchange holds it back.</summary>
    public IReadOnlyList<HorizonLag> Lagging() =>
    [
        .. Members().GroupBy(entry => entry.Table.Value).OrderBy(group => group.Key).Select(group =>
        {
            var entry = group.MinBy(one => one.State.Deletes.Horizon)!;
            var (left, right) = entry.State.Deletes.Cuts.Slowest();
            return new HorizonLag(entry.Table, entry.State.Deletes.Horizon, entry.State.Nodes[left], entry.State.Nodes[right]);
        }),
    ];

    /// <summary>Looks up all that limits a write to the token.</summary>
    internal WriteBounds BoundsOf(StorageId table, Token token)
    {
        var snapshot = CurrentSnapshot();
        var deletes = snapshot.Tables.GetValueOrDefault(table.Value);
        var entry = deletes?.Of(token);
        var (leastPlaced, reset) = (snapshot.Metadata.Ring.LeastPlaced, snapshot.Metadata.FloorReset);
        return new WriteBounds(_self, leastPlaced, reset, deletes?.Rules, deletes?.Floor ?? default, entry?.State, Holds(entry))
        {
            IsLost = entry?.RangeState == RangeState.Lost,
        };
    }

    /// <summary>Returns a copy of all group entries, for callers that iterate without the lock.</summary>
    internal List<GroupEntry> All()
    {
        using (Gate.Enter())
        {
            return [.. Entries()];
        }
    }

    /// <summary>Like <see cref="All"/>, for the groups that include this node.</summary>
    internal List<GroupEntry> Members() => All().FindAll(static entry => entry.IsMember);

    /// <summary>The groups of this node whose horizons move by time (<see cref="DeletionRules.IsTimed"/>).</summary>
    internal List<GroupEntry> Timed() => Members().FindAll(entry => entry.IsOpen && Of(entry.Table) is { Rules.IsTimed: true });

    /// <summary>Lets a newly joined group accept writes and streamed rows. Called once this node's old data in the group's ranges is deleted.</summary>
    /// <exception cref="IOException">The state could not be made durable.</exception>
    internal async Task OpenAsync(GroupEntry entry)
    {
        Task durable;
        using (Gate.Enter())
        {
            durable = Publish(entry, entry.State);
        }

        await durable;
        entry.IsOpen = true;
    }

    /// <summary>All groups of all tables in the current metadata. The caller must hold the lock.</summary>
    internal IEnumerable<GroupEntry> Entries() => RefreshSnapshot().Tables.Values.SelectMany(static table => table.Entries);

    /// <summary>Whether the table exists in the current metadata and is leaderless. The caller must hold the lock.</summary>
    internal bool IsLive(StorageId table) => RefreshSnapshot().Tables.ContainsKey(table.Value);

    /// <param name="partition">The partition's data key prefix.</param>
    internal IReadOnlyList<NodeId> ReplicasOf(ReadOnlySpan<byte> partition) => GroupOf(partition)?.Nodes ?? [];

    /// <inheritdoc cref="ReplicasOf"/>
    internal ReplicaGroup? GroupOf(ReadOnlySpan<byte> partition)
    {
        DataKey.Read(partition, out var table, out var token, new System.Buffers.ArrayBufferWriter<byte>());
        return Of(table, token)?.Group;
    }

    /// <summary>Returns the token's group entry; null for an unknown table, or before the cluster is bootstrapped.</summary>
    internal GroupEntry? Of(StorageId table, Token token) => Of(table)?.Of(token);

    /// <summary>Returns the table's groups; null for an unknown or a leader-based table.</summary>
    internal TableDeletes? Of(StorageId table) => CurrentSnapshot().Tables.GetValueOrDefault(table.Value);

    /// <exception cref="MalformedDataException">This node does not have the table or the group.</exception>
    internal (GroupEntry Entry, TableDeletes Table) Member(StorageId table, ReplicaGroup group) =>
        Find(table, group.Name) is { IsMember: true, IsOpen: true } entry
            ? (entry, Of(table)!)
            : throw new MalformedDataException($"table {table} has no such group on this node");

    /// <summary>Makes the state visible at once; the task completes when it is durable. The caller must hold the lock.</summary>
    internal Task Publish(GroupEntry entry, GroupState state)
    {
        if (state.ResetAt < _snapshot.Metadata.FloorReset.Epoch)
        {
            return Task.FromException(new IOException("the floors were reset in the meantime"));
        }

        // A removed replica is not waited for, so a copy that becomes complete lacks the writes that only such replicas had.
        if (entry.State.Deletes.IsIncomplete && !state.Deletes.IsIncomplete && _snapshot.Metadata.FormatLevel >= RangeLoss.Since)
        {
            state = state with { Lacking = [.. state.Lacking.Union(entry.Group.Gone.Except(entry.State.Exchanged))] };
        }

        entry.State = state;
        return _store.PutAsync(HorizonStore.KeyOf(entry.Table, entry.Group), state);
    }

    /// <summary>Makes the next lookup rebuild the index from the stored states. The caller must hold the lock.</summary>
    internal void Reload() => _snapshot = new Snapshot(ClusterMetadata.Empty, []);

    private GroupEntry? Find(StorageId table, UInt128 name) => Of(table)?.Entries.FirstOrDefault(entry => entry.Group.Name == name);

    private Snapshot CurrentSnapshot()
    {
        var snapshot = _snapshot;
        if (!ReferenceEquals(snapshot.Metadata, _metadata.Current))
        {
            using (Gate.Enter())
            {
                snapshot = RefreshSnapshot();
            }
        }

        return snapshot;
    }

    /// <summary>Returns the snapshot for the current metadata. The caller must hold the lock.</summary>
    private Snapshot RefreshSnapshot()
    {
        var metadata = _metadata.Current;
        if (ReferenceEquals(_snapshot.Metadata, metadata))
        {
            return _snapshot;
        }

        var before = _snapshot.Tables;
        var isSameRing = ReferenceEquals(_snapshot.Metadata.Nodes, metadata.Nodes) && ReferenceEquals(_snapshot.Metadata.Ring, metadata.Ring)
            && _snapshot.Metadata.FormatLevel == metadata.FormatLevel;
        var tables = new Dictionary<uint, TableDeletes>();
        foreach (var keyspace in metadata.Stored.Values)
        {
            if (keyspace.IsLeaderBased)
            {
                // Skip leader-based tables. They have no exchanges, since Raft tracks each replica's progress and restores lost data.
                continue;
            }

            foreach (var table in keyspace.Tables.Values)
            {
                var rules = DeletionRules.Of(table, _clockSkewMax);
                var same = isSameRing ? before.GetValueOrDefault(table.StorageId.Value) : null;
                tables[table.StorageId.Value] = same is { Entries.Count: > 0 } && same.Rules == rules && same.Reset == metadata.FloorReset
                    ? same
                    : new TableDeletes(rules, metadata.FloorReset, Entries(table.StorageId, keyspace.Name, metadata));
            }
        }

        return _snapshot = new Snapshot(metadata, tables);
    }

    private List<GroupEntry> Entries(StorageId table, string keyspace, ClusterMetadata metadata)
    {
        var entries = new List<GroupEntry>();
        var groups = _maps.For(keyspace)?.Groups ?? [];
        foreach (var group in groups)
        {
            entries.Add(group.Contains(_self)
                ? OwnEntry(table, group, groups, needsSurvivor: metadata.FormatLevel >= RangeLoss.Since || _losses.WasEmptied(table))
                : new GroupEntry(_self, table, group, GroupState.Fresh(group.Nodes)));
        }

        // The result need not be stored: a restart derives it again from the stored state and the metadata.
        entries.ForEach(entry => entry.State = entry.State.After(metadata.FloorReset));
        return entries;
    }

    /// <summary>Builds the entry of a group that includes this node. If no state is stored for the group, then it has had no exchange yet, the store was lost,
    /// or this node is new to the group.</summary>
    /// <param name="needsSurvivor">Whether the format level lets an empty copy wait for a surviving one.</param>
    private GroupEntry OwnEntry(StorageId table, ReplicaGroup group, IReadOnlyList<ReplicaGroup> groups, bool needsSurvivor)
    {
        if (_store.States.TryGetValue(HorizonStore.KeyOf(table, group), out var state))
        {
            return new GroupEntry(_self, table, group, state);
        }

        var tenure = group.Tenure;
        var joined = tenure.Joined.TryGetValue(_self, out var joining);
        foreach (var past in tenure.Before)
        {
            // State that this node stored before it left and rejoined is obsolete.
            if ((!joined || past.Began >= joining.Epoch) && _store.States.TryGetValue(HorizonStore.KeyOf(table, past.Name), out state))
            {
                return new GroupEntry(_self, table, group, state.In(group));
            }
        }

        if (joined && table.Value < joining.Table)
        {
            return new GroupEntry(_self, table, group, _losses.StateOfNew(group, Now, needsSurvivor), isOpen: false);
        }

        // This node may have been down for so many range moves that the metadata has forgotten its group's old name. Treat that as lost writes.
        var isForgotten = tenure.Before.Length == Tenure.BeforeMax && table.Value < tenure.Table
            && HasStateFromBefore(tenure.Before[^1].Began, table, groups);
        var first = _losses.FirstStateOf(table, group, needsSurvivor && !isForgotten);
        return new GroupEntry(_self, table, group, isForgotten ? first.WithLoss(_self, Now) : first);
    }

    /// <summary>
    /// Whether the table has a stored state of a tenure that began before the epoch, or that the metadata has forgotten. Such a tenure may
    /// have included a range even if its name is still in use, by other ranges that have not moved.
    /// </summary>
    private bool HasStateFromBefore(Epoch epoch, StorageId table, IReadOnlyList<ReplicaGroup> groups)
    {
        var later = groups.SelectMany(static group => group.Tenure.Before.Append(new PastTenure(group.Name, group.Tenure.Began)))
            .Where(tenure => tenure.Began >= epoch)
            .Select(tenure => HorizonStore.KeyOf(table, tenure.Name));
        return _store.States.Keys.Where(key => HorizonStore.TableOf(key) == table).Except(later, StringComparer.Ordinal).Any();
    }

    private static bool Holds(GroupEntry? entry) => entry is null or { IsMember: true, IsOpen: true };

    private sealed record Snapshot(ClusterMetadata Metadata, Dictionary<uint, TableDeletes> Tables);
}

/// <summary>A table's horizon, and the pair of replicas that must exchange for it to advance.</summary>
public readonly record struct HorizonLag(StorageId Table, CreationTime Horizon, NodeId Left, NodeId Right);
