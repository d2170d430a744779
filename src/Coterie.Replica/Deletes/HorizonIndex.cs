using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Keys;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Threading;
using Coterie.Model.Time;

namespace Coterie.Replica.Deletes;

/// <summary>
/// Floors, horizons and what is incomplete, by table and token, as every read and write asks for them: without a lock and without allocating. Follows the metadata.
/// </summary>
/// <remarks>
/// Whatever changes here, or in <see cref="HorizonStore.States"/> and <see cref="DataLossState"/>, changes under <see cref="Gate"/>. The request path takes it once after
/// each change of the metadata.
/// </remarks>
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

    /// <summary>False: others keep the partition, or this node is not ready to take anything of it.</summary>
    public bool Keeps(StorageId table, Token token) => Of(table, token) is not { } entry || (entry.IsMember && entry.IsOpen);

    /// <summary>Whether the partition is on its way to other replicas.</summary>
    public bool IsMoving(StorageId table, Token token) => Of(table, token)?.Group.IsMoving == true;

    /// <summary>The groups of which this node must have everything before ranges go on moving, and how many of them have not come as far as the last step of the change of the ring.</summary>
    public (int All, int Unready) Receiving()
    {
        var receiving = Members().FindAll(entry => !entry.Group.IsHeldBack && entry.Group.Receiving.Contains(_self));
        return (receiving.Count, receiving.Count(entry => !entry.IsOpen || !entry.State.IsReady(entry.Group, _self)));
    }

    /// <summary>Deletions of this partition's table that were formed before it may be swept, and are left out of what is answered and compared.</summary>
    public FormationTime HorizonOf(StorageId table, Token token) => Of(table, token)?.State.Deletes.Horizon ?? default;

    /// <summary>The same for all tokens above <paramref name="after"/> and up to <paramref name="end"/>: the least of their groups'.</summary>
    public FormationTime HorizonOf(StorageId table, Token after, Token end)
    {
        var least = Of(table, end)?.State.Deletes.Horizon ?? default;
        foreach (var entry in Of(table)?.Entries ?? [])
        {
            if (Meets(entry, after, end) && entry.State.Deletes.Horizon.CompareTo(least) < 0)
            {
                least = entry.State.Deletes.Horizon;
            }
        }

        return least;
    }

    /// <summary>The mutation is too old to be applied, by the table's floor or by this node's clock.</summary>
    public bool RefusesMutation(StorageId table, FormationTime formed) =>
        Of(table) is { } deletes
        && (formed.CompareTo(deletes.Floor) < 0 || deletes.Rules.IsTooOld(formed, _time.GetUtcNow().ToUnixTimeMilliseconds()));

    /// <summary>By the table's floor alone, whatever this node's clock says.</summary>
    public bool IsBelowFloor(StorageId table, FormationTime formed) => Of(table) is { } deletes && formed.CompareTo(deletes.Floor) < 0;

    /// <summary>A row read under this horizon, by a read repair, may hold what was swept here or lost.</summary>
    public bool RefusesReadRepair(StorageId table, Token token, FormationTime horizon) =>
        Of(table, token)?.State.Deletes.RefusesReadRepair(horizon) ?? false;

    /// <summary>The same of a row that an exchange sends, which knew this node under an incarnation.</summary>
    public bool RefusesRepair(StorageId table, Token token, FormationTime horizon, long incarnation) =>
        Of(table, token) is { } entry
        && (!entry.IsMember || !entry.IsOpen || entry.State.Deletes.RefusesRepair(horizon) || entry.State.Deletes.Cuts.Incarnations()[entry.State.IndexOf(_self)] != incarnation);

    /// <summary>Whether this node may answer reads of the partition: not if others keep it, nor if it has lost writes of it that it has not yet had back from all others.</summary>
    public ReplyStatus AnswersReads(StorageId table, Token token) => Of(table, token) is { } entry ? AnswersReads(entry) : ReplyStatus.Ok;

    /// <summary>The same of all ranges that meet the tokens above <paramref name="after"/> and up to <paramref name="end"/>.</summary>
    public ReplyStatus AnswersReads(StorageId table, Token after, Token end)
    {
        foreach (var entry in Of(table)?.Entries ?? [])
        {
            if (AnswersReads(entry) is not ReplyStatus.Ok and var refusal && Meets(entry, after, end))
            {
                return refusal;
            }
        }

        return ReplyStatus.Ok;
    }

    /// <summary>Changes whenever this node has lost writes of the table, and never comes back to what it was; 0: it has lost none.</summary>
    public long IncarnationOf(StorageId table, Token token) => Of(table, token) is { IsMember: true, State: var state } ? state.Deletes.Cuts.Incarnations()[state.IndexOf(_self)] : 0;

    public GroupState? StateOf(StorageId table, ReplicaGroup group) => Find(table, group)?.State;

    /// <summary>The groups of the table that this node keeps, each with its state.</summary>
    public IReadOnlyList<(ReplicaGroup Group, GroupState State)> StatesOf(StorageId table) =>
        [.. (Of(table)?.Entries ?? []).Where(entry => entry.IsMember && entry.IsOpen).Select(entry => (entry.Group, entry.State))];

    /// <summary>Whether, as far as this node has heard, it could lose its store now and have everything back from the others.</summary>
    public bool OthersHaveAll => Members().TrueForAll(entry => entry.State.OthersHaveAll(_self));

    /// <summary>Tables and groups for which this node answers no read.</summary>
    public int Incomplete => Members().Count(entry => entry.State.Deletes.IsIncomplete);

    /// <summary>For each table the group of this node with the least horizon, and the pair of replicas whose exchange holds it back.</summary>
    public IReadOnlyList<HorizonLag> Lagging() =>
    [
        .. Members().GroupBy(entry => entry.Table.Value).OrderBy(group => group.Key).Select(group =>
        {
            var entry = group.MinBy(one => one.State.Deletes.Horizon)!;
            var (left, right) = entry.State.Deletes.Cuts.Slowest();
            return new HorizonLag(entry.Table, entry.State.Deletes.Horizon, entry.State.Nodes[left], entry.State.Nodes[right]);
        }),
    ];

    /// <summary>The same at this moment, for who goes through them without the lock.</summary>
    internal List<GroupEntry> All()
    {
        using (Gate.Enter())
        {
            return [.. Entries()];
        }
    }

    /// <summary>What this node had in the group's ranges before it came to keep them is gone: it takes writes from now on, and is to be filled.</summary>
    /// <exception cref="IOException">It could not be made durable.</exception>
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

    /// <summary>All groups of all tables, as of the current metadata. Under the lock.</summary>
    internal IEnumerable<GroupEntry> Entries() => RefreshSnapshot().Tables.Values.SelectMany(static table => table.Entries);

    /// <summary>Under the lock.</summary>
    internal bool IsLive(StorageId table) => RefreshSnapshot().Tables.ContainsKey(table.Value);

    /// <param name="partition">Its key, as keys of its data begin.</param>
    internal IReadOnlyList<NodeId> ReplicasOf(ReadOnlySpan<byte> partition) => GroupOf(partition)?.Nodes ?? [];

    /// <inheritdoc cref="ReplicasOf"/>
    internal ReplicaGroup? GroupOf(ReadOnlySpan<byte> partition)
    {
        DataKey.Read(partition, out var table, out var token, new System.Buffers.ArrayBufferWriter<byte>());
        return Of(table, token)?.Group;
    }

    /// <summary>Null before formation.</summary>
    internal GroupEntry? Of(StorageId table, Token token) => Of(table)?.Of(token);

    /// <exception cref="MalformedDataException">Not a table or a group of this node.</exception>
    internal (GroupEntry Entry, TableDeletes Table) Member(StorageId table, ReplicaGroup group) =>
        Find(table, group) is { IsMember: true, IsOpen: true } entry
            ? (entry, Of(table)!)
            : throw new MalformedDataException($"table {table} has no such group on this node");

    /// <summary>From the call on, everybody here goes by this state. The task ends when it is durable. Under the lock.</summary>
    internal Task Publish(GroupEntry entry, GroupState state)
    {
        entry.State = state;
        return _store.PutAsync(HorizonStore.KeyOf(entry.Table, entry.Group), state);
    }

    /// <summary>Begins anew from what is stored. Under the lock.</summary>
    internal void Reload() => _snapshot = new Snapshot(ClusterMetadata.Empty, []);

    private GroupEntry? Find(StorageId table, ReplicaGroup group) =>
        Of(table)?.Entries.FirstOrDefault(entry => entry.Group.Name == group.Name);

    private TableDeletes? Of(StorageId table)
    {
        var snapshot = _snapshot;
        if (!ReferenceEquals(snapshot.Metadata, _metadata.Current))
        {
            using (Gate.Enter())
            {
                snapshot = RefreshSnapshot();
            }
        }

        return snapshot.Tables.GetValueOrDefault(table.Value);
    }

    /// <summary>The snapshot of the current metadata. Under the lock.</summary>
    private Snapshot RefreshSnapshot()
    {
        var metadata = _metadata.Current;
        if (ReferenceEquals(_snapshot.Metadata, metadata))
        {
            return _snapshot;
        }

        if (_losses.MayConcernNewTables && metadata.IsFormed && IsWhole(_snapshot))
        {
            _losses.SpareFrom(_snapshot.Metadata.NextStorageId);
        }

        var before = _snapshot.Tables;
        var isSameRing = ReferenceEquals(_snapshot.Metadata.Nodes, metadata.Nodes) && ReferenceEquals(_snapshot.Metadata.Ring, metadata.Ring);
        var tables = new Dictionary<uint, TableDeletes>();
        foreach (var keyspace in metadata.Stored.Values)
        {
            if (keyspace.IsLeaderBased)
            {
                // Their replicas are never compared: a log says what each has, and brings back what one has lost.
                continue;
            }

            foreach (var table in keyspace.Tables.Values)
            {
                var rules = new DeletionRules(table.Options.GcGrace, _clockSkewMax);
                tables[table.StorageId.Value] = isSameRing && before.TryGetValue(table.StorageId.Value, out var same) && same.Entries.Count > 0 && same.Rules == rules
                    ? same
                    : new TableDeletes(rules, Entries(table.StorageId, keyspace.Name));
            }
        }

        return _snapshot = new Snapshot(metadata, tables);
    }

    private List<GroupEntry> Entries(StorageId table, string keyspace)
    {
        var entries = new List<GroupEntry>();
        var groups = _maps.For(keyspace)?.Groups ?? [];
        foreach (var group in groups)
        {
            entries.Add(group.Contains(_self) ? OwnEntry(table, group, groups) : new GroupEntry(table, group, GroupState.Fresh(group.Nodes), isMember: false));
        }

        return entries;
    }

    /// <summary>If nothing is stored no exchange has been heard of, or the store that had it is lost, or this node is new here.</summary>
    private GroupEntry OwnEntry(StorageId table, ReplicaGroup group, IReadOnlyList<ReplicaGroup> groups)
    {
        if (_store.States.TryGetValue(HorizonStore.KeyOf(table, group), out var state))
        {
            return new GroupEntry(table, group, state, isMember: true);
        }

        var tenure = group.Tenure;
        var joined = tenure.Joined.TryGetValue(_self, out var joining);
        foreach (var past in tenure.Before)
        {
            // What it had stored before it left and came again says nothing of now.
            if ((!joined || past.Began >= joining.Epoch) && _store.States.TryGetValue(HorizonStore.KeyOf(table, past.Name), out state))
            {
                return new GroupEntry(table, group, state.In(group), isMember: true);
            }
        }

        if (joined && table.Value < joining.Table)
        {
            return new GroupEntry(table, group, _losses.StateOfNew(group, _time.GetUtcNow().ToUnixTimeMilliseconds()), isMember: true, isOpen: false);
        }

        // Away for so long that what it knew cannot be found by its name any more: it has missed at least as much.
        var isForgotten = tenure.Before.Length == Tenure.BeforeMax && table.Value < tenure.Table && HasStateOfUnknownGroup(table, groups);
        var first = _losses.FirstStateOf(table, group);
        return new GroupEntry(table, group, isForgotten ? first.WithLoss(_self, _time.GetUtcNow().ToUnixTimeMilliseconds()) : first, isMember: true);
    }

    /// <summary>A table that has had no exchange yet has no state at all, and so has lost none.</summary>
    private bool HasStateOfUnknownGroup(StorageId table, IReadOnlyList<ReplicaGroup> groups)
    {
        var known = groups.SelectMany(static group => group.Tenure.Before.Select(static past => past.Name).Append(group.Name)).Select(name => HorizonStore.KeyOf(table, name));
        return _store.States.Keys.Where(key => HorizonStore.TableOf(key) == table).Except(known, StringComparer.Ordinal).Any();
    }

    private static ReplyStatus AnswersReads(GroupEntry entry) =>
        !entry.IsMember ? ReplyStatus.Moved : entry.State.Deletes.IsIncomplete ? ReplyStatus.Failed : ReplyStatus.Ok;

    private List<GroupEntry> Members()
    {
        using (Gate.Enter())
        {
            return [.. Entries().Where(static entry => entry.IsMember)];
        }
    }

    /// <summary>
    /// The node has exchanged with all others for all tables of this metadata. The others know the same tables, since both sides of an exchange have the same
    /// epoch. Before that, a table that is new to this node may be an old one of the cluster.
    /// </summary>
    private static bool IsWhole(Snapshot snapshot) =>
        snapshot.Tables.Values.Any(static table => table.Entries.Any(static entry => entry.IsMember && entry.Group.Nodes.Length > 1))
        && snapshot.Tables.Values.All(static table => table.Entries.All(static entry => !entry.State.Deletes.IsIncomplete));

    private static bool Meets(GroupEntry entry, Token after, Token end)
    {
        foreach (var range in entry.Group.Ranges)
        {
            if (range.Start.Value < end.Value && range.End.Value > after.Value)
            {
                return true;
            }
        }

        return false;
    }

    private sealed record Snapshot(ClusterMetadata Metadata, Dictionary<uint, TableDeletes> Tables);
}

/// <summary>How far a table's tombstones can be swept, and the pair of replicas that must exchange for it to be further.</summary>
public readonly record struct HorizonLag(StorageId Table, FormationTime Horizon, NodeId Left, NodeId Right);
