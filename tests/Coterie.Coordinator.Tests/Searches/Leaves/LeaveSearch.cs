using Coterie.Coordinator.Batches;
using Coterie.Model.Consistency;
using Coterie.Model.Formats;
using Coterie.Model.Ids;
using Coterie.Model.Metadata.Ring;
using Coterie.Replica.Mutations;

namespace Coterie.Coordinator.Tests.Searches.Leaves;

/// <summary>
/// A model of three nodes, of which one or two leave while a row is written at ANY or in a logged batch. The row has one replica, so a hint
/// or a batch record is often its only copy. Once the write is acknowledged or the batch is stored, the row must always be on a replica, or
/// in a hint or a batch of a member. This file has the client, the metadata and the stores; the other has the nodes' loops.
/// </summary>
/// <remarks>
/// The product decides how membership changes, who refuses a row and when a write succeeds (<see cref="RingVersion"/>), where a hint goes
/// (<c>HintRoute</c>), who takes a batch and under which id (<c>BatchHolders</c>), when a replay is over (<c>BatchReplayCore</c>) and when
/// the gate closes (<c>Departure.IsGateClosed</c>). The model adds the order of their calls. It assumes:
/// <list type="bullet">
/// <item>The cluster is at the newest format level. No store is lost, no hint expires, and nobody runs <c>coterie remove</c>.</item>
/// <item>Any request can fail, and any node can seem down or pause for any time. Only a node that is told to leave crashes.</item>
/// <item>A request takes effect before its reply or not at all. A late one would only add a copy.</item>
/// <item>A store's write is atomic and durable. Each loop handles one item at a time, and a replay asks the replicas in turn.</item>
/// <item>A repeated replay stores its copies again. The replayer leaves out those that it has stored in the same epoch.</item>
/// <item>A batch is whole if none of its rows is lost. So the model follows one row, and the others can only make a replay fail.</item>
/// <item>A move has one comparison, in the joint step, and neither goes back nor holds ranges back. There is no other repair.</item>
/// <item>A node that is kept after it has given up its ranges gets them back only in the scenes that say so.</item>
/// </list>
/// </remarks>
internal sealed partial class LeaveSearch(LeaveScene scene, LeaveFault fault) : ExhaustiveSearch<LeaveState>
{
    private readonly Bits _leavers = Bits.Of(scene.Commands.Select(static command => command.Node));
    private readonly Token _token = RingVersion.TokenOf(scene.Owner);

    /// <summary>Whether every command has been given, the row has become safe, and the first node has given up its ranges.</summary>
    public bool IsComplete(LeaveState state) =>
        state.Commands == scene.Commands.Length && state.IsPromised && IsSafe(state) && !state.Ring.IsReplica(0, RingVersion.TokenOf(0));

    protected override LeaveState Start()
    {
        var level = fault == LeaveFault.RemovedWithItsRanges ? new FormatLevel(10) : FormatLevel.Newest;
        var ring = RingVersion.Formed(Items.Nodes, copies: 1, level);
        return new LeaveState(ring, new Slots<LeaveNode?>(new LeaveNode(ring)).With(Items.Nodes, null));
    }

    protected override IEnumerable<Successor> Next(LeaveState state)
    {
        if (IsSafe(state) || state is { HasRequested: true, Request: null, IsPromised: false })
        {
            return [];
        }

        List<Successor> steps = [.. RingSteps(state), .. RequestSteps(state)];
        foreach (var node in Members(state))
        {
            steps.AddRange(NodeSteps(state, node));
            steps.AddRange(HintReplaySteps(state, node));
            steps.AddRange(BatchReplaySteps(state, node));
            steps.AddRange(DepartureSteps(state, node));
        }

        return steps;
    }

    protected override string? Wrong(LeaveState state)
    {
        return !state.IsPromised || Members(state).Any(HasCopy) ? null : "the row is lost";

        bool HasCopy(int node) => !state[node].Held.IsEmpty || (state[node].HasRow && state.Ring.IsReplica(node, _token));
    }

    private static Bits Members(LeaveState state) =>
        new((ushort)((state.Nodes[0] is null ? 0 : 1) | (state.Nodes[1] is null ? 0 : 2) | (state.Nodes[2] is null ? 0 : 4)));

    /// <param name="isNewKey">False if the item has the key of the copy that the node may already hold.</param>
    private static LeaveState Store(LeaveState state, int node, int item, bool isNewKey = true)
    {
        var jobs = state[node].Jobs;
        for (var loop = 0; loop < Loops && isNewKey; loop++)
        {
            jobs = jobs[loop] is { } job && job.Item == item ? jobs.With(loop, job with { IsRenewed = true }) : jobs;
        }

        return state.With(node, state[node] with { Held = state[node].Held.With(item), Jobs = jobs });
    }

    /// <summary>Whether a node that stays has the row for good, or is an heir that the scene does not follow.</summary>
    private bool IsSafe(LeaveState state) => Members(state).Any(node => !_leavers.Has(node)
        && ((state[node].HasRow && Stays(state.Ring, node)) || (!scene.FollowsHeir && state[node].Held.Has(Items.HandedBatch))));

    private Bits ReplicasIn(RingVersion ring) => RingVersion.NumbersOf(ring.Map.LookupForWrite(_token).Nodes);

    private bool Stays(RingVersion ring, int node) => ring.Map.GroupOf(_token)!.Stays(TestReplicas.Node(node));

    /// <summary>Applies the entries up to a version, unless the node has them. It drops the row if it gives up the range.</summary>
    private LeaveState CatchUp(LeaveState state, int node, RingVersion version)
    {
        if (state[node].View.Epoch >= version.Epoch)
        {
            return state;
        }

        var hasRow = state[node].HasRow;
        for (var entry = version; entry != state[node].View; entry = entry.Before!)
        {
            hasRow &= entry.IsReplica(node, _token);
        }

        return state.With(node, state[node] with { View = version, HasRow = hasRow });
    }

    /// <summary>Sends the row to a replica, which first catches up with the request's epoch. Null if it is gone or refuses.</summary>
    private LeaveState? Send(LeaveState state, int node, RingVersion placed, bool isReplay)
    {
        if (state.Nodes[node] is null)
        {
            return null;
        }

        state = CatchUp(state, node, placed);
        var origin = !isReplay ? RowOrigin.Write(default, placed.Epoch)
            : RowOrigin.Replay(default, fault == LeaveFault.ReplayIsNotPlaced ? state.Ring.Epoch : placed.Epoch);
        return state[node].View.Takes(node, _token, origin) ? state.With(node, state[node] with { HasRow = true }) : null;
    }

    /// <summary>Sends <c>BatchStore</c>. Null if the receiver is gone or its gate is closed.</summary>
    private LeaveState? SendBatch(LeaveState state, int from, int to, int item, bool isNewKey) =>
        state.Nodes[to] is { } receiver && (!receiver.IsClosed || fault == LeaveFault.ClosedGateTakesBatches)
            ? Store(CatchUp(state, to, state[from].View), to, item, isNewKey)
            : null;

    /// <summary>Decides the next metadata entry. A node that it removes stops at once, with all that it holds.</summary>
    private LeaveState Decide(LeaveState state, RingVersion next)
    {
        state = state with { Ring = next, Proposed = null, HasCompared = state.HasCompared && next.Step == RingStep.Joint };
        foreach (var node in Members(state))
        {
            state = !next.IsMember(node) ? state.With(node, null) with { Request = node == scene.Coordinator ? null : state.Request }
                : scene.Lagging.Has(node) ? state
                : CatchUp(state, node, next);
        }

        return state;
    }

    /// <summary>The operator's commands, and the steps of <c>RangeMover</c>.</summary>
    private IEnumerable<Successor> RingSteps(LeaveState state)
    {
        var ring = state.Ring;
        if (state.Commands < scene.Commands.Length && scene.Commands[state.Commands] is var (node, isCancel)
            && (isCancel ? ring.Keep(node) : ring.Leave(node)) is { } commanded)
        {
            var given = Decide(state, commanded) with { Commands = state.Commands + 1 };
            yield return new($"{node} is told to {(isCancel ? "stay" : "leave")}", given);
        }

        if (state.Proposed is { } proposer)
        {
            yield return new($"the removal of {proposer} is decided", Decide(state, ring.FinishLeaving(proposer) ?? ring));
        }

        var next = ring.Step switch
        {
            null => ring.BeginMove(scene.FillsKeptNodes),
            RingStep.Filling => ring.Move(RingMove.Join),
            _ => state.HasCompared || !ring.Map.IsMoving(_token) ? ring.Move(RingMove.Finish) : null,
        };
        if (next is not null)
        {
            yield return new($"the move is {next.Step?.ToString() ?? "finished"}", Decide(state, next));
        }

        if (ring.Metadata.Ring.Change is { } change && ring.Metadata.Ring.Leaving.Overlaps(change.Tokens.Keys))
        {
            yield return new("the move is cancelled", Decide(state, ring.Move(RingMove.Cancel)!));
        }

        // Both replicas must have entered the joint step for their last comparison.
        if (!state.HasCompared && ring.Map.GroupOf(_token) is { Step: RingStep.Joint, Leaving: [var outgoing], Joining: [var incoming] })
        {
            var (from, to) = (RingVersion.NumberOf(outgoing), RingVersion.NumberOf(incoming));
            var entered = CatchUp(CatchUp(state, from, ring), to, ring) with { HasCompared = true };
            var copied = entered[to] with { HasRow = entered[to].HasRow || entered[from].HasRow };
            yield return new($"{to} compares with {from}", entered.With(to, copied));
        }
    }

    private IEnumerable<Successor> NodeSteps(LeaveState state, int node)
    {
        var own = state[node];
        if (own.View != state.Ring)
        {
            yield return new($"{node} catches up with the metadata", CatchUp(state, node, state.Ring));
        }

        if (state.IsBatchFinished && own.Held.Has(Items.Batch))
        {
            yield return new($"{node} deletes the finished batch", state.With(node, own with { Held = own.Held.Without(Items.Batch) }));
        }

        if (_leavers.Has(node))
        {
            var isClosed = own.View.IsDeparting(node) && fault != LeaveFault.RestartOpensGate;
            var restarted = state.With(node, new LeaveNode(own.View) { HasRow = own.HasRow, Held = own.Held, IsClosed = isClosed });
            yield return new($"{node} crashes and restarts", restarted with { Request = node == scene.Coordinator ? null : state.Request });
        }
    }

    /// <summary>The steps of <c>WriteCoordinator</c> and <c>BatchCoordinator</c>.</summary>
    private IEnumerable<Successor> RequestSteps(LeaveState state)
    {
        var self = scene.Coordinator;
        if (!state.HasRequested && state.Nodes[self] is { IsClosed: false } coordinator)
        {
            var begun = state with { HasRequested = true, Request = new RunningRequest(coordinator.View) };
            begun = scene.IsBatch ? Store(begun, self, Items.Batch) with { IsPromised = true } : begun;
            yield return new($"{self} {(scene.IsBatch ? "stores the batch" : "begins the write")}", begun);

            var metadata = coordinator.View.Metadata;
            var others = BatchHolders.Candidates(metadata, TestReplicas.Node(self), static _ => true, static all => [.. all], seed: 0);
            foreach (var other in scene.HasSecondHolder ? RingVersion.NumbersOf(others) : default)
            {
                if (SendBatch(begun, self, other, Items.Batch, isNewKey: false) is { } stored)
                {
                    yield return new($"{self} and {other} store the batch", stored);
                }
            }
        }

        if (state.Request is not { Placed: var placed } request)
        {
            yield break;
        }

        yield return new("the request times out", state with { Request = null });
        var level = scene.IsBatch || placed.IsLeaving(self) ? ConsistencyLevel.One : ConsistencyLevel.Any;
        foreach (var replica in ReplicasIn(placed).Where(replica => !request.Applied.Has(replica)))
        {
            if (Send(state, replica, placed, isReplay: false) is { } applied)
            {
                yield return Count($"{replica} applies the row", applied, request.Applied.With(replica), hasHint: false);
            }

            // A batch's hints are left to its replay.
            if (!scene.IsBatch)
            {
                var replicas = placed.Map.LookupForWrite(_token);
                var counts = replicas.IndexOf(TestReplicas.Node(replica)) < replicas.Present || fault == LeaveFault.FutureHintCounts;
                yield return Count($"{self} stores a hint for {replica}", Store(state, self, replica), request.Applied, counts);
            }
        }

        Successor Count(string what, LeaveState after, Bits applied, bool hasHint) => placed.Succeeds(_token, level, applied, hasHint)
            ? new($"{what}, and the request succeeds", after with { Request = null, IsPromised = true, IsBatchFinished = scene.IsBatch })
            : new(what, after with { Request = request with { Applied = applied } });
    }
}
