using System.Collections.Immutable;
using Coterie.Cluster.Transport;
using Coterie.Model.Metadata;
using Coterie.Model.Metadata.Ring;
using Coterie.Model.Time;

namespace Coterie.Cluster.Ring.Moves;

/// <summary>
/// Moves ranges to joining nodes and away from leaving ones, in steps that are each a metadata log entry. See
/// docs/decisions/0022-moving-ranges.md. While no range moves, it spreads the metadata's voters over the data centres. It also runs
/// the <see cref="FactorRaiser"/>.
/// </summary>
/// <param name="rack">The rack that this node was started with.</param>
public sealed class RangeMover(ClusterContext cluster, string rack, RingProposals proposals, RingOptions options) : BackgroundLoop
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The pending joins, leaves, rack changes and replication changes, and when that set last changed.</summary>
    private (string Changes, long Since) _gathered = ("", 0);

    /// <summary>The ring epoch of the latest step, and when this node first saw it.</summary>
    private (Epoch Ring, long Since) _step;

    private readonly Absences _absences = new(cluster.Time, options.AbsenceMax);

    private readonly FactorRaiser _factors = new(cluster, proposals);

    /// <summary>The metadata and the set of absent nodes for which no move was possible.</summary>
    private (ClusterMetadata? Metadata, ImmutableSortedSet<NodeId> Absent) _stuck = (null, []);

    protected override async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(cluster.Time.UntilNext(options.CheckInterval), cluster.Time, Stopping);
            var current = cluster.Metadata.Current;
            _absences.Update(current.Nodes.Keys, node => node == cluster.Self || cluster.Liveness.IsAlive(node));
            if (current.IsBootstrapped && (OwnRack(current) ?? (proposals.IsFirst(current) ? await NextAsync(current) : null)) is { } change)
            {
                await proposals.TryAsync(change, Stopping);
            }

            await _factors.RaiseAsync(Stopping);
        }
    }

    /// <summary>The change that records this node's configured rack; null if it is already recorded or pending.</summary>
    private ChangeRack? OwnRack(ClusterMetadata current) =>
        current.Nodes.TryGetValue(cluster.Self, out var known) && current.Ring.Racks.GetValueOrDefault(cluster.Self, known.Rack) != rack ? new ChangeRack(cluster.Self, rack) : null;

    private async Task<MembershipChange?> NextAsync(ClusterMetadata current)
    {
        var ring = current.Ring;
        if (ring.Change is not { } change)
        {
            return Begin(current) ?? (MembershipChange?)await NextVoterAsync(current);
        }

        if (ring.Leaving.Overlaps(change.Tokens.Keys))
        {
            // A node that was to get tokens has since been asked to leave.
            return new StepRingChange(ring.Epoch, RingMove.Cancel);
        }

        var moving = cluster.Maps.MovingGroups();
        var silent = _absences.For(TimeSpan.Zero);
        if (Need(silent))
        {
            if (change.Step == RingStep.Joint)
            {
                return Need(_absences.For(options.MaxWait)) ? new StepRingChange(ring.Epoch, RingMove.GoBack) : null;
            }

            // Below format level 12, ranges can still need a node that is named as absent. The whole change then waits for it.
            var absent = _absences.For(options.AbsenceMax);
            return Need(absent) && !absent.IsSubsetOf(change.Absent) ? new HoldRangesBack(ring.Epoch, absent) : null;
        }

        if (_step.Ring != ring.Epoch)
        {
            _step = (ring.Epoch, cluster.Time.GetTimestamp());
        }

        // Leaving nodes are asked too, although they receive no ranges.
        var leaving = ring.Leaving.Except(ring.Gone).Except(ring.Departing);
        var asked = moving.SelectMany(static group => group.Receiving).Concat(leaving).Except(silent);
        return cluster.Time.GetElapsedTime(_step.Since) >= options.StepMin && await AreReadyAsync([.. asked], ring.Epoch)
            ? new StepRingChange(ring.Epoch, change.Step == RingStep.Filling ? RingMove.Join : RingMove.Finish)
            : null;

        bool Need(ImmutableSortedSet<NodeId> absent) => moving.Any(group => group.IsBlockedBy(absent, ring.Gone));
    }

    private async Task<SetVoter?> NextVoterAsync(ClusterMetadata current)
    {
        if (VoterPlacement.NextStep(current, cluster.Liveness.IsHealthy) is not { } step)
        {
            return null;
        }

        // A node answers only once it has applied this epoch. So those that are to vote on the next one can.
        var voters = step.IsVoter ? [step.Node] : current.Voters.Select(current.MemberAt).OfType<NodeId>().ToList();
        return await AreReadyAsync(voters, current.Ring.Epoch) ? step : null;
    }

    private BeginRingChange? Begin(ClusterMetadata current)
    {
        var ring = current.Ring;
        var members = current.Nodes.Values.Where(node => !node.Tokens.IsEmpty || node.Id == cluster.Self || cluster.Liveness.IsAlive(node.Id)).ToList();
        var changing = string.Join(' ', members.Where(node => node.Tokens.IsEmpty != ring.Leaving.Contains(node.Id)).Select(static node => $"{node.Id}")
            .Concat(current.Stored.Values.Where(static keyspace => keyspace is { IsLeaderBased: false, PendingReplication: not null }).Select(static keyspace => keyspace.Name))
            .Concat(ring.Racks.Select(static pair => $"{pair}"))
            .Concat(ring.IsHoldingBack ? ["what was held back"] : []));
        if (changing != _gathered.Changes)
        {
            _gathered = (changing, cluster.Time.GetTimestamp());
        }

        var absent = _absences.For(TimeSpan.Zero);
        if (changing.Length == 0 || cluster.Time.GetElapsedTime(_gathered.Since) < options.GatherFor
            || NeedsUnreachableJoiner(current, members)
            || (ReferenceEquals(_stuck.Metadata, current) && _stuck.Absent.SetEquals(absent)))
        {
            return null;
        }

        var begin = new BeginRingChange(ring.Epoch, TokenPlan.After([.. members.Select(node => node with { Rack = ring.Racks.GetValueOrDefault(node.Id, node.Rack) })], ring.Leaving));
        if (absent.IsEmpty || IsWorthwhile(current, begin, absent))
        {
            return begin;
        }

        _stuck = (current, absent);
        return null;
    }

    /// <summary>Whether the change makes progress while these nodes stay absent. If not, it would be restarted endlessly.</summary>
    private static bool IsWorthwhile(ClusterMetadata current, BeginRingChange begin, ImmutableSortedSet<NodeId> absent)
    {
        var begun = MetadataTransition.Apply(current, begin).Metadata;
        var without = MetadataTransition.Apply(begun, new HoldRangesBack(begun.Ring.Epoch, absent)).Metadata;
        return without.Ring.Change is { } change
            && (!change.Racks.IsEmpty || change.NodesToCome(current.Nodes.Values).Any(node => !node.Tokens.SequenceEqual(current.Nodes[node.Id].Tokens))
                || without.Stored.Values.Where(static keyspace => !keyspace.IsLeaderBased)
                    .SelectMany(keyspace => PlacedRange.AllOf(without, keyspace))
                    .Any(static range => range is { ToCome: not null, IsHeldBack: false }));
    }

    /// <summary>Whether a leaving node must wait because an unreachable joining node is needed to take over its replicas.</summary>
    /// <param name="members">The members, excluding joining nodes that are unreachable.</param>
    private static bool NeedsUnreachableJoiner(ClusterMetadata current, List<NodeInfo> members) =>
        members.Count < current.Nodes.Count && !current.Ring.Leaving.Except(current.Ring.Gone).Except(current.Ring.Departing).IsEmpty
        && current.Keyspaces.Values.SelectMany(static keyspace => CopyPlace.Of(keyspace.RequestedReplication))
            .Any(place => place.CopiesOn(Staying(current, members)) < place.CopiesOn(Staying(current, current.Nodes.Values)));

    private static IEnumerable<NodeInfo> Staying(ClusterMetadata current, IEnumerable<NodeInfo> nodes) => nodes.Where(node => !current.Ring.Leaving.Contains(node.Id));

    private async Task<bool> AreReadyAsync(IReadOnlyList<NodeId> nodes, Epoch ring)
    {
        foreach (var node in nodes)
        {
            var reply = await cluster.Messenger.AskAsync(node, Verb.RingProgress, [], AnswerTimeout, Stopping);
            try
            {
                if (reply.Status != ReplyStatus.Ok || RingProgress.Read(reply.Body) is not { Unready: 0 } progress || progress.Ring != ring)
                {
                    return false;
                }
            }
            catch (MalformedDataException)
            {
                return false;
            }
        }

        return true;
    }
}
