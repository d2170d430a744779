using Coterie.Coordinator.Batches;
using Coterie.Coordinator.Hints;
using Coterie.Coordinator.Leaving;
using Coterie.Model.Messages;

namespace Coterie.Coordinator.Tests.Searches.Leaves;

/// <summary>The three loops of a node that move hints and batches. Each wait for a reply or a disk ends a step.</summary>
internal sealed partial class LeaveSearch
{
    private const int HintLoop = 0;
    private const int BatchLoop = 1;
    private const int DepartureLoop = 2;
    private const int Loops = 3;

    private static LeaveState Delete(LeaveState state, int node, int loop)
    {
        var (own, job) = (state[node], state[node].Jobs[loop]!);
        var held = job.IsRenewed ? own.Held : own.Held.Without(job.Item);
        return state.With(node, own with { Held = held, Jobs = own.Jobs.With(loop, null) });
    }

    /// <summary>Takes a loop's job to a stage for which its routing no longer matters.</summary>
    private LeaveState Advance(LeaveState state, int node, int loop, JobStage stage)
    {
        var job = state[node].Jobs[loop]!;
        var after = state.With(node, loop, new Job(job.Item, stage) { IsRenewed = job.IsRenewed });

        // The gate of a node that stays is always open, and the earliest deletion is the worst case.
        return stage == JobStage.Finishing && !_leavers.Has(node) ? Finish(after, node, loop) : after;
    }

    /// <summary>Deletes a replayed item. Behind a closed gate it stays, since hints from its replay may miss the handover.</summary>
    private LeaveState Finish(LeaveState state, int node, int loop) =>
        state[node].IsClosed && !(loop == HintLoop && fault == LeaveFault.HintIsDeletedBehindGate)
            ? state.With(node, loop, null)
            : Delete(state, node, loop) with { IsBatchFinished = state.IsBatchFinished || state[node].Jobs[loop]!.Item == Items.Batch };

    private RingVersion? PlacedBy(LeaveNode node) => _leavers.Has(scene.Owner) ? node.View : null;

    private HintRoute RouteOf(int target, RingVersion ring) => HintRoute.Of(ring.Map, TestReplicas.Node(target), _token);

    /// <summary>The steps of <see cref="HintReplayer"/>.</summary>
    private IEnumerable<Successor> HintReplaySteps(LeaveState state, int node)
    {
        var own = state[node];
        switch (own.Jobs[HintLoop])
        {
            case null:
                foreach (var target in own.Held.Where(Items.IsHint))
                {
                    var route = RouteOf(target, own.View);
                    var left = fault == LeaveFault.NoHintForSuccessor && !route.HasMoved ? default : RingVersion.NumbersOf(route.Copies);
                    left = route.Sources.IsEmpty || fault is LeaveFault.JoiningTargetSettles or LeaveFault.FutureHintCounts
                        ? left
                        : RingVersion.NumbersOf(route.Sources);
                    var stage = left.IsEmpty ? JobStage.Delivering : JobStage.Spreading;
                    var read = new Job(target, stage) { Placed = PlacedBy(own), Left = left };
                    yield return new($"{node} reads a hint for {target}", state.With(node, HintLoop, read));
                }

                break;
            case { Stage: JobStage.Spreading, Placed: { } placed } job when !RouteOf(job.Item, placed).Sources.IsEmpty:
                yield return new($"{node} finds no source that takes the hint", state.With(node, HintLoop, null));
                foreach (var source in job.Left)
                {
                    if (Send(state, source, placed, isReplay: true) is { } taken)
                    {
                        var delivering = job with { Left = default, Stage = JobStage.Delivering };
                        yield return new($"{node} sends the hint to {source} too", taken.With(node, HintLoop, delivering));
                    }
                }

                break;
            case { Stage: JobStage.Spreading, Left: var left } job:
                var rest = left.Without(left.Lowest);
                var next = job with { Left = rest, Stage = rest.IsEmpty ? JobStage.Delivering : JobStage.Spreading };
                var copied = Store(state.With(node, HintLoop, next), node, left.Lowest);
                var isDone = rest.IsEmpty && RouteOf(job.Item, job.Placed ?? own.View).HasMoved;
                var after = isDone ? Advance(copied, node, HintLoop, JobStage.Finishing) : copied;
                yield return new($"{node} copies the hint for {left.Lowest}", after);
                break;
            case { Stage: JobStage.Delivering } job:
                yield return new($"{node} fails to deliver the hint for {job.Item}", state.With(node, HintLoop, null));
                if (Send(state, job.Item, job.Placed ?? own.View, isReplay: true) is { } sent)
                {
                    yield return new($"{node} delivers the hint for {job.Item}", Advance(sent, node, HintLoop, JobStage.Finishing));
                }

                break;
            default:
                yield return new($"{node} finishes the replay of the hint", Finish(state, node, HintLoop));
                break;
        }
    }

    /// <summary>The steps of <see cref="BatchReplayer"/>.</summary>
    private IEnumerable<Successor> BatchReplaySteps(LeaveState state, int node)
    {
        var own = state[node];
        switch (own.Jobs[BatchLoop])
        {
            case null:
                foreach (var batch in own.Held.Where(item => !Items.IsHint(item) && !own.IsClosed))
                {
                    var read = new Job(batch, JobStage.Spreading) { Placed = PlacedBy(own), Left = ReplicasIn(own.View) };
                    yield return new($"{node} begins to replay a batch", state.With(node, BatchLoop, read));
                }

                break;
            case { Stage: JobStage.Spreading, Left.Lowest: var replica } job:
                if (Send(state, replica, job.Placed ?? own.View, isReplay: true) is { } sent)
                {
                    var applied = job with { Applied = job.Applied.With(replica) };
                    yield return new($"{node} replays the row to {replica}", Replayed(sent.With(node, BatchLoop, applied), node));
                }

                if (!scene.HasHintsOff)
                {
                    var hinted = Store(state.With(node, BatchLoop, job with { Hinted = job.Hinted.With(replica) }), node, replica);
                    yield return new($"{node} stores a hint for {replica}", Replayed(hinted, node));
                }

                yield return new($"{node} fails to replay the row to {replica}", Replayed(state, node));
                break;
            case { Stage: JobStage.Finishing }:
                yield return new($"{node} finishes the replay of the batch", Finish(state, node, BatchLoop));
                yield return new($"{node} has failed to replay another row", Unsettled(state, node));
                break;
            case var job:
                foreach (var step in HandoverSteps(state, node, BatchLoop, job))
                {
                    yield return step;
                }

                break;
        }
    }

    /// <summary>Goes on after a replica's result. The end of a replay is judged by the metadata that the node has then.</summary>
    private LeaveState Replayed(LeaveState state, int node)
    {
        var job = state[node].Jobs[BatchLoop]!;
        if (job.Left.Without(job.Left.Lowest) is { IsEmpty: false } left)
        {
            return state.With(node, BatchLoop, job with { Left = left });
        }

        var results = ReplicasIn(job.Placed ?? state[node].View).Select(replica =>
            job.Hinted.Has(replica) ? ReplicaReplayResult.Hinted
            : !job.Applied.Has(replica) ? ReplicaReplayResult.Missed
            : Stays(state[node].View, replica) ? ReplicaReplayResult.Applied
            : ReplicaReplayResult.AppliedWhileMoving).ToArray();
        var isOver = BatchReplayCore.EndOf(results, isOld: false).IsOver || (fault == LeaveFault.AnyReplicaSettles && !job.Applied.IsEmpty);
        return isOver ? Advance(state, node, BatchLoop, JobStage.Finishing) : Unsettled(state, node);
    }

    /// <summary>A leaving node hands over a batch that it cannot finish. Others try again later.</summary>
    private LeaveState Unsettled(LeaveState state, int node) =>
        state[node].View.IsLeaving(node) && !state[node].IsClosed && fault != LeaveFault.BatchesStay
            ? Advance(state, node, BatchLoop, JobStage.HandingOver)
            : state.With(node, BatchLoop, null);

    /// <summary>Stores an item as a batch on any heir, and then deletes it. A failure ends the loop's pass.</summary>
    private IEnumerable<Successor> HandoverSteps(LeaveState state, int node, int loop, Job job)
    {
        if (job.Stage == JobStage.Deleting)
        {
            yield return new($"{node} deletes {Items.NameOf(job.Item)} that it has handed over", Delete(state, node, loop));
            yield break;
        }

        yield return new($"{node} finds no heir", (loop == DepartureLoop ? EndPass(state, node) : state).With(node, loop, null));
        var self = TestReplicas.Node(node);
        foreach (var heir in BatchHolders.HandoverTargets(state[node].View.Metadata, self, static _ => true))
        {
            var given = BatchHolders.HandedOver(new BatchRecord(Guid.Empty, [self], []), self, heir);
            var keepsId = !Items.IsHint(job.Item) && (fault == LeaveFault.BatchKeepsItsId || given.Id == Guid.Empty);
            var to = RingVersion.NumberOf(heir);
            if (SendBatch(state, node, to, keepsId ? job.Item : Items.HandedBatch, isNewKey: !keepsId) is { } stored)
            {
                yield return new($"{node} hands {Items.NameOf(job.Item)} to {to}", Advance(stored, node, loop, JobStage.Deleting));
            }
        }
    }

    private static LeaveState EndPass(LeaveState state, int node) =>
        state.With(node, state[node] with { Departure = DepartureStage.Idle, Targets = default });

    /// <summary>The steps of <see cref="Departure"/>.</summary>
    private IEnumerable<Successor> DepartureSteps(LeaveState state, int node)
    {
        var own = state[node];
        if (own.Jobs[DepartureLoop] is { } job)
        {
            return HandoverSteps(state, node, DepartureLoop, job);
        }

        if (!_leavers.Has(node))
        {
            return [];
        }

        var hints = Bits.Of(own.Held.Where(item => Items.IsHint(item) && fault != LeaveFault.HintsStay));
        var batches = Bits.Of(own.Held.Where(item => !Items.IsHint(item) && fault != LeaveFault.BatchesStay));
        return own.Departure switch
        {
            // Behind an open gate, a leaving node hands over the hints for replicas that seem down.
            DepartureStage.Idle =>
            [
                BeginPass(state, node, isUnlisted: false),
                BeginPass(state, node, isUnlisted: true),
                .. hints.Where(_ => !own.IsClosed && own.View.IsLeaving(node)).Select(Read),
            ],
            DepartureStage.Batches => batches.IsEmpty ? [GoOn("lists the targets of its hints", hints)] : batches.Select(Read),
            DepartureStage.Hints when hints.Has(own.Targets.Lowest) => [Read(own.Targets.Lowest)],
            DepartureStage.Hints => [GoOn($"has no hints left for {own.Targets.Lowest}", own.Targets.Without(own.Targets.Lowest))],

            // A proposal that loses its epoch is made again for the next one, until the node gives up.
            _ =>
            [
                new($"{node} proposes its removal", CatchUp(state, node, state.Ring) with { Proposed = node }),
                new($"{node} stops waiting for its removal", EndPass(state, node)),
            ],
        };

        Successor Read(int item) =>
            new($"{node} reads {Items.NameOf(item)} to hand it over", state.With(node, DepartureLoop, new Job(item, JobStage.HandingOver)));

        Successor GoOn(string what, Bits targets)
        {
            var stage = targets.IsEmpty ? DepartureStage.Proposing : DepartureStage.Hints;
            return new($"{node} {what}", state.With(node, own with { Targets = targets, Departure = stage }));
        }
    }

    private Successor BeginPass(LeaveState state, int node, bool isUnlisted)
    {
        var own = state[node];
        var isClosed = Departure.IsGateClosed(own.View.Metadata, TestReplicas.Node(node), own.IsClosed, isUnlisted);
        var isBusy = node == scene.Coordinator && state.Request is not null && fault != LeaveFault.WritesAreNotAwaited;
        var stage = isClosed && own.View.IsDeparting(node) && !isBusy ? DepartureStage.Batches : DepartureStage.Idle;
        var what = $"{node} begins a pass with its gate {(isClosed ? "closed" : "open")}";
        return new(what, state.With(node, own with { IsClosed = isClosed, Departure = stage }));
    }
}
