using Coterie.Cluster.Ring;

namespace Coterie.Replica.Deletes;

/// <summary>This node's last data loss, and the tables that it affects. Guarded by the lock of <see cref="HorizonIndex"/>.</summary>
internal sealed class DataLossState(NodeId self, HorizonStore store)
{
    private Loss _loss = store.Loss();

    /// <summary>The incarnation number that this node took at its last data loss; 0 if it has never lost data.</summary>
    /// <remarks>Invariant: each recorded loss raises it above every incarnation that this node has stored for itself.</remarks>
    public long Last => _loss.Incarnation;

    /// <summary>True if data was lost and a table that is new to this node may have existed before the loss.</summary>
    public bool MayConcernNewTables => _loss is { Incarnation: > 0, Below: 0 };

    /// <summary>Records that the data loss does not affect tables with this storage id or a higher one. The write is not awaited: if it is lost, the next
    /// startup picks a higher id, which only causes unnecessary exchanges.</summary>
    /// <param name="nextStorageId">The storage id of the first unaffected table.</param>
    public void SpareFrom(uint nextStorageId)
    {
        _loss = _loss with { Below = nextStorageId };
        _ = HorizonStore.ObserveAsync(store.SetLossAsync(_loss));
    }

    /// <summary>Returns the initial state of one of this node's replica groups that has no stored state.</summary>
    public GroupState FirstStateOf(StorageId table, ReplicaGroup group)
    {
        var state = GroupState.Fresh(group.Nodes);
        return _loss.Incarnation > 0 && (_loss.Below == 0 || table.Value < _loss.Below) ? state.WithLoss(self, _loss.Incarnation) : state;
    }

    /// <summary>Returns the initial state of a replica group that this node has joined and has no data for yet.</summary>
    /// <param name="incarnation">Higher than any incarnation that this node had in the group before.</param>
    public GroupState StateOfNew(ReplicaGroup group, long incarnation) => GroupState.Fresh(group.Nodes).WithLoss(self, Math.Max(incarnation, _loss.Incarnation + 1));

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
