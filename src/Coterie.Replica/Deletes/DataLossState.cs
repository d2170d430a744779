using Coterie.Cluster.Ring;

namespace Coterie.Replica.Deletes;

/// <summary>This node's last data loss, and the tables that it affects. Guarded by the lock of <see cref="HorizonIndex"/>.</summary>
internal sealed class DataLossState(NodeId self, HorizonStore store)
{
    private Loss _loss = store.Loss();
    private uint? _emptiedBelow = store.EmptiedBelow();

    /// <summary>The incarnation number that this node took at its last data loss; 0 if it has never lost data.</summary>
    /// <remarks>Invariant: each recorded loss raises it above every incarnation that this node has stored for itself.</remarks>
    public long Last => _loss.Incarnation;

    /// <summary>Whether the whole store was lost, and the table may have existed before that.</summary>
    public bool WasEmptied(StorageId table) => _emptiedBelow is { } below && (below == 0 || table.Value < below);

    /// <summary>
    /// Records that the losses so far do not affect tables with this storage id or a higher one. The writes are not awaited: if they are
    /// lost, the next start picks a higher id, which only treats more tables as affected.
    /// </summary>
    public void SpareFrom(uint nextStorageId)
    {
        if (_loss is { Incarnation: > 0, Below: 0 })
        {
            _loss = _loss with { Below = nextStorageId };
            _ = HorizonStore.ObserveAsync(store.SetLossAsync(_loss));
        }

        if (_emptiedBelow == 0)
        {
            _emptiedBelow = nextStorageId;
            _ = HorizonStore.ObserveAsync(store.SetEmptiedBelowAsync(nextStorageId));
        }
    }

    /// <summary>Returns the initial state of one of this node's replica groups that has no stored state.</summary>
    /// <param name="needsSurvivor">Whether a copy that was lost with the store must wait for a surviving one.</param>
    public GroupState FirstStateOf(StorageId table, ReplicaGroup group, bool needsSurvivor)
    {
        var state = GroupState.Fresh(group.Nodes);
        return needsSurvivor && WasEmptied(table) ? state.Emptied(group, self, _loss.Incarnation)
            : _loss.Incarnation > 0 && (_loss.Below == 0 || table.Value < _loss.Below) ? state.WithLoss(self, _loss.Incarnation)
            : state;
    }

    /// <summary>Returns the initial state of a replica group that this node has joined and has no data for yet.</summary>
    /// <param name="incarnation">Higher than any incarnation that this node had in the group before.</param>
    /// <param name="needsSurvivor">Whether the copy must wait for a surviving one.</param>
    public GroupState StateOfNew(ReplicaGroup group, long incarnation, bool needsSurvivor)
    {
        var (state, above) = (GroupState.Fresh(group.Nodes), Math.Max(incarnation, _loss.Incarnation + 1));
        return needsSurvivor ? state.Emptied(group, self, above) : state.WithLoss(self, above);
    }

    /// <summary>Records that the tables without a stored state have no rows here. The task completes when that is durable.</summary>
    public Task RecordEmptied()
    {
        _emptiedBelow = 0;
        return store.SetEmptiedBelowAsync(0);
    }

    /// <summary>Records a loss of writes in all tables. The returned tasks complete when the record is durable.</summary>
    /// <param name="incarnation">The new incarnation. It is raised above all earlier ones if necessary.</param>
    public List<Task> Record(long incarnation)
    {
        incarnation = Math.Max(incarnation, LastIncarnation() + 1);
        _loss = new Loss(incarnation, 0);
        List<Task> durable = [store.SetLossAsync(_loss)];
        foreach (var (key, state) in store.States.ToList())
        {
            durable.Add(store.PutAsync(key, state.IndexOf(self) < 0 ? state : state.WithLoss(self, incarnation)));
        }

        return durable;
    }

    private long LastIncarnation() => store.States.Values.Where(state => state.IndexOf(self) >= 0)
        .Select(state => state.IncarnationOf(self))
        .Append(_loss.Incarnation).Max();
}
