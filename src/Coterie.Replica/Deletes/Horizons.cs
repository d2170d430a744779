using Coterie.Cluster.Metadata.View;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Staleness;
using Coterie.Model.Formats;
using Coterie.Model.Metadata.Losses;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Deletes;

/// <summary>The state that makes purging tombstones safe on this node: floors, horizons, each replica pair's repair progress, and the groups in which this node
/// is missing writes. Every read and write consults the state (<see cref="Index"/>). Exchanges (<see cref="Exchanges"/>), sweeps and data losses change it,
/// durably before the caller continues. See docs/decisions/0003-safe-deletes.md.</summary>
/// <remarks>Invariant: published states become durable in the order of publication. Between resets, floors and horizons only rise,
/// so using a value before it is durable is harmless. A caller that needs durability awaits the returned task.</remarks>
public sealed class Horizons
{
    /// <summary>How long exchanges can hold a timed horizon back. A longer one begins again, and skips what it has copied.</summary>
    private static readonly TimeSpan ExchangeTimeMax = TimeSpan.FromHours(3);

    private readonly NodeId _self;
    private readonly IMetadataView _metadata;
    private readonly HorizonStore _store;
    private readonly DataLossState _losses;

    /// <exception cref="MalformedDataException">A stored state is corrupt.</exception>
    public Horizons(
        NodeId self, IStorageEngine engine, IStorageWriter writer, IMetadataView metadata, ReplicaMaps maps, Receipts receipts,
        TimeProvider time, HorizonsOptions options)
    {
        _store = new HorizonStore(engine, writer);
        _store.Load();
        (_self, _metadata) = (self, metadata);
        _losses = new DataLossState(self, _store);
        Index = new HorizonIndex(self, metadata, maps, time, options.ClockSkewMax, _store, _losses);
        Exchanges = new ExchangeLedger(self, Index, _store, receipts, time, options.WritesWaitedFor);
    }

    public NodeId Self => _self;

    public HorizonIndex Index { get; }

    public ExchangeLedger Exchanges { get; }

    /// <summary>The incarnation that this node took when it last lost writes (and any other local-only state); 0 if never.</summary>
    public long LastLoss => _losses.Last;

    /// <summary>Starts refusing repairs read under a horizon older than the current one. Returns the current horizon once this is durable.</summary>
    public async Task<CreationTime> BeginSweepAsync(StorageId table, ReplicaGroup group)
    {
        var (entry, _) = Index.Member(table, group);
        Task durable;
        CreationTime horizon;
        using (Index.Gate.Enter())
        {
            var state = entry.State;
            horizon = state.Deletes.Horizon;
            var sweeping = state.Deletes.Sweeping();
            durable = ReferenceEquals(sweeping, state.Deletes) ? Task.CompletedTask : Index.Publish(entry, state with { Deletes = sweeping });
        }

        await durable;
        return horizon;
    }

    /// <summary>Raises the horizon and the floor of a table with <c>max_ttl</c> as far as the time allows.</summary>
    /// <returns>The durable state. Null if the step is put off, since it would make a running exchange begin again.</returns>
    /// <exception cref="IOException">The state could not be made durable.</exception>
    /// <exception cref="MalformedDataException">This node does not have the table or the group any more.</exception>
    public async Task<GroupState?> AdvanceByTimeAsync(StorageId table, ReplicaGroup group, CreationTime now, Func<NodeId, bool> isAlive)
    {
        var (entry, deletes) = Index.Member(table, group);
        var (horizon, floor) = deletes.Rules.BoundsByTime(now);
        var livePeers = group.Nodes.Where(isAlive).ToList();
        var durable = Task.CompletedTask;
        GroupState state;
        using (Index.Gate.Enter())
        {
            state = entry.State;
            var step = TimeSpan.FromMilliseconds(horizon.Milliseconds - state.Deletes.Horizon.Milliseconds);
            if (step < ExchangeTimeMax && entry.Begun.Keys.Any(exchange => livePeers.Contains(exchange.Peer)))
            {
                return null;
            }

            if (step > TimeSpan.Zero)
            {
                state = state.WithFloorAtLeast(floor) with { Deletes = state.Deletes.Reached(horizon) };
                durable = Index.Publish(entry, state);
                deletes.RaiseFloor(state.Floor);
            }
        }

        await durable;
        return state;
    }

    /// <summary>
    /// Records that this node has lost writes in all tables. Called at startup, before any request is served. The incarnation is raised
    /// above all earlier ones if the clock is behind. The record is durable on completion, so it survives a crash.
    /// </summary>
    public async Task RecordDataLossAsync(long incarnation)
    {
        List<Task> durable;
        using (Index.Gate.Enter())
        {
            durable = _losses.Record(incarnation);
            Index.Reload();
        }

        await Tasks.AllAsync(durable);
    }

    /// <summary>Records the loss of the whole store. Call it on the new store, before the node resumes its identity.</summary>
    /// <param name="level">The cluster's format level. Below 13, an empty copy does not wait for a surviving one.</param>
    /// <exception cref="IOException">The record could not be made durable, so the node must not resume its identity.</exception>
    public static async Task RecordStoreLossAsync(IStorageEngine engine, IStorageWriter writer, long incarnation, FormatLevel level)
    {
        var store = new HorizonStore(engine, writer);
        await store.SetLossAsync(new Loss(incarnation, 0));
        if (level >= RangeLoss.Since)
        {
            await store.SetEmptiedBelowAsync(0);
        }
    }

    /// <summary>
    /// Records that this node's losses do not affect the tables that are created from now on. Call it only if the metadata is later than
    /// any that the lost data had, which holds once the node knows from which epoch it may vote.
    /// </summary>
    public void SpareNewTables()
    {
        using (Index.Gate.Enter())
        {
            _losses.SpareFrom(_metadata.Current.NextStorageId);
        }
    }

    /// <inheritdoc cref="DataLossState.WasEmptied"/>
    public bool WasEmptied(StorageId table)
    {
        using (Index.Gate.Enter())
        {
            return _losses.WasEmptied(table);
        }
    }

    /// <summary>
    /// Records that the writes of this store's stand-in are lost, as are the tables that only it had. Call it after a recorded loss.
    /// </summary>
    /// <param name="wasKnown">Whether this store had the table.</param>
    /// <exception cref="IOException">The record could not be made durable.</exception>
    internal async Task RecordLostStandInAsync(Func<StorageId, bool> wasKnown)
    {
        List<Task> durable;
        using (Index.Gate.Enter())
        {
            // Every known group needs a stored state first, or it would count as emptied too.
            durable = [.. Index.Entries().Where(static entry => entry is { IsMember: true, IsOpen: true }).ToList().Select(Publish)];
            durable.Add(_losses.RecordEmptied());
        }

        await Tasks.AllAsync(durable);

        // A stand-in takes no write for a lost range. One of which it is the only replica is lost from the start, and complete here.
        Task Publish(GroupEntry entry) => Index.Publish(
            entry,
            !wasKnown(entry.Table) && !_metadata.Current.HasLoss(LossKind.AllCopies, entry.Table, entry.Group.Present)
                ? entry.State.Emptied(entry.Group, _self, LastLoss)
                : entry.State.Deletes.IsIncomplete ? entry.State with { Lacking = [.. entry.State.Lacking.Union([_self])] }
                : entry.State);
    }

    /// <summary>Changes a group's state, unless a change of the metadata has replaced its entry.</summary>
    /// <exception cref="IOException">The state could not be made durable.</exception>
    internal Task ChangeAsync(GroupEntry entry, Func<GroupState, GroupState> change)
    {
        using (Index.Gate.Enter())
        {
            var isCurrent = entry.IsOpen && Index.Of(entry.Table)?.Entries.Contains(entry) == true;
            return isCurrent ? Index.Publish(entry, change(entry.State)) : Task.CompletedTask;
        }
    }

    /// <summary>Stores the states of moved ranges under their current group names, and deletes those under past names.</summary>
    /// <exception cref="IOException">A change could not be made durable.</exception>
    public async Task SettleAsync()
    {
        var durable = new List<Task>();
        List<string> past;
        using (Index.Gate.Enter())
        {
            var present = Index.Entries().ToDictionary(static entry => HorizonStore.KeyOf(entry.Table, entry.Group), StringComparer.Ordinal);
            durable.AddRange(present.Where(pair => pair.Value is { IsMember: true, IsOpen: true, Group.Tenure.Name: var tenure } && tenure != 0 && !_store.States.ContainsKey(pair.Key))
                .Select(pair => Index.Publish(pair.Value, pair.Value.State)).ToList());

            // If the replicas that a copy still waits for are gone, mark it as filled here, since no exchange ever will.
            durable.AddRange((
                from entry in present.Values
                where entry is { IsMember: true, IsOpen: true, Group.IsMoving: true }
                let filled = entry.State.CompletedIfFilled(entry.Group, _self)
                where !ReferenceEquals(filled, entry.State)
                select Index.Publish(entry, filled)).ToList());
            past = [.. _store.States.Keys.Where(key => !present.ContainsKey(key) && HorizonStore.TableOf(key) is { } table && Index.IsLive(table))];
            past.ForEach(_store.Forget);
        }

        foreach (var one in durable)
        {
            await one;
        }

        foreach (var key in past)
        {
            await _store.DeleteAsync(key);
        }
    }

    /// <summary>Deletes the stored states of tables that do not exist any more.</summary>
    public async Task ForgetDeadTablesAsync()
    {
        List<string> dead;
        using (Index.Gate.Enter())
        {
            dead = [.. _store.States.Keys.Where(key => HorizonStore.TableOf(key) is not { } table || !Index.IsLive(table))];
            dead.ForEach(_store.Forget);
        }

        foreach (var key in dead)
        {
            await _store.DeleteAsync(key);
        }
    }
}

public sealed record HorizonsOptions
{
    /// <summary>The maximum clock difference between two connected nodes, as enforced by handshakes.</summary>
    public TimeSpan ClockSkewMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The longest that a coordinator waits for a write. An exchange that begins within this time after startup does not count as recovering lost
    /// writes: a write that this node acknowledged and then lost could still reach a peer, and so a quorum, after the exchange.</summary>
    public TimeSpan WritesWaitedFor { get; init; } = TimeSpan.FromSeconds(30);
}
