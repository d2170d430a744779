using System.Collections.Immutable;
using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model.Deletes;
using Coterie.Model.Messages;
using Coterie.Model.Threading;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>Runs one repair exchange. Each replica pair has a cut: the time up to which their deletions are known to match. The two replicas agree on floor,
/// cuts and horizon, then compare their data. Once all of it is durable on both, their cut advances. See docs/decisions/0003-safe-deletes.md.</summary>
internal sealed class ExchangeSession(
    StorageId table, DeletionRules rules, ReplicaGroup group, NodeId driver, NodeId peer, ReplicaRequests replicas, ExchangeClock clock)
{
    /// <summary>The number of parts that an unthrottled exchange runs in parallel.</summary>
    private const int LanesMax = 2;

    /// <summary>An exchange with a far peer splits into lanes once it has found different rows in this many ranges. Until then, lanes
    /// would only cost reads, because their bounds cut through leaves.</summary>
    private const int DifferentRangesOfOneLane = 3;

    /// <inheritdoc cref="Cluster.Membership.Distances.Overlap"/>
    public int Overlap { get; init; } = 1;

    public PagePermits? Permits { get; init; }

    /// <summary>Whether to postpone the comparison unless a replica lacks writes (<see cref="Schedule.ReturnedPeers"/>).</summary>
    public bool AwaitsHints { get; init; }

    /// <summary>Whether the driver is about to give up its store. It then sends recent rows too, and needs no cut.</summary>
    public bool IsHandover { get; init; }

    /// <summary>Runs the exchange and returns its outcome.</summary>
    /// <param name="begun">The start time, by this node's clock.</param>
    /// <param name="figures">The statistics to update.</param>
    /// <param name="salt">The digest salt, new for each exchange.</param>
    /// <param name="pace">The throttle, awaited after each step.</param>
    /// <exception cref="ExchangeFailedException">A replica did not reply, refused, or is not ready. The cut is unchanged.</exception>
    /// <exception cref="MalformedDataException">A replica's reply was malformed.</exception>
    public async Task<ExchangeEnd> RunAsync(CreationTime begun, ExchangeFigures figures, ulong salt, Pace pace)
    {
        if (driver == peer)
        {
            // A sole replica has nothing to compare, but must still begin and end an exchange, or its horizon would never advance and no tombstone be swept.
            await BeginAtAsync(driver, peer, begun, null);
            await EndAsync(begun, counts: true, []);
            return new ExchangeEnd(Counts: true, IsRefilling: false) { HasReceipts = true };
        }

        var (agreed, theirs) = await BeginAsync(begun);
        if (AwaitsHints && !agreed.IsIncomplete)
        {
            return new ExchangeEnd(Counts: false, IsRefilling: false, IsPostponed: true);
        }

        var topic = new ExchangeTopic(
            table, group, driver, peer, rules.CutOf(begun).Milliseconds, agreed.Horizon.Milliseconds, agreed.Cuts.Incarnations(),
            WithRecent: agreed.IsIncomplete || IsHandover, DryRun: false);
        if (agreed.IsIncomplete)
        {
            // A replica that lost writes serves no reads until it has them back, so remove the throttle.
            pace.Unthrottle();
        }

        await CompareAsync(topic, figures, salt, pace);
        if (agreed.IsIncomplete || group.IsMoving)
        {
            await ShareCeilingAsync();
        }

        // A handover must still count for a replica that is recovering, since it takes the place of the pair's background exchange.
        var counts = !agreed.IsTooSoon && (!IsHandover || agreed.IsIncomplete);
        var marks = new Dictionary<NodeId, long?> { [driver] = agreed.Mark, [peer] = theirs.Mark };
        if (counts || IsHandover)
        {
            await EndAsync(begun, counts, marks);
        }

        return new ExchangeEnd(counts, agreed.IsIncomplete) { Peer = theirs, HasReceipts = counts && !marks.ContainsValue(null) };
    }

    /// <summary>Compares the replicas without negotiating or changing anything.</summary>
    public async Task RunDryAsync(CreationTime begun, ExchangeFigures figures, ulong salt, Pace pace)
    {
        var topic = new ExchangeTopic(table, group, driver, peer, rules.CutOf(begun).Milliseconds, 0, [], WithRecent: false, DryRun: true);
        await CompareAsync(topic, figures, salt, pace);
    }

    private async Task CompareAsync(ExchangeTopic topic, ExchangeFigures figures, ulong salt, Pace pace)
    {
        // Moves and refills copy large pages, and a move overlaps whole exchanges.
        if (Overlap <= LanesMax || topic.WithRecent || group.IsMoving)
        {
            await InLanesAsync(group.Ranges, pace.IsUnthrottled ? LanesMax : 1, ranges => ExchangeOf(ranges).RunAsync());
        }
        else if (await ExchangeOf(group.Ranges).RunAsync(DifferentRangesOfOneLane) is { } rest)
        {
            topic = topic with { Lanes = Overlap, Permits = Permits };
            await InLanesAsync(TokenLanes.From(group.Ranges, rest), Overlap, ranges => ExchangeOf(ranges).RunAsync());
        }

        Exchange ExchangeOf(ImmutableArray<TokenSpan> ranges) =>
            new(topic with { Group = group with { Ranges = ranges } }, replicas, figures, salt, pace.WaitAsync, clock);
    }

    private static async Task InLanesAsync(ImmutableArray<TokenSpan> ranges, int lanes, Converter<ImmutableArray<TokenSpan>, Task> run)
    {
        var parts = TokenLanes.Of(ranges, lanes).ConvertAll(run);
        foreach (var part in parts)
        {
            await Tasks.EndOf(part);
        }

        // All parts have ended, so a failure can be rethrown.
        foreach (var part in parts)
        {
            await part;
        }
    }

    /// <summary>Gives both replicas the higher of their timestamp ceilings, so that later writes win over the copied rows.</summary>
    private async Task ShareCeilingAsync()
    {
        var ceiling = StampCeilings.Query(table).ToBytes();
        foreach (var node in new[] { driver, peer, driver })
        {
            ceiling = await replicas.AskAsync(node, Verb.StampCeilings, ceiling, epoch: null);
        }
    }

    /// <summary>Negotiates the start in three steps (this node, the peer, this node), so each learns the other's state.</summary>
    private async Task<(ExchangeReply Agreed, ExchangeReply Theirs)> BeginAsync(CreationTime begun)
    {
        var mine = await BeginAtAsync(driver, peer, begun, null);
        var theirs = await BeginAtAsync(peer, driver, begun, mine);
        var agreed = await BeginAtAsync(driver, peer, begun, theirs);
        if (agreed.Horizon != theirs.Horizon || !agreed.Cuts.HasIncarnationsOf(theirs.Cuts))
        {
            throw new ExchangeFailedException("The two replicas learned something else meanwhile.");
        }

        if (theirs.IsIncomplete && group.Joining.Contains(peer))
        {
            throw new ExchangeFailedException("It fetches the rows for both, and does not have all of them yet.") { IsPeerAhead = true };
        }

        var isTooSoon = agreed.IsTooSoon || theirs.IsTooSoon
            || (theirs.IsIncomplete && group.AwaitsRefill(driver, peer)) || (agreed.IsIncomplete && group.AwaitsRefill(peer, driver));
        return agreed.IsSwept && theirs.IsSwept
            ? (agreed with { IsIncomplete = agreed.IsIncomplete || theirs.IsIncomplete, IsTooSoon = isTooSoon }, theirs)
            : throw new ExchangeFailedException("Deletions are being swept; the exchange begins again after that.");
    }

    private async Task<ExchangeReply> BeginAtAsync(NodeId node, NodeId other, CreationTime begun, ExchangeReply? known) =>
        ExchangeReply.Read(await replicas.AskAsync(node, Verb.TreeBegin, RequestOf(other, begun, known)), group.Nodes.Length);

    private byte[] RequestOf(NodeId other, CreationTime begun, ExchangeReply? known, long? otherMark = null) =>
        new ExchangeRequest(table, group.Nodes, other, begun, known?.Cuts, known?.Horizon ?? default)
        {
            Group = group.Name,
            IsEarly = rules.IsEarly,
            PeerDoubts = known?.Doubts ?? CopyDoubts.None,
            PeerMark = otherMark,
        }.ToBytes();

    /// <param name="marks">Each replica's mark. It becomes null if the replica withdraws it in its answer to the barrier.</param>
    private async Task EndAsync(CreationTime begun, bool counts, Dictionary<NodeId, long?> marks)
    {
        // Both replicas sync their data first, because ending the exchange on either one records that their deletions match, which allows purging.
        Verb[] verbs = counts ? [Verb.TreeBarrier, Verb.TreeEnd] : [Verb.TreeBarrier];
        foreach (var verb in verbs)
        {
            foreach (var (node, other) in driver == peer ? [(driver, driver)] : new[] { (driver, peer), (peer, driver) })
            {
                var mark = verb == Verb.TreeEnd ? marks.GetValueOrDefault(other) : null;
                if (await replicas.AskAsync(node, verb, RequestOf(other, begun, null, mark)) is { Length: > 0 })
                {
                    marks[node] = null;
                }
            }
        }
    }
}

/// <summary>The outcome of a completed repair exchange.</summary>
/// <param name="Counts">Whether both replicas now know that they have all of the other's data. If false, rows were repaired, but without that
/// guarantee.</param>
/// <param name="IsRefilling">Whether a replica had lost writes. If so, the pair is compared often until that replica has them all back.</param>
/// <param name="IsPostponed">Whether the exchange was only begun, and no rows were compared.</param>
internal readonly record struct ExchangeEnd(bool Counts, bool IsRefilling, bool IsPostponed = false)
{
    /// <summary>Whether each replica has vouched for its rows, so that the other has a bound on its staleness.</summary>
    public bool HasReceipts { get; init; }

    /// <summary>The peer's state at the start; null if there is no peer, or the exchange was postponed.</summary>
    public ExchangeReply? Peer { get; init; }
}
