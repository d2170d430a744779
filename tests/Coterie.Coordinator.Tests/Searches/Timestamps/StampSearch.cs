using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;
using Coterie.Replica.Mutations;

namespace Coterie.Coordinator.Tests.Searches.Timestamps;

/// <summary>
/// A model of writes at QUORUM to one row with server timestamps and three replicas. A write that begins after another was acknowledged
/// must get the greater timestamp, and another row's timestamp that is far ahead must not spread to this row.
/// </summary>
/// <remarks>
/// The product decides what a replica remembers, stores and answers (<see cref="StampStore"/>), which timestamp a write must exceed
/// (<see cref="Restamping"/>), how ranges move, who refuses a request and what a quorum is (<see cref="RingVersion"/>), and which exchanges
/// fill a replica. The model adds the order of their calls. It assumes:
/// <list type="bullet">
/// <item>The cluster was formed at the newest format level. Replicas apply metadata at once; requests can carry older epochs.</item>
/// <item>A request writes one row. Its coordinator's clock is right, 30 seconds ahead or an hour ahead, whatever it showed before.</item>
/// <item>A replica's write is atomic and durable. An exchange copies the row in one step, and one exchange runs at a time.
/// One that does not count shares no ceilings.</item>
/// <item>Hints and read repairs are left out. They copy rows, but no remembered timestamps.</item>
/// <item>A move is not cancelled, and one store at a time is lost.</item>
/// <item>A coordinator ends a write within the time for which a lost store waits before it asks for the ceilings.</item>
/// <item>All peers answer that request. This is a limit of the product (<see cref="StampFault.PeerIsSilent"/>).</item>
/// </list>
/// </remarks>
internal sealed class StampSearch(StampScene scene, StampFault fault) : ExhaustiveSearch<StampState>
{
    private const int Copies = 3;
    private const long Second = 1_000_000;
    private const long Now = 1_000_000_000 * Second;
    private const long YearsAhead = 2 * Now;

    private static readonly long[] Clocks = [Now, Now + (30 * Second), Now + (3_600 * Second)];
    private static readonly Token Token = RingVersion.TokenOf(0);

    private readonly StampStore _empty = StampStore.Empty();
    private readonly Restamping _restamping = new(dropsDeletions: fault == StampFault.ReadDropsDeletions);

    private int Nodes => scene.Moves ? Copies + 1 : Copies;

    /// <summary>A store that has served before the scene begins.</summary>
    private StampStore Used => _empty.Learn().WriteOtherRow(Now - (60 * Second));

    /// <summary>Whether every write and event of the scene is over.</summary>
    public bool IsComplete(StampState state) =>
        state is { Restarts: 0, Losses: 0, Fetch: null } && state.Ring.IsDeparting(0) == scene.Moves
        && HaveEnded(state, scene.Writes) && Enumerable.Range(0, Nodes).All(node => !state.Replicas[node].HasLost);

    protected override StampState Start()
    {
        var ring = RingVersion.Formed(Nodes, Copies, FormatLevel.Newest);
        var replica = new StampReplica(scene.HasInherited ? Used.WriteOtherRow(YearsAhead) : Used);
        var replicas = new Slots<StampReplica>(replica).With(Copies, new StampReplica(Used));
        return new StampState(scene.Moves ? ring.Leave(0)! : ring, replicas, new(new StampedWrite(WritePhase.NotBegun)))
        {
            Restarts = scene.Restarts,
            Losses = scene.Losses,
        };
    }

    protected override IEnumerable<Successor> Next(StampState state)
    {
        // No write is left that could go wrong.
        var hasAllFailed = state.Acknowledged == 0 && HaveEnded(state, scene.Writes - 1);
        if (hasAllFailed || HaveEnded(state, scene.Writes))
        {
            return [];
        }

        foreach (var index in scene.Alone)
        {
            if (state.Writes[index].Phase is not (WritePhase.NotBegun or WritePhase.Ended))
            {
                return WriteSteps(state, index);
            }
        }

        List<Successor> steps = [.. MoveSteps(state), .. ExchangeSteps(state), .. FetchSteps(state), .. FailureSteps(state)];
        for (var index = 0; index < scene.Writes; index++)
        {
            steps.AddRange(WriteSteps(state, index));
        }

        return steps;
    }

    private static bool HaveEnded(StampState state, int writes) =>
        Enumerable.Range(0, writes).All(index => state.Writes[index].Phase == WritePhase.Ended);

    private static string Show(long stamp) => FormattableString.Invariant($"{(stamp - Now) / (decimal)Second} s");

    /// <summary>The peers with which a replica must exchange before it is complete.</summary>
    private static Bits Missing(StampState state, int node)
    {
        var (replica, group, id) = (state.Replicas[node], state.Ring.Map.GroupOf(Token)!, TestReplicas.Node(node));
        return group.Contains(id) && (replica.HasLost || group.Joining.Contains(id))
            ? RingVersion.NumbersOf(group.Missing(id, [.. replica.Exchanged.Select(TestReplicas.Node)]))
            : default;
    }

    private IEnumerable<Successor> WriteSteps(StampState state, int index)
    {
        var write = state.Writes[index];
        if (write.Phase == WritePhase.NotBegun)
        {
            // Writes begin in their order. The last one can go wrong only if another has been acknowledged.
            var mayBegin = (index == 0 || state.Writes[index - 1].Phase != WritePhase.NotBegun)
                && (index < scene.Writes - 1 || state.Acknowledged > 0);
            foreach (var clock in !mayBegin ? [] : scene.HasWorstClocks ? [index == 0 ? Clocks[^1] : Now] : Clocks)
            {
                var begun = new StampedWrite(WritePhase.FirstRound, clock, clock, state.Ring) { MustExceed = state.Acknowledged };
                yield return new($"write {index} begins at {Show(clock)}", state.With(index, begun));
            }

            yield break;
        }

        if (scene.Reroutes && write.Phase != WritePhase.Ended && write.Placed != state.Ring)
        {
            var bound = write.Phase == WritePhase.Reading ? write.Bound : 0;
            var again = write with { Placed = state.Ring, Replies = default, Bound = bound, Read = default };
            yield return new($"write {index} repeats its round on the new ring", state.With(index, again));
        }

        for (var node = 0; node < Nodes && write.Placed is { } placed; node++)
        {
            if (!placed.IsReplica(node, Token) || !state.Ring.Takes(node, Token, RowOrigin.Write(default, placed.Epoch)))
            {
                continue;
            }

            if (write.Phase != WritePhase.Ended && !write.Replies.Has(node) && Answer(state, index, node) is { } answered)
            {
                yield return answered;
            }

            foreach (var stamp in scene.HasStrays ? new[] { write.Clock, write.Stamp }.Distinct() : [])
            {
                yield return new($"write {index} reaches {node} at {Show(stamp)}, with no reply", Deliver(state, index, node, stamp).State);
            }
        }
    }

    /// <returns>The replica's answer is null if it refuses the write.</returns>
    private (StampState State, long? Newer) Deliver(StampState state, int index, int node, long stamp)
    {
        // Restored rows are sent like writes with a client's timestamp.
        var replica = state.Replicas[node];
        var (stamps, newer) = scene.Restores && index == 0 ? (replica.Stamps, 0) : replica.Stamps.Write(stamp);
        var row = newer is null ? replica.Row : replica.Row.Merge(new StoredRow(stamp, IsDeleted: index == 0));
        return (state.With(node, replica with { Stamps = stamps, Row = row }), newer);
    }

    /// <summary>A replica answers the request of a write's current round. Null if it refuses.</summary>
    private Successor? Answer(StampState state, int index, int node)
    {
        var write = state.Writes[index] with { Replies = state.Writes[index].Replies.With(node) };
        if (write.Phase == WritePhase.Reading)
        {
            return Missing(state, node).IsEmpty
                ? Advance($"write {index} reads {node}", state, index, write with { Read = write.Read.Merge(state.Replicas[node].Row) })
                : null;
        }

        if (scene.Restores && index == 0 && write.Phase == WritePhase.FirstRound)
        {
            var raised = state.Replicas[node].Stamps.Raise(fault == StampFault.RestoreCarriesNoCeiling ? 0 : write.Stamp).After;
            return Advance($"the restore raises the ceiling of {node}", state.With(node, raised), index, write);
        }

        if (Deliver(state, index, node, write.Stamp) is not (var after, { } newer))
        {
            return null;
        }

        var bound = write.Phase == WritePhase.FirstRound && fault != StampFault.NoSecondRound ? Math.Max(write.Bound, newer) : 0;
        return Advance($"write {index} reaches {node} at {Show(write.Stamp)}", after, index, write with { Bound = bound });
    }

    /// <summary>Ends the write's round if it has a quorum, and goes on as <c>MutationSender</c> does.</summary>
    private Successor Advance(string what, StampState state, int index, StampedWrite write)
    {
        if (!write.Placed!.Succeeds(Token, ConsistencyLevel.Quorum, write.Replies))
        {
            return new(what, state.With(index, write));
        }

        var next = new StampedWrite(WritePhase.SecondRound, write.Clock, write.Stamp, state.Ring) { MustExceed = write.MustExceed };
        if (scene.Restores && index == 0 && write.Phase == WritePhase.FirstRound)
        {
            return new(what, state.With(index, next));
        }

        if (write.Bound == 0)
        {
            return Acknowledge(what, state, index, write);
        }

        var hasRead = write.Phase == WritePhase.Reading;
        var exceeded = fault == StampFault.FarBoundIsUsed ? write.Bound
            : _restamping.ToExceed(write.Clock, write.Bound, hasRead ? write.Read : null);
        if (exceeded is not { } older)
        {
            return new(what, state.With(index, next with { Phase = WritePhase.Reading, Bound = write.Bound }));
        }

        if (fault == StampFault.EqualTimestampIsOwn && hasRead && older == write.Clock)
        {
            return Acknowledge(what, state, index, write);
        }

        var stamp = new WriteTimestamp(write.Clock).MovedAbove(new WriteTimestamp(older)).Microseconds;
        var wrong = stamp >= YearsAhead ? $"the other row's timestamp has spread to write {index}" : null;
        return new(what, state.With(index, next with { Stamp = stamp }), wrong);
    }

    private Successor Acknowledge(string what, StampState state, int index, StampedWrite write) => new(
        $"{what}, and is acknowledged",
        End(state, index, write) with { Acknowledged = Math.Max(state.Acknowledged, write.Stamp) },
        write.Stamp > write.MustExceed
            ? null
            : $"write {index} has {Show(write.Stamp)}, and an earlier write has {Show(write.MustExceed)}");

    private StampState End(StampState state, int index, StampedWrite write) => state.With(
        index, scene.HasStrays ? new StampedWrite(WritePhase.Ended, write.Clock, write.Stamp, write.Placed) : new(WritePhase.Ended));

    private IEnumerable<Successor> MoveSteps(StampState state)
    {
        var next = state.Ring.Step switch
        {
            null => state.Ring.BeginMove(),
            RingStep.Filling => state.Ring.Move(RingMove.Join),
            _ => Missing(state, Copies).IsEmpty ? state.Ring.Move(RingMove.Finish) : null,
        };
        if (next is not null)
        {
            // Each step begins a new tenure, in which earlier exchanges do not count.
            var after = Enumerable.Range(0, Nodes).Aggregate(
                state with { Ring = next, Share = null },
                static (now, node) => now.With(node, now.Replicas[node] with { Exchanged = default }));
            yield return new($"the move is {next.Step?.ToString() ?? "finished"}", after);
        }
    }

    /// <summary>The steps of <c>ExchangeSession</c>: the rows are compared, then driver, peer and driver raise their ceilings.</summary>
    private IEnumerable<Successor> ExchangeSteps(StampState state)
    {
        if (state.Share is { } share)
        {
            var asked = share.Asked == 1 ? share.Peer : share.Driver;
            var (stamps, ceiling) = state.Replicas[asked].Stamps.Raise(fault == StampFault.MoveCarriesNoCeiling ? 0 : share.Ceiling);
            var raised = state.With(asked, stamps) with { Share = share with { Asked = share.Asked + 1, Ceiling = ceiling } };
            yield return new($"{asked} takes and answers a ceiling", share.Asked < 2 ? raised : EndExchange(raised, share));
            yield break;
        }

        for (var driver = 0; driver < Nodes; driver++)
        {
            // A new replica's exchanges before the joint step only bring rows that it compares again.
            foreach (var peer in state.Replicas[driver].HasLost || state.Ring.Step == RingStep.Joint ? Missing(state, driver) : default)
            {
                var (ours, theirs) = (state.Replicas[driver], state.Replicas[peer]);
                var isTooSoon = theirs.HasLost && fault != StampFault.EmptiedSourceCounts
                    && state.Ring.Map.GroupOf(Token)!.AwaitsRefill(TestReplicas.Node(driver), TestReplicas.Node(peer));
                var row = ours.Row.Merge(theirs.Row);
                var copied = state.With(driver, ours with { Row = row }).With(peer, theirs with { Row = row });
                var after = isTooSoon ? copied : copied with { Share = new(driver, peer) };
                yield return new($"{driver} and {peer} compare the row", after);
            }
        }
    }

    private static StampState EndExchange(StampState state, CeilingShare share)
    {
        var driver = state.Replicas[share.Driver] with { Exchanged = state.Replicas[share.Driver].Exchanged.With(share.Peer) };
        var after = state.With(share.Driver, driver) with { Share = null };
        return after.With(share.Driver, driver with { HasLost = driver.HasLost && !Missing(after, share.Driver).IsEmpty });
    }

    /// <summary>The steps of <c>LostCeilings</c>, and the end of the node's start.</summary>
    private IEnumerable<Successor> FetchSteps(StampState state)
    {
        if (state.Fetch is not { } fetch)
        {
            yield break;
        }

        foreach (var peer in fetch.Awaited)
        {
            var highest = Math.Max(fetch.Highest, state.Replicas[peer].Stamps.Raise(0).Ceiling);
            var heard = new CeilingFetch(fetch.Node, fetch.Awaited.Without(peer), highest);
            yield return new($"{peer} tells {fetch.Node} its ceiling", state with { Fetch = heard });
        }

        if (fetch.Awaited.Count() <= (fault == StampFault.PeerIsSilent ? 1 : 0))
        {
            var stamps = state.Replicas[fetch.Node].Stamps.Raise(fetch.Highest).After.Learn();
            yield return new($"{fetch.Node} stores the highest ceiling", state.With(fetch.Node, stamps) with { Fetch = null });
        }
    }

    private IEnumerable<Successor> FailureSteps(StampState state)
    {
        var mayLose = state is { Losses: > 0, Fetch: null } && Enumerable.Range(0, Nodes).All(node => !state.Replicas[node].HasLost);
        for (var node = 0; node < Nodes; node++)
        {
            if (state.Restarts > 0)
            {
                var disk = fault == StampFault.CeilingIsNotStored ? _empty : state.Replicas[node].Stamps;
                var after = Restart(state with { Restarts = state.Restarts - 1 }, node, disk, hasLost: state.Fetch?.Node == node);
                yield return new($"{node} restarts", after);
            }

            // The replicas that neither leave nor join are symmetric until the first loss.
            var isLikeFirst = state.Losses == scene.Losses && (node == 2 || (node == 0 && !scene.Moves));
            if (mayLose && !isLikeFirst && state.Ring.IsReplica(node, Token))
            {
                yield return new($"{node} loses its store", Lose(state, node));
            }
        }
    }

    private StampState Lose(StampState state, int node)
    {
        for (var index = 0; index < scene.Writes && fault != StampFault.WriteOutlastsLoss; index++)
        {
            state = state.Writes[index].Replies.Has(node) ? End(state, index, state.Writes[index]) : state;
        }

        var lost = state.With(node, new StampReplica(_empty, HasLost: true)) with { Losses = state.Losses - 1 };
        return Restart(lost, node, scene.LeavesOldDisk ? Used : _empty, hasLost: true);
    }

    /// <summary>Starts a node as <c>CoterieNode.StartAsync</c> does. An exchange in which it took part fails.</summary>
    private StampState Restart(StampState state, int node, StampStore disk, bool hasLost)
    {
        state = state.Share is { } share && (share.Driver == node || share.Peer == node) ? state with { Share = null } : state;
        var stamps = disk.Restart();
        if (!hasLost || fault == StampFault.CeilingsAreNotFetched)
        {
            return state.With(node, stamps.Learn());
        }

        var peers = Bits.Of(Enumerable.Range(0, Nodes).Where(peer => peer != node && !state.Ring.IsDeparting(peer)));
        var starting = fault == StampFault.OldCeilingsCountAsKnown ? stamps : stamps.MarkOutdated();
        return state.With(node, starting) with { Fetch = new(node, peers) };
    }
}
