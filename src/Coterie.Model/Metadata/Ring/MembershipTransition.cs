using System.Collections.Immutable;
using Coterie.Model.Schema;
using static Coterie.Model.Metadata.ChangeOutcome;

namespace Coterie.Model.Metadata.Ring;

/// <summary>Applies membership changes. Like <see cref="MetadataTransition"/>, it is pure, total and the same on every node.</summary>
internal static class MembershipTransition
{
    /// <param name="metadata">The metadata, already advanced to the change's epoch.</param>
    public static ChangeOutcome Apply(ClusterMetadata metadata, MembershipChange change) => change switch
    {
        AddNode add => Add(metadata, add),
        RemoveNode remove => Remove(metadata, remove),
        FinishLeaving finish => Finish(metadata, finish),
        SetVoter voter => VoterPlacement.Apply(metadata, voter),
        KeepNode keep => Keep(metadata, keep),
        BeginRingChange begin => Begin(metadata, begin),
        StepRingChange step => Step(metadata, step),
        HoldRangesBack hold => HoldBack(metadata, hold),
        ChangeRack moved => Change(metadata, moved),
        MoveRaftMembers move => Move(metadata, move),
        ConfirmRaftMembers take => Take(metadata, take),
        DivideGroup divide => Divide(metadata, divide),
        TakeOver taking => Remove(metadata, taking),
        RestartGroups restart => Restart(metadata, restart),
        LoseVotes loss => Done(Fence(metadata, loss)),
        _ => Refused(metadata, $"Unknown change of membership {change.GetType().Name}"),
    };

    /// <summary>Changes a keyspace's replication: at once if the keyspace has no tables, otherwise after the new replicas have received the data. Cancels any
    /// ring change that is under way for an earlier replication change.</summary>
    public static ClusterMetadata Replicate(ClusterMetadata metadata, KeyspaceSchema keyspace, ReplicationStrategy asked)
    {
        var isEmpty = keyspace.Tables.IsEmpty && keyspace.Dropped.IsEmpty;
        if (keyspace.IsLeaderBased && !isEmpty && metadata.Ring.Leaders is null)
        {
            // Store the layout that the current tokens imply, as the starting point for changes to the Raft groups.
            metadata = metadata with { Ring = metadata.Ring with { Leaders = LeaderLayout.Of(metadata) } };
        }

        var altered = keyspace with { Replication = isEmpty ? asked : keyspace.Replication, PendingReplication = isEmpty || asked == keyspace.Replication ? null : asked };
        var stopped = metadata.Ring.Change?.Altered.Contains(keyspace.Name) == true ? Cancelled(metadata) : metadata;
        var next = stopped with { Keyspaces = stopped.Keyspaces.SetItem(keyspace.Name, altered) };
        return isEmpty ? next with { Ring = next.Ring with { Tenures = next.Ring.Tenures.Remove(keyspace.Name) } } : next;
    }

    /// <summary>Cancels the ring change: ranges stay on their current replicas, and data already copied elsewhere is discarded.</summary>
    public static ClusterMetadata Cancelled(ClusterMetadata metadata) => WithoutIdle(TenureTransition.Moved(metadata, With(metadata, null)));

    private static ChangeOutcome Add(ClusterMetadata metadata, AddNode add)
    {
        var node = add.Node;
        if (metadata.Nodes.TryGetValue(node.Id, out var same))
        {
            var isRetry = same.PeerAddress.Equals(node.PeerAddress) || metadata.MemberWith(node.Name) == node.Id;
            return isRetry ? NothingToDo(metadata) : Refused(metadata, $"{node.Id} is a member already, at {same.PeerAddress}");
        }

        return (AddressTransition.Conflict(metadata, node) ?? MachineProblem(metadata, node)) is { } conflict ? Refused(metadata, conflict)
            : !node.Tokens.IsEmpty ? Refused(metadata, "A new member has no tokens yet")
            : metadata.Nodes.Count >= Limits.NodesMax ? new ChangeOutcome(metadata, false, ChangeRefusal.LimitReached, $"The cluster has {Limits.NodesMax} nodes already, the most allowed")
            : Replace(metadata, AddressTransition.Record(metadata, node), add);
    }

    /// <summary>Why the node cannot be on its machine, which lies within one rack; null if it can.</summary>
    private static string? MachineProblem(ClusterMetadata metadata, NodeInfo node) => metadata.Nodes.Values
        .Where(other => other.Machine == node.Machine)
        .Select(other => (other.Label, other.Datacenter, Rack: metadata.Ring.Racks.GetValueOrDefault(other.Id, other.Rack)))
        .Where(other => (other.Datacenter, other.Rack) != (node.Datacenter, node.Rack))
        .Select(static other => $"A node on the machine of {other.Label} must be in its rack, {other.Datacenter}/{other.Rack}")
        .FirstOrDefault();

    /// <summary>At the member's recorded address nothing changes: the entry's epoch only marks when the member may vote again.</summary>
    private static ClusterMetadata Fence(ClusterMetadata metadata, LoseVotes? loss) =>
        loss?.PeerAddress is { } address && metadata.Nodes.TryGetValue(loss.Node, out var node) && !node.PeerAddress.Equals(address)
            ? metadata with { Nodes = metadata.Nodes.SetItem(node.Id, node with { ReplacedAt = metadata.Epoch }) }
            : metadata;

    /// <summary>Adds the new node and removes the one that it replaces, atomically.</summary>
    private static ChangeOutcome Replace(ClusterMetadata metadata, ClusterMetadata added, AddNode add)
    {
        if (add.Replaces is not { } gone || added.Ring.Gone.Contains(gone))
        {
            return Done(added);
        }

        var outcome = Remove(added, new RemoveNode(gone, IsGone: true), successor: add.Node);
        return outcome.Changed ? outcome : outcome with { Metadata = metadata };
    }

    private static ChangeOutcome Remove(ClusterMetadata metadata, RemoveNode remove, NodeInfo? successor = null)
    {
        if (!metadata.Nodes.TryGetValue(remove.Node, out var node))
        {
            return Refused(metadata, $"{remove.Node} is not a member of the cluster");
        }

        var ring = metadata.Ring;
        if (!ring.Leaving.Contains(node.Id) && LeavingRules.Problem(metadata, node, successor) is { } problem)
        {
            return Refused(metadata, problem);
        }

        ring = ring with { Leaving = ring.Leaving.Add(node.Id), Gone = remove.IsGone ? ring.Gone.Add(node.Id) : ring.Gone };
        return ring.Leaving.Count == metadata.Ring.Leaving.Count && ring.Gone.Count == metadata.Ring.Gone.Count
            ? new ChangeOutcome(metadata, false, ChangeRefusal.None, "")
            : Done(VoterPlacement.Refilled(WithoutIdle(metadata with { Ring = ring })));
    }

    private static ChangeOutcome Remove(ClusterMetadata metadata, TakeOver taking)
    {
        var gone = taking.Gone.Intersect(metadata.Nodes.Keys);
        var ring = metadata.Ring with { Leaving = metadata.Ring.Leaving.Union(gone), Gone = metadata.Ring.Gone.Union(gone) };
        var taken = Fence(metadata with { Epoch = taking.EpochAfter(metadata.Epoch), Ring = ring }, taking.Loss);
        return Done(VoterPlacement.Refilled(WithoutIdle(Joined(taken))));
    }

    private static ChangeOutcome Finish(ClusterMetadata metadata, FinishLeaving finish) =>
        metadata.Ring.Departing.Contains(finish.Node)
            ? Done(Without(metadata, [finish.Node]))
            : Refused(metadata, $"{finish.Node} is not leaving, or still has ranges");

    private static ChangeOutcome Restart(ClusterMetadata metadata, RestartGroups restart) =>
        RestartTransition.Apply(metadata, restart) is var outcome && outcome.Changed ? Done(WithoutIdle(outcome.Metadata)) : outcome;

    private static ChangeOutcome Keep(ClusterMetadata metadata, KeepNode keep)
    {
        if (!metadata.Nodes.TryGetValue(keep.Node, out var node))
        {
            return Refused(metadata, $"{keep.Node} is not a member of the cluster: a node that has left can join again, with an empty data directory");
        }

        var ring = metadata.Ring;
        if (ring.Gone.Contains(node.Id))
        {
            return Refused(metadata, $"{node.Label} was removed for good, and any data that only it held is given up: it can join again, with an empty data directory");
        }

        if (!ring.Leaving.Contains(node.Id))
        {
            return new ChangeOutcome(metadata, false, ChangeRefusal.None, "");
        }

        // Cancel any move of ranges away from the node. If its ranges have already moved, the node later gets ranges as a new member would.
        ring = ring with { Leaving = ring.Leaving.Remove(node.Id), Departing = ring.Departing.Remove(node.Id) };
        var kept = metadata with { Ring = ring };
        var isMovingAway = !node.Tokens.IsEmpty && ring.Change?.Tokens.ContainsKey(node.Id) == false;
        return Done(VoterPlacement.Refilled(isMovingAway ? Cancelled(kept) : kept));
    }

    private static ChangeOutcome Change(ClusterMetadata metadata, ChangeRack change)
    {
        if (!metadata.Nodes.TryGetValue(change.Node, out var node))
        {
            return Refused(metadata, $"{change.Node} is not a member of the cluster");
        }

        if (metadata.Ring.Racks.GetValueOrDefault(node.Id, node.Rack) == change.Rack)
        {
            return new ChangeOutcome(metadata, false, ChangeRefusal.None, "");
        }

        // Cancel a ring change that is moving this node to a rack, since the node has changed racks again.
        var stopped = metadata.Ring.Change?.Racks.ContainsKey(node.Id) == true ? Cancelled(metadata) : metadata;
        var racks = node.Rack == change.Rack ? stopped.Ring.Racks.Remove(node.Id) : stopped.Ring.Racks.SetItem(node.Id, change.Rack);
        return Done(stopped with { Ring = stopped.Ring with { Racks = racks } });
    }

    private static ChangeOutcome Begin(ClusterMetadata metadata, BeginRingChange begin)
    {
        if (metadata.Ring.Change is not null || metadata.Ring.Epoch != begin.Ring)
        {
            return Refused(metadata, "The ring has changed meanwhile");
        }

        var stay = metadata.Nodes.Values.Where(node => !metadata.Ring.Leaving.Contains(node.Id)).ToList();
        if (!begin.Tokens.Keys.All(id => stay.Exists(node => node.Id == id)) || !stay.TrueForAll(node => node.Tokens.IsEmpty || begin.Tokens.ContainsKey(node.Id)))
        {
            return Refused(metadata, "The members have changed meanwhile");
        }

        if (TokensProblem(begin.Tokens) is { } problem)
        {
            return Refused(metadata, problem);
        }

        var next = metadata with
        {
            Ring = metadata.Ring with
            {
                Change = new RingChange(RingStep.Filling, begin.Tokens, AlteredIn(metadata), metadata.Ring.Racks),
                Leaders = metadata.Ring.Leaders ?? LeaderLayout.Of(metadata),
            },
        };
        return Done(TenureTransition.Moved(metadata, next));
    }

    private static ChangeOutcome Step(ClusterMetadata metadata, StepRingChange step)
    {
        if (metadata.Ring.Change is not { } change || metadata.Ring.Epoch != step.Ring)
        {
            return Refused(metadata, "The ring has changed meanwhile");
        }

        return (step.Move, change.Step) switch
        {
            (RingMove.Join, RingStep.Filling) => Done(TenureTransition.Moved(metadata, Joined(With(metadata, change with { Step = RingStep.Joint })))),
            (RingMove.GoBack, RingStep.Joint) => Done(TenureTransition.Moved(metadata, With(metadata, change with { Step = RingStep.Filling }))),
            (RingMove.Finish, RingStep.Joint) => Done(WithoutIdle(TenureTransition.Moved(metadata, Finished(metadata, change)))),
            (RingMove.Cancel, _) => Done(Cancelled(metadata)),
            _ => Refused(metadata, $"From {change.Step}, a change of the ring cannot {step.Move}"),
        };
    }

    private static ChangeOutcome HoldBack(ClusterMetadata metadata, HoldRangesBack hold)
    {
        if (metadata.Ring.Change is not { Step: RingStep.Filling } change || metadata.Ring.Epoch != hold.Ring)
        {
            return Refused(metadata, "The ring has changed meanwhile");
        }

        if (!hold.Absent.All(metadata.Nodes.ContainsKey) || hold.Absent.IsSubsetOf(change.Absent))
        {
            return Refused(metadata, "No other member is absent");
        }

        return Done(TenureTransition.Moved(metadata, With(metadata, change with
        {
            Tokens = change.Tokens.RemoveRange(hold.Absent.Where(node => metadata.Nodes[node].Tokens.IsEmpty)),
            Absent = change.Absent.Union(hold.Absent),
            Gone = change.Absent.Union(hold.Absent).Intersect(metadata.Ring.Gone),
        })));
    }

    private static ChangeOutcome Move(ClusterMetadata metadata, MoveRaftMembers move)
    {
        var layout = metadata.Ring.Leaders ?? LeaderLayout.Of(metadata);
        var groups = layout.Groups;
        foreach (var one in move.Moves)
        {
            if (!groups.TryGetValue(one.Group, out var roster) || !roster.HasBegun || layout.IsDividing(one.Group)
                || !GroupCopies.Allow(metadata, one, roster) || roster.Replace(one.From, one.To) is not { } moved
                || (one.To is { } to && (!metadata.Nodes.ContainsKey(to) || metadata.Ring.Leaving.Contains(to))))
            {
                return Refused(metadata, $"{one.To?.ToString() ?? "Nobody"} cannot take the place of {one.From?.ToString() ?? "nobody"} in group {one.Group}");
            }

            groups = groups.SetItem(one.Group, moved);
        }

        return Done(metadata with { Ring = metadata.Ring with { Leaders = layout with { Groups = groups } } });
    }

    /// <summary>Completes Raft membership changes. From then on, requests routed by older metadata are rejected: they may go to an ex-member.</summary>
    private static ChangeOutcome Take(ClusterMetadata metadata, ConfirmRaftMembers take)
    {
        if (metadata.Ring.Leaders is not { } layout || !take.MemberIds.All(pair => layout.Groups.TryGetValue(pair.Key, out var roster) && !roster.IsAtRest && roster.Wanted == pair.Value))
        {
            return Refused(metadata, "The planned members of the groups have changed in the meantime");
        }

        var groups = layout.Groups.SetItems(take.MemberIds.Select(pair => KeyValuePair.Create(pair.Key, layout.Groups[pair.Key].Settled(pair.Value, metadata.Epoch))));
        return Done(WithoutIdle(Joined(metadata with { Ring = metadata.Ring with { Leaders = layout with { Groups = groups } } })));
    }

    private static ChangeOutcome Divide(ClusterMetadata metadata, DivideGroup divide) =>
        metadata.Ring.Leaders?.After(divide, metadata.Epoch) is { } divided
            ? Done(Joined(metadata with { Ring = metadata.Ring with { Leaders = divided } }))
            : Refused(metadata, $"Group {divide.Group} cannot be divided now");

    private static ClusterMetadata With(ClusterMetadata metadata, RingChange? change) => metadata with { Ring = metadata.Ring with { Change = change } };

    private static ClusterMetadata Joined(ClusterMetadata metadata) => metadata with { Ring = metadata.Ring with { LeastPlaced = metadata.Epoch } };

    private static ClusterMetadata Finished(ClusterMetadata metadata, RingChange change)
    {
        var ring = metadata.Ring;
        return metadata with
        {
            Nodes = change.NodesToCome(metadata.Nodes.Values).ToImmutableSortedDictionary(static node => node.Id, static node => node),
            Keyspaces = GroupCopies.WithRequestedReplication(metadata.Keyspaces, change.Altered),
            DroppedKeyspaces = GroupCopies.WithRequestedReplication(metadata.DroppedKeyspaces, change.Altered),
            Ring = ring with { Change = null, Racks = ring.Racks.RemoveRange(change.Racks.Keys), Tenures = TenureTransition.HoldingBack(metadata) },
        };
    }

    private static ImmutableSortedSet<string> AlteredIn(ClusterMetadata metadata) =>
        metadata.Stored.Values.Where(static keyspace => keyspace is { IsLeaderBased: false, PendingReplication: not null })
            .Select(static keyspace => keyspace.Name).ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>Removes the leaving nodes that own no data any more if they are gone, and otherwise marks them as departing.</summary>
    private static ClusterMetadata WithoutIdle(ClusterMetadata metadata)
    {
        var ring = metadata.Ring;
        if (ring.Change is not null)
        {
            return Without(metadata, ring.Departing.Intersect(ring.Gone));
        }

        var leaders = ring.Leaders?.After(metadata);
        var heldBack = ring.Tenures.Values.SelectMany(static tenures => tenures.HeldBack).SelectMany(static tenure => tenure.HeldBack!.All).ToHashSet();
        var idle = ring.Leaving.Where(node => metadata.Nodes[node].Tokens.IsEmpty && !heldBack.Contains(node) && leaders?.Groups.Values.Any(roster => roster.Has(node)) != true).ToList();
        var marked = metadata with { Ring = ring with { Departing = [.. idle], Leaders = leaders } };
        return VoterPlacement.Refilled(Without(marked, metadata.FormatLevel < FinishLeaving.Level ? [.. idle] : ring.Gone.Intersect(idle)));
    }

    /// <summary>Removes members that own no data.</summary>
    private static ClusterMetadata Without(ClusterMetadata metadata, ImmutableSortedSet<NodeId> nodes)
    {
        var (ring, change) = (metadata.Ring, metadata.Ring.Change);
        return nodes.IsEmpty ? metadata : metadata with
        {
            Nodes = metadata.Nodes.RemoveRange(nodes),
            Ring = ring with
            {
                Leaving = ring.Leaving.Except(nodes),
                Gone = ring.Gone.Except(nodes),
                Departing = ring.Departing.Except(nodes),
                Racks = ring.Racks.RemoveRange(nodes),
                Change = change is null ? null : change with { Absent = change.Absent.Except(nodes) },
            },
        };
    }

    private static string? TokensProblem(ImmutableSortedDictionary<NodeId, ImmutableArray<Token>> tokens)
    {
        var all = tokens.Values.SelectMany(static some => some).ToList();
        return tokens.Values.Any(static some => some.Length is 0 or > Limits.TokensPerNode) ? $"A node has 1 to {Limits.TokensPerNode} tokens"
            : all.Distinct().Count() != all.Count || all.Contains(Token.Minimum) ? "A token is given twice, or is the start of the ring"
            : null;
    }
}
