using Coterie.Cluster.Ring;
using Coterie.Cluster.Transport;
using Coterie.Model;
using Coterie.Model.Deletes;
using Coterie.Model.Ids;
using Coterie.Model.Messages;
using Coterie.Model.Rows;
using Coterie.Model.Time;
using Coterie.Model.Wire;

namespace Coterie.Repair.Exchanges;

/// <summary>
/// One exchange from its beginning to its end: both replicas agree on floor, cuts and horizon; then what they hold is compared; then, with all
/// of it durable on both, the pair's cut rises. See docs/decisions/0003-safe-deletes.md.
/// </summary>
internal sealed class ExchangeSession(
    StorageId table, DeletionRules rules, ReplicaGroup group, NodeId driver, NodeId peer, ReplicaRequests replicas, DigestForm form, ExchangeClock clock)
{
    /// <summary>Parts of an exchange that go on side by side, where it goes as fast as it goes.</summary>
    private const int LanesMax = 2;

    /// <summary>What it was good for.</summary>
    /// <param name="begun">Now, by this node's clock.</param>
    /// <param name="figures">Counted on.</param>
    /// <param name="salt">Anew for each exchange.</param>
    /// <param name="pace">Awaited after each step.</param>
    /// <exception cref="ExchangeFailedException">One of the two did not answer, or refused, or is not ready; the cut stays where it was.</exception>
    /// <exception cref="MalformedDataException">One of the two answered nonsense.</exception>
    public async Task<ExchangeEnd> RunAsync(FormationTime begun, ExchangeFigures figures, ulong salt, Pace pace)
    {
        if (driver == peer)
        {
            // Alone in its group, it agrees with itself; what is too old to come is said all the same, or nothing would ever be swept.
            await BeginAtAsync(driver, peer, begun, null);
            await EndAsync(begun);
            return new ExchangeEnd(Counts: true, IsRefilling: false);
        }

        var agreed = await BeginAsync(begun);
        var topic = new ExchangeTopic(
            table, group, driver, peer, rules.CutOf(begun).Milliseconds, agreed.Horizon.Milliseconds, agreed.Cuts.Incarnations(),
            WithRecent: agreed.IsIncomplete, DryRun: false, form);
        if (agreed.IsIncomplete)
        {
            // Who has lost writes answers no reads until it has them.
            pace.LetGo();
        }

        await CompareAsync(topic, figures, salt, pace);
        if (!agreed.IsTooSoon)
        {
            await EndAsync(begun);
        }

        return new ExchangeEnd(Counts: !agreed.IsTooSoon, agreed.IsIncomplete);
    }

    /// <summary>Compares only: agrees on nothing, and changes nothing.</summary>
    public async Task RunDryAsync(FormationTime begun, ExchangeFigures figures, ulong salt, Pace pace)
    {
        var topic = new ExchangeTopic(table, group, driver, peer, rules.CutOf(begun).Milliseconds, 0, [], WithRecent: false, DryRun: true, form);
        await CompareAsync(topic, figures, salt, pace);
    }

    private async Task CompareAsync(ExchangeTopic topic, ExchangeFigures figures, ulong salt, Pace pace)
    {
        var parts = TokenLanes.Of(group.Ranges, pace.IsFree ? LanesMax : 1)
            .ConvertAll(ranges => new Exchange(topic with { Group = group with { Ranges = ranges } }, replicas, figures, salt, pace.WaitAsync, clock).RunAsync());
        foreach (var part in parts)
        {
            await ReplicaRequests.EndOf(part);
        }

        // What was in the way of one has not ended the others.
        foreach (var part in parts)
        {
            await part;
        }
    }

    /// <summary>This side first, then the other, which learns what this side knows, then this side again, which learns the rest.</summary>
    private async Task<ExchangeReply> BeginAsync(FormationTime begun)
    {
        var mine = await BeginAtAsync(driver, peer, begun, null);
        var theirs = await BeginAtAsync(peer, driver, begun, mine);
        var agreed = await BeginAtAsync(driver, peer, begun, theirs);
        if (agreed.Horizon != theirs.Horizon || !SameIncarnations(agreed.Cuts, theirs.Cuts))
        {
            throw new ExchangeFailedException("The two replicas learned something else meanwhile.");
        }

        if (theirs.IsIncomplete && group.Joining.Contains(peer))
        {
            throw new ExchangeFailedException("It fetches the rows for both, and does not have all of them yet.") { IsPeerAhead = true };
        }

        return agreed.IsSwept && theirs.IsSwept
            ? agreed with { IsIncomplete = agreed.IsIncomplete || theirs.IsIncomplete, IsTooSoon = agreed.IsTooSoon || theirs.IsTooSoon }
            : throw new ExchangeFailedException("Deletions are being swept; the exchange begins again after that.");
    }

    private async Task<ExchangeReply> BeginAtAsync(NodeId node, NodeId other, FormationTime begun, ExchangeReply? known)
    {
        var request = new ExchangeRequest(table, group.Nodes, other, begun, known?.Cuts, known?.Horizon ?? default) { Group = group.Name };
        return ExchangeReply.Read(await replicas.AskAsync(node, Verb.TreeBegin, request.ToBytes()), group.Nodes.Length);
    }

    private async Task EndAsync(FormationTime begun)
    {
        // A cut that one of the two knows counts: so nothing may be volatile on either before it is told of.
        foreach (var verb in new[] { Verb.TreeBarrier, Verb.TreeEnd })
        {
            foreach (var (node, other) in driver == peer ? [(driver, driver)] : new[] { (driver, peer), (peer, driver) })
            {
                await replicas.AskAsync(node, verb, new ExchangeRequest(table, group.Nodes, other, begun, null, default) { Group = group.Name }.ToBytes());
            }
        }
    }

    private static bool SameIncarnations(PairCuts left, PairCuts right) => left.Incarnations().AsSpan().SequenceEqual(right.Incarnations().AsSpan());
}

/// <summary>What an exchange was good for that came to its end.</summary>
/// <param name="Counts">Both know that they have all that the other had. Otherwise rows were sent, and that is all.</param>
/// <param name="IsRefilling">One of the two had lost writes: there is reason to compare again soon, until it has them all back.</param>
internal readonly record struct ExchangeEnd(bool Counts, bool IsRefilling);
