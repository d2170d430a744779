using Coterie.Cluster.Metadata;
using Coterie.Cluster.Ring;
using Coterie.Model;
using Coterie.Model.Ids;
using Coterie.Model.Time;
using Coterie.Storage;
using Coterie.Storage.Writer;

namespace Coterie.Replica.Deletes;

/// <summary>
/// What makes deletes safe on this node: floors, cuts, horizons, and which groups it is incomplete for. Asked by every read and write (<see cref="Index"/>);
/// changed by exchanges (<see cref="Exchanges"/>), by sweeps and by losses, each change durable before its caller goes on.
/// See docs/decisions/0003-safe-deletes.md.
/// </summary>
/// <remarks>
/// Invariant: what is published here is durable or on its way to be in the order in which it was published; floors and horizons only
/// rise, so to know of one too early does no harm, and who must not rely on one too early awaits the task.
/// </remarks>
public sealed class Horizons
{
    private readonly NodeId _self;
    private readonly HorizonStore _store;
    private readonly DataLossState _losses;

    /// <exception cref="MalformedDataException">What is stored is damaged.</exception>
    public Horizons(
        NodeId self, IStorageEngine engine, IStorageWriter writer, IMetadataView metadata, ReplicaMaps maps, TimeProvider time, HorizonsOptions options)
    {
        _store = new HorizonStore(engine, writer);
        _store.Load();
        _self = self;
        _losses = new DataLossState(self, _store);
        Index = new HorizonIndex(self, metadata, maps, time, options.ClockSkewMax, _store, _losses);
        Exchanges = new ExchangeLedger(self, Index, _store, time, options.WritesWaitedFor);
    }

    public HorizonIndex Index { get; }

    public ExchangeLedger Exchanges { get; }

    /// <summary>The incarnation of this node since it last lost writes, and with them whatever else it had not kept elsewhere; 0: it never has.</summary>
    public long LastLoss => _losses.Last;

    /// <summary>About to sweep: from the call on, repairs read under an older horizon are refused. Returns the horizon when that is durable.</summary>
    public async Task<FormationTime> BeginSweepAsync(StorageId table, ReplicaGroup group)
    {
        var (entry, _) = Index.Member(table, group);
        Task durable;
        FormationTime horizon;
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

    /// <summary>
    /// This node has lost writes of all its tables. Called at the start, before it takes any request; the incarnation is made later than any before, if the
    /// clock does not. Durable when it ends, so a crash on the way does not forget it.
    /// </summary>
    public async Task RecordDataLossAsync(long incarnation)
    {
        List<Task> durable;
        using (Index.Gate.Enter())
        {
            durable = _losses.Record(incarnation);
            Index.Reload();
        }

        // One by one: the node's scheduler is kept, where waiting for all at once would leave it.
        foreach (var one in durable)
        {
            await one;
        }
    }

    /// <summary>The same where there is no store left to load: to be called on the new one, before the node takes up its identity again.</summary>
    /// <exception cref="IOException">It could not be made durable: the identity must not be taken.</exception>
    public static Task RecordStoreLossAsync(IStorageEngine engine, IStorageWriter writer, long incarnation) =>
        new HorizonStore(engine, writer).SetLossAsync(new Loss(incarnation, 0));

    /// <summary>Stores what is known of ranges that have moved under the names of their present groups, and removes what was stored under those of past ones.</summary>
    /// <exception cref="IOException">It could not be made durable.</exception>
    public async Task SettleAsync()
    {
        var durable = new List<Task>();
        List<string> past;
        using (Index.Gate.Enter())
        {
            var present = Index.Entries().ToDictionary(static entry => HorizonStore.KeyOf(entry.Table, entry.Group), StringComparer.Ordinal);
            durable.AddRange(present.Where(pair => pair.Value is { IsMember: true, IsOpen: true, Group.Tenure.Name: var tenure } && tenure != 0 && !_store.States.ContainsKey(pair.Key))
                .Select(pair => Index.Publish(pair.Value, pair.Value.State)).ToList());

            // If all that had ranges are gone, there is nobody to exchange with, and so nothing else that would complete a new replica.
            durable.AddRange(present.Values.Where(entry => entry is { IsMember: true, IsOpen: true, Group.IsMoving: true, State.Deletes.IsIncomplete: true } && entry.State.Missing(entry.Group, _self).IsEmpty)
                .Select(entry => Index.Publish(entry, entry.State with { Deletes = entry.State.Deletes.Completed() })).ToList());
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

    /// <summary>Removes what is stored of tables that are no more.</summary>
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
    /// <summary>How far the clocks of two nodes that talk to each other may differ: what handshakes allow.</summary>
    public TimeSpan ClockSkewMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The longest that a coordinator waits for a write. An exchange that begins sooner than this after a start makes nobody complete: what this node
    /// acknowledged before it lost it may still become a quorum with what a peer acknowledges after it has been compared with.
    /// </summary>
    public TimeSpan WritesWaitedFor { get; init; } = TimeSpan.FromSeconds(30);
}
